/*
 * R96 histograms that count pairs of classes in a table of 96 × 96, for AVX2 and NEON. Once per frame, the sums of the
 * rows and columns give the histogram.
 *
 * An increment waits for the previous one of the same counter. So a pair of equal classes goes to one of eight spare
 * rows, and the bytes of a pair are one vector apart. Then no counter is hot in zeroes, in other runs, or in arrays of
 * small numbers.
 *
 * The caller does the increments, step by step, so that it can put them between other instructions.
 */
#ifndef VENATION_R96_PAIRS_H
#define VENATION_R96_PAIRS_H

#include <string.h>

#include "kernels.h"

enum { STEP_LENGTH = 512, STEP_PAIRS = STEP_LENGTH / 2, STEP_QUADS = STEP_PAIRS / 4, SPARE_ROWS = 8 };

/* The arguments of r96_histograms_kernel. Unless lengths is NULL, frame i must be zero after lengths[i] bytes. */
struct pair_job {
    int rule;
    const uint8_t *source;
    ptrdiff_t stride;
    size_t count;
    const uint32_t *lengths;
    uint8_t *histograms;
    ptrdiff_t ahead;
};

struct pairs {
    _Alignas(64) uint16_t table[(R96_CLASSES + SPARE_ROWS) * R96_CLASSES]; /* cleared at most once for a job */
    uint16_t index[STEP_PAIRS];                                            /* the places of the current step's pairs */
    uint16_t before[R96_CLASSES];                                          /* the sums of the earlier frames */
    struct pair_job job;
    size_t frame, offset, counted;
    int is_cleared;
};

void start_pairs(struct pairs *pairs, const struct pair_job *job);

/* Returns 1 if the caller must count the STEP_PAIRS pairs of another step, or 0 if all histograms are written. */
int next_pairs(struct pairs *pairs);

/*
 * Counts the pairs 4 · quad to 4 · quad + 3 of the current step. One load gives all four indices, because a load can
 * have to wait for the addresses of all earlier stores.
 */
ALWAYS_INLINE void count_quad(struct pairs *pairs, int quad)
{
    uint64_t four;
    memcpy(&four, pairs->index + 4 * quad, sizeof four);
    pairs->table[(uint16_t)four]++;
    pairs->table[(uint32_t)four >> 16]++;
    pairs->table[(uint16_t)(four >> 32)]++;
    pairs->table[four >> 48]++;
}

/* Counts all remaining steps. */
void finish_pairs(struct pairs *pairs);

#endif
