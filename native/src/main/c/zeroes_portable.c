/* The test for zeroes in the vectors that every processor of the architecture has. */
#define WIDTH 16
#define ISA(name) name##_portable

#include "zeroes.h"
