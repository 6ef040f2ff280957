/*
 * Tests whether bytes are zero, with the compiler's generic vectors. The including file defines
 *   WIDTH       bytes of a vector
 *   ISA(name)   the name of the entry point
 */
#include <string.h>

#include "kernels.h"

typedef uint64_t words __attribute__((vector_size(WIDTH)));

static inline words load(const uint8_t *bytes)
{
    words loaded;
    memcpy(&loaded, bytes, WIDTH);
    return loaded;
}

int ISA(is_zero)(const uint8_t *bytes, size_t length)
{
    uint64_t any = 0;
    if (length < WIDTH) {
        for (size_t i = 0; i < length; i++) {
            any |= bytes[i];
        }
        return any == 0;
    }
    /* the first and the last vector overlap the aligned ones between them */
    words bits = load(bytes) | load(bytes + length - WIDTH);
#pragma GCC unroll 4
    for (size_t i = WIDTH - (uintptr_t)bytes % WIDTH; i < length - WIDTH; i += WIDTH) {
        bits |= load(bytes + i);
    }
    for (size_t i = 0; i < WIDTH / sizeof any; i++) {
        any |= bits[i];
    }
    return any == 0;
}
