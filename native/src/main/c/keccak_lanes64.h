/* SHA3-256 of one message at a time, in general-purpose registers. The including file defines ISA(name). */
#ifndef VENATION_KECCAK_LANES64_H
#define VENATION_KECCAK_LANES64_H

#include "keccak_words.h"

#define LANES 1
#define STATE_LENGTH 25

static void absorb(T state[25], const uint8_t *const *source, size_t offset)
{
    T a[25];
    memcpy(a, state, sizeof a);
    xor_block(a, source[0] + offset);
    KECCAK_PERMUTE(x, a)
    memcpy(state, a, sizeof a);
}

static void squeeze(const T state[25], uint8_t *digests, ptrdiff_t digest_stride, size_t lane_count)
{
    (void)digest_stride;
    (void)lane_count;
    memcpy(digests, state, 32);
}

#include "keccak_messages.h"

#endif
