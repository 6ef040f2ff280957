/*
 * R96 histograms in portable C11. Eight tables count the bytes, so that equal neighbouring bytes do not wait for each
 * other's increment. Once per frame, the counts of the 256 byte values become counts of classes.
 */
#include "kernels.h"

#include <string.h>

#define MOD96(b) ((b) % 96)
#define MIX17(b) (((b) % 96 + 17 * ((b) / 96)) % 96)
#define ALGEBRAIC(b) (24 * ((b) >> 6) + 8 * (((b) >> 4 & 3) % 3) + ((b) >> 1 & 7))

#define OF4(F, b) F(b), F((b) + 1), F((b) + 2), F((b) + 3)
#define OF16(F, b) OF4(F, b), OF4(F, (b) + 4), OF4(F, (b) + 8), OF4(F, (b) + 12)
#define OF64(F, b) OF16(F, b), OF16(F, (b) + 16), OF16(F, (b) + 32), OF16(F, (b) + 48)
#define OF256(F) OF64(F, 0), OF64(F, 64), OF64(F, 128), OF64(F, 192)

const uint8_t R96_CLASS[R96_RULES][256] = {{OF256(MOD96)}, {OF256(MIX17)}, {OF256(ALGEBRAIC)}};

enum { TABLES = 8 };

void r96_histograms_portable(int rule, const uint8_t *source, ptrdiff_t stride, size_t count, uint8_t *histograms,
                             ptrdiff_t ahead)
{
    (void)ahead;
    for (size_t frame = 0; frame < count; frame++) {
        const uint8_t *bytes = source + stride * (ptrdiff_t)frame;
        uint16_t tables[TABLES][256];
        uint32_t classes[R96_CLASSES];
        memset(tables, 0, sizeof tables);
        memset(classes, 0, sizeof classes);
        for (size_t i = 0; i < FRAME_LENGTH; i += 8) {
            uint64_t word;
            memcpy(&word, bytes + i, sizeof word);
            for (int t = 0; t < TABLES; t++) {
                tables[t][word >> 8 * t & 0xFF]++;
            }
        }
        for (int value = 0; value < 256; value++) {
            uint32_t sum = 0;
            for (int t = 0; t < TABLES; t++) {
                sum += tables[t][value];
            }
            classes[R96_CLASS[rule][value]] += sum;
        }
        memcpy(histograms + R96_HISTOGRAM_LENGTH * frame, classes, sizeof classes);
    }
}

/* Counts classes instead of byte values. That takes one more load for each byte, but the tables are small. */
void r96_histogram_padded(int rule, const uint8_t *frame, size_t length, uint8_t *histogram)
{
    enum { STEP = 4 };
    const uint8_t *class_of = R96_CLASS[rule];
    uint32_t tables[STEP][R96_CLASSES] = {{0}};
    size_t counted = 0;
    for (; counted < length; counted += STEP) {
        for (int t = 0; t < STEP; t++) {
            tables[t][class_of[frame[counted + t]]]++;
        }
    }
    tables[0][class_of[0]] += (uint32_t)(FRAME_LENGTH - counted);
    for (int i = 0; i < R96_CLASSES; i++) {
        const uint32_t sum = tables[0][i] + tables[1][i] + tables[2][i] + tables[3][i];
        memcpy(histogram + sizeof sum * i, &sum, sizeof sum);
    }
}
