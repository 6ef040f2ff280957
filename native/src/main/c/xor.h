#ifndef VENATION_XOR_H
#define VENATION_XOR_H

#include <stdint.h>

/* Combines bytes of a source into a target. The compiler uses SSE2 or NEON for this loop. */
static inline void xor_into(uint8_t *restrict target, const uint8_t *restrict source, int length)
{
    for (int i = 0; i < length; i++) {
        target[i] ^= source[i];
    }
}

#endif
