/* Keccak-f[1600] of a single state, in general-purpose registers. keccak_planes.h has the same interface. */
#include <string.h>

#include "keccak_rounds.h"
#include "kernels.h"

typedef uint64_t T;

static inline T x_xor(T a, T b)
{
    return a ^ b;
}

static inline T x_xor5(T a, T b, T c, T d, T e)
{
    return a ^ b ^ c ^ d ^ e;
}

static inline T x_rotate(T x, int left)
{
    return x << left | x >> (64 - left);
}

static inline T x_theta(T x, T c, T d)
{
    return x ^ (c ^ x_rotate(d, 1));
}

#define x_turn(x, c, d, left) x_rotate(x_theta(x, c, d), left)

static inline T x_chi(T a, T b, T c)
{
    return a ^ (~b & c);
}

static inline T x_constant(uint64_t word)
{
    return word;
}

/* Even rounds read the first 25 words and write the others. Odd rounds do the reverse. */
enum { KECCAK_STATE_LENGTH = 2 * 25 };

ALWAYS_INLINE void xor_block(T *state, const uint8_t *block)
{
    for (int i = 0; i < SHA3_256_RATE / 8; i++) {
        uint64_t word;
        memcpy(&word, block + 8 * i, sizeof word);
        state[i] ^= word;
    }
}

/* is_odd is round % 2, as a constant. */
ALWAYS_INLINE void keccak_round(T *state, int round, int is_odd)
{
    T *from = state + 25 * is_odd, *to = state + 25 * !is_odd;
    KECCAK_ROUND(x, from, to, round)
}
