/*
 * R96 histograms that count pairs of neighbouring classes in a table of 96 × 96. Once per frame, the sums of the rows
 * and columns give the histogram. The including file defines
 *   PAIRS           pairs per step
 *   pair_indices()  computes, for each pair in 2 × PAIRS bytes, 96 times one class plus the other
 *   ISA(name)       the name of the entry point
 */
#include <string.h>

#include "kernels.h"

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

static inline void pair_indices(int rule, const uint8_t *source, uint16_t index[PAIRS]);

/* Returns whether 64 bytes are zero. For most other data, the first word decides. */
static inline int is_zero(const uint8_t *source)
{
    uint64_t any;
    memcpy(&any, source, sizeof any);
    if (any != 0) {
        return 0;
    }
    for (size_t i = sizeof any; i < 64; i += sizeof any) {
        uint64_t word;
        memcpy(&word, source + i, sizeof word);
        any |= word;
    }
    return any == 0;
}

/*
 * Counts the pairs of classes. Short payloads and the nodes of trees have long runs of zeroes, which are in class 0 under each
 * rule. They are added at once, because each increment of the same pair would wait for the one before.
 */
static void count_pairs(int rule, const uint8_t *source, ptrdiff_t ahead, uint16_t pairs[R96_CLASSES * R96_CLASSES])
{
    unsigned zero_pairs = 0;
    memset(pairs, 0, 2 * R96_CLASSES * R96_CLASSES);
    for (size_t line = 0; line < FRAME_LENGTH; line += 64) {
        if (ahead != 0) {
            __builtin_prefetch(source + ahead + line, 1);
        }
        if (is_zero(source + line)) {
            zero_pairs += 32;
            continue;
        }
        for (size_t i = 0; i < 64; i += 2 * PAIRS) {
            uint16_t index[PAIRS];
            pair_indices(rule, source + line + i, index);
            for (int j = 0; j < PAIRS; j++) {
                pairs[index[j]]++;
            }
        }
    }
    pairs[0] = (uint16_t)(pairs[0] + zero_pairs);
}

void ISA(r96_histograms)(int rule, const uint8_t *source, ptrdiff_t stride, size_t count, uint8_t *histograms,
                         ptrdiff_t ahead)
{
    _Alignas(32) uint16_t pairs[R96_CLASSES * R96_CLASSES];
    for (size_t frame = 0; frame < count; frame++) {
        uint32_t classes[R96_CLASSES];
        uint16_t columns[R96_CLASSES];
        count_pairs(rule, source + stride * (ptrdiff_t)frame, ahead, pairs);
        /* 16 bits suffice: a frame has 6,144 pairs, so a row or a column counts at most 6,144 */
        memset(columns, 0, sizeof columns);
        for (int row = 0; row < R96_CLASSES; row++) {
            uint16_t sum = 0;
            for (int column = 0; column < R96_CLASSES; column++) {
                const uint16_t pair_count = pairs[R96_CLASSES * row + column];
                sum = (uint16_t)(sum + pair_count);
                columns[column] = (uint16_t)(columns[column] + pair_count);
            }
            classes[row] = sum;
        }
        for (int i = 0; i < R96_CLASSES; i++) {
            classes[i] += columns[i];
        }
        memcpy(histograms + R96_HISTOGRAM_LENGTH * frame, classes, sizeof classes);
    }
}
