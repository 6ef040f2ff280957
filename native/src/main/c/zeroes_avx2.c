/* The test for zeroes with AVX2. */
#define WIDTH 32
#define ISA(name) name##_avx2

#include "zeroes.h"
