/*
 * SHA3-256 of one R96 histogram, a few rounds at a time, so that they can run between the steps of BLAKE3. The
 * including file includes keccak_words.h or keccak_planes.h before.
 */
#ifndef VENATION_R96_SPONGE_H
#define VENATION_R96_SPONGE_H

#include "blake3_schedule.h"

enum { SPONGE_BLOCKS = 3, SPONGE_LENGTH = SPONGE_BLOCKS * SHA3_256_RATE, SPONGE_ROUNDS = 24 * SPONGE_BLOCKS };

struct sponge {
    T state[KECCAK_STATE_LENGTH];
    int rounds_done;
};

/* message starts with the histogram, or will before the first round. This function writes the padding after it. */
ALWAYS_INLINE void start_sponge(struct sponge *sponge, uint8_t message[SPONGE_LENGTH])
{
    static const uint8_t PADDING[SPONGE_LENGTH - R96_HISTOGRAM_LENGTH] = {0x06, [23] = 0x80};
    memcpy(message + R96_HISTOGRAM_LENGTH, PADDING, sizeof PADDING);
    *sponge = (struct sponge){.rounds_done = 0};
}

/*
 * Returns the number of the first of the next count rounds, which the caller must run. Absorbs a block if they begin a
 * permutation. count must be even, and the rounds must belong to one permutation.
 */
ALWAYS_INLINE int next_rounds(struct sponge *sponge, const uint8_t message[SPONGE_LENGTH], int count)
{
    const int first = sponge->rounds_done % 24;
    if (first == 0) {
        xor_block(sponge->state, message + SHA3_256_RATE * (sponge->rounds_done / 24));
    }
    sponge->rounds_done += count;
    return first;
}

/* Spreads count rounds over a BLAKE3 compression: runs the one that belongs to a half round, if there is one. */
ALWAYS_INLINE void round_beside(struct sponge *sponge, int first, int count, int half)
{
    const int i = count * half / BLAKE3_HALF_ROUNDS;
    if (i != count * (half + 1) / BLAKE3_HALF_ROUNDS) {
        keccak_round(sponge->state, first + i, i % 2);
    }
}

#endif
