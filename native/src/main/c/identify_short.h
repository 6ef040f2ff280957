/*
 * Both digests of a single frame whose payload is in the first chunk.
 *
 * The BLAKE3 digest is one chain of 20 compressions: 16 blocks, then four parents whose right child covers zeroes. Each
 * step waits for the one before, so most ports are idle. The 72 Keccak rounds of the R96 digest use them. The including
 * file includes blake3_row.h, blake3_tree.h and a header with keccak_round() before.
 */
#include "r96_sponge.h"

/* The 16 blocks and the first two parents share the rounds. */
enum { ROUNDS_BESIDE_ROWS = SPONGE_ROUNDS / (BLAKE3_CHUNK_BLOCKS + 2) };

/* Compresses a block of the first chunk, or a parent, into value. */
ALWAYS_INLINE void rows_and_rounds(__m128i value[2], const uint8_t *block, int is_zero, uint32_t flags,
                                   struct sponge *sponge, int first_round)
{
    __m128i row[4] = {value[0], value[1], _mm_loadu_si128((const __m128i *)BLAKE3_IV),
                      _mm_setr_epi32(0, 0, BLAKE3_BLOCK_LENGTH, (int)flags)};
#pragma GCC unroll 14
    for (int half = 0; half < BLAKE3_HALF_ROUNDS; half++) {
        /* keeps the compiler from separating the two algorithms, and from loading all message words at the start */
        __asm__ volatile("" : "+x"(row[0]) : : "memory");
        row_half_round(row, block, is_zero, half);
        round_beside(sponge, first_round, ROUNDS_BESIDE_ROWS, half);
    }
    value[0] = _mm_xor_si128(row[0], row[2]);
    value[1] = _mm_xor_si128(row[1], row[3]);
}

void ISA(identify_short)(int rule, const uint8_t *frame, size_t length, uint8_t *digest, uint8_t *r96_digest)
{
    uint8_t histogram[SPONGE_LENGTH], nodes[3 * DIGEST_LENGTH];
    struct sponge sponge;
    __m128i value[2];
    r96_histogram_padded(rule, frame, length, histogram);
    start_sponge(&sponge, histogram);
    memcpy(value, BLAKE3_IV, sizeof value);
    for (size_t step = 0; step < SPONGE_ROUNDS / ROUNDS_BESIDE_ROWS; step++) {
        const int first_round = next_rounds(&sponge, histogram, ROUNDS_BESIDE_ROWS);
        const uint8_t *block = frame + BLAKE3_BLOCK_LENGTH * step;
        uint32_t flags = flags_of_block(0, step, BLAKE3_CHUNK_BLOCKS);
        if (step >= BLAKE3_CHUNK_BLOCKS) {
            const size_t sibling = step == BLAKE3_CHUNK_BLOCKS ? 1 : PAIRS_NODE + 1;
            memcpy(nodes, value, DIGEST_LENGTH);
            memcpy(nodes + DIGEST_LENGTH, blake3_zero_tree + DIGEST_LENGTH * sibling, DIGEST_LENGTH);
            memcpy(value, BLAKE3_IV, sizeof value);
            block = nodes;
            flags = BLAKE3_PARENT;
        } else if (BLAKE3_BLOCK_LENGTH * step >= length) {
            /* a block of zeroes takes half as many instructions */
            rows_and_rounds(value, block, 1, flags, &sponge, first_round);
            continue;
        }
        rows_and_rounds(value, block, 0, flags, &sponge, first_round);
    }
    memcpy(r96_digest, sponge.state, DIGEST_LENGTH);
    memcpy(nodes, value, DIGEST_LENGTH);
    memcpy(nodes + DIGEST_LENGTH, blake3_zero_tree + DIGEST_LENGTH * (FOURS_NODE + 1), 2 * DIGEST_LENGTH);
    hash_roots(nodes, 1, digest, 0);
}
