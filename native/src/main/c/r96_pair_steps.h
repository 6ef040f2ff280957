/*
 * The functions of r96_pairs.h. The including file defines
 *   WIDTH           bytes of a vector
 *   pair_indices()  computes the places in the table for the WIDTH pairs of two vectors
 *   ISA(name)       the name of the entry point
 */
#include <string.h>

#include "r96_pairs.h"

/*
 * Under each rule, the class is the sum of one value for the high nibble and one for the low nibble. 96 is subtracted
 * from a sum of 96 or more.
 */
static const uint8_t HIGH_NIBBLE[R96_RULES][16] = {
    {0, 16, 32, 48, 64, 80, 0, 16, 32, 48, 64, 80, 0, 16, 32, 48},
    {0, 16, 32, 48, 64, 80, 17, 33, 49, 65, 81, 97, 34, 50, 66, 82},
    {0, 8, 16, 0, 24, 32, 40, 24, 48, 56, 64, 48, 72, 80, 88, 72},
};
static const uint8_t LOW_NIBBLE[R96_RULES][16] = {
    {0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15},
    {0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15},
    {0, 0, 1, 1, 2, 2, 3, 3, 4, 4, 5, 5, 6, 6, 7, 7},
};

/* The row for a pair of equal classes, by its place in the vector. */
static const uint8_t SPARE_ROW[16] = {96, 97, 98, 99, 100, 101, 102, 103, 96, 97, 98, 99, 100, 101, 102, 103};

/* Up to this length, r96_histogram_padded() takes less time than the sums of the table. */
enum { PADDED_LIMIT = 1024 };

static inline void pair_indices(int rule, const uint8_t *source, uint16_t index[WIDTH]);

static inline int is_zero_step(const uint8_t *step)
{
    uint64_t any = 0;
    for (size_t i = 0; i < STEP_LENGTH; i += sizeof any) {
        uint64_t word;
        memcpy(&word, step + i, sizeof word);
        any |= word;
    }
    return any == 0;
}

/* Writes the histogram of the current frame. The counters wrap, but their differences are at most FRAME_LENGTH. */
static void finish_frame(struct pairs *pairs, uint8_t *restrict histogram)
{
    uint16_t columns[R96_CLASSES] = {0}, rows[R96_CLASSES];
    for (int row = 0; row < R96_CLASSES; row++) {
        uint16_t sum = 0;
        for (int column = 0; column < R96_CLASSES; column++) {
            sum += pairs->table[R96_CLASSES * row + column];
            columns[column] += pairs->table[R96_CLASSES * row + column];
        }
        rows[row] = sum;
    }
    for (int row = R96_CLASSES; row < R96_CLASSES + SPARE_ROWS; row++) {
        for (int column = 0; column < R96_CLASSES; column++) {
            columns[column] += 2 * pairs->table[R96_CLASSES * row + column];
        }
    }
    pairs->before[0] -= FRAME_LENGTH - pairs->counted; /* adds the skipped zeroes, which are in class 0 */
    for (int i = 0; i < R96_CLASSES; i++) {
        /* no array of counts: GCC 12 drops the stores to it before one memcpy() of all */
        const uint32_t count = (uint16_t)(rows[i] + columns[i] - pairs->before[i]);
        pairs->before[i] += count;
        memcpy(histogram + sizeof count * i, &count, sizeof count);
    }
}

void start_pairs(struct pairs *pairs, const struct pair_job *job)
{
    pairs->job = *job;
    pairs->frame = pairs->offset = pairs->counted = 0;
    pairs->is_cleared = 0;
}

/* Computes the indices of the current frame's next step that is not zero. Returns 0 if there is none. */
static int next_step(struct pairs *pairs, const uint8_t *frame, size_t length)
{
    const struct pair_job job = pairs->job;
    while (pairs->offset < length) {
        const uint8_t *step = frame + pairs->offset;
        pairs->offset += STEP_LENGTH;
        for (size_t line = 0; line < STEP_LENGTH; line += 64) {
            if (job.ahead != 0) {
                __builtin_prefetch(step + job.ahead + line, 1);
            } else if (pairs->frame + 1 < job.count) {
                __builtin_prefetch(step + job.stride + line, 0, 2); /* the processor does not foresee BLAKE3's lanes */
            }
        }
        if (!is_zero_step(step)) {
            for (size_t i = 0; i < STEP_PAIRS; i += WIDTH) {
                pair_indices(job.rule, step + 2 * i, pairs->index + i);
            }
            pairs->counted += STEP_LENGTH;
            return 1;
        }
    }
    return 0;
}

int next_pairs(struct pairs *pairs)
{
    const struct pair_job *job = &pairs->job;
    for (; pairs->frame < job->count; pairs->frame++, pairs->offset = pairs->counted = 0) {
        const uint8_t *frame = job->source + job->stride * (ptrdiff_t)pairs->frame;
        const size_t length = job->lengths == NULL ? FRAME_LENGTH : job->lengths[pairs->frame];
        uint8_t *histogram = job->histograms + R96_HISTOGRAM_LENGTH * pairs->frame;
        if (length <= PADDED_LIMIT) {
            r96_histogram_padded(job->rule, frame, length, histogram);
            continue;
        }
        if (!pairs->is_cleared) {
            memset(pairs->table, 0, sizeof pairs->table);
            memset(pairs->before, 0, sizeof pairs->before);
            pairs->is_cleared = 1;
        }
        if (next_step(pairs, frame, length)) {
            return 1;
        }
        finish_frame(pairs, histogram);
    }
    return 0;
}

void finish_pairs(struct pairs *pairs)
{
    while (next_pairs(pairs)) {
#pragma GCC unroll 4
        for (int quad = 0; quad < STEP_QUADS; quad++) {
            count_quad(pairs, quad);
        }
    }
}

void ISA(r96_histograms)(int rule, const uint8_t *source, ptrdiff_t stride, size_t count, uint8_t *histograms,
                         ptrdiff_t ahead)
{
    struct pairs pairs;
    start_pairs(&pairs, &(struct pair_job){rule, source, stride, count, NULL, histograms, ahead});
    finish_pairs(&pairs);
}
