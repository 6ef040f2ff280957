/* The test for zeroes with AVX-512. */
#define WIDTH 64
#define ISA(name) name##_avx512

#include "zeroes.h"
