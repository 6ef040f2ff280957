/*
 * R96 histograms with AVX-512 but without a population count, as on Skylake and Cascade Lake (r96_planes.h). A table
 * counts the bits of a plane in seven instructions. So carry-save adders first reduce the 24 planes of a set to five,
 * whose bits have the weights 1, 2, 4, 8 and 16 (Harley and Seal).
 */
#include "r96_planes.h"

/* A set is a row, which has the third and member bits 4 and 3, and a column, which has member bits 2 to 0. */
enum { ROWS = 4, COLUMNS = 8 };

/* Exchanges the bits of *low that are not in the mask with the bits of *high that are. */
static inline void swap_bits(__m512i *low, __m512i *high, unsigned distance, char mask)
{
    const __m512i kept = _mm512_set1_epi8(mask);
    const __m512i up = _mm512_slli_epi64(*high, distance);
    const __m512i down = _mm512_srli_epi64(*low, distance);
    *low = _mm512_ternarylogic_epi64(up, kept, *low, 0xB8);
    *high = _mm512_ternarylogic_epi64(*high, kept, down, 0xB8);
}

/* Transposes the 8 × 8 bits that eight vectors have at each byte. All planes get the same order of the bytes. */
static void slice(int rule, const uint8_t *source, struct planes planes[BLOCKS], __m512i columns[COLUMNS][BLOCKS])
{
    for (int block = 0; block < BLOCKS; block++) {
        __m512i bits[8];
        for (int i = 0; i < 8; i++) {
            bits[i] = load_bytes(rule, source + BLOCK_LENGTH * block + 64 * i);
        }
        for (int i = 0; i < 4; i++) {
            swap_bits(&bits[i], &bits[i + 4], 4, 0x0F);
        }
        for (int i = 0; i < 4; i++) {
            swap_bits(&bits[i + (i & 2)], &bits[i + (i & 2) + 2], 2, 0x33);
        }
        for (int i = 0; i < 8; i += 2) {
            swap_bits(&bits[i], &bits[i + 1], 1, 0x55);
        }
        store_planes(rule, bits, &planes[block]);
        const __m512i *member = planes[block].member;
        columns[0][block] = _mm512_set1_epi8(-1);
        for (int bit = 0; bit < 3; bit++) {
            for (int column = 0; column < 1 << bit; column++) {
                columns[column + (1 << bit)][block] = _mm512_and_si512(columns[column][block], member[bit]);
            }
        }
    }
}

/* Adds two planes to *sum, and returns the carry. It is computed from the new sum, so that no register is copied. */
static inline __m512i add(__m512i *sum, __m512i a, __m512i b)
{
    *sum = _mm512_ternarylogic_epi64(*sum, a, b, 0x96);
    return _mm512_ternarylogic_epi64(a, b, *sum, 0xD4);
}

/* Returns, for each byte, the number of its bits times 2 to the power of shift. */
static inline __m512i weigh(__m512i plane, unsigned shift)
{
    const __m512i table =
        _mm512_slli_epi64(_mm512_broadcast_i32x4(_mm_setr_epi8(0, 1, 1, 2, 1, 2, 2, 3, 1, 2, 2, 3, 2, 3, 3, 4)), shift);
    const __m512i nibble = _mm512_set1_epi8(15);
    return _mm512_add_epi8(_mm512_shuffle_epi8(table, _mm512_and_si512(plane, nibble)),
                           _mm512_shuffle_epi8(table, _mm512_and_si512(_mm512_srli_epi64(plane, 4), nibble)));
}

/* Returns eight numbers whose sum is the count of a set. A byte of the result of weigh() counts at most 8 × 24 bits. */
static inline __m512i count_set(const __m512i row[BLOCKS], const __m512i column[BLOCKS])
{
    const __m512i zero = _mm512_setzero_si512();
    __m512i ones = zero, twos = zero, fours = zero, eights[BLOCKS / 8];
#pragma GCC unroll 3
    for (int group = 0; group < BLOCKS / 8; group++) {
        __m512i pairs[4];
#pragma GCC unroll 4
        for (int i = 0; i < 4; i++) {
            const int block = 8 * group + 2 * i;
            pairs[i] = add(&ones, _mm512_and_si512(row[block], column[block]),
                           _mm512_and_si512(row[block + 1], column[block + 1]));
        }
        const __m512i first = add(&twos, pairs[0], pairs[1]);
        const __m512i second = add(&twos, pairs[2], pairs[3]);
        eights[group] = add(&fours, first, second);
    }
    const __m512i sixteens = add(&eights[0], eights[1], eights[2]);
    const __m512i low = _mm512_add_epi8(_mm512_add_epi8(weigh(ones, 0), weigh(twos, 1)), weigh(fours, 2));
    return _mm512_sad_epu8(_mm512_add_epi8(low, _mm512_add_epi8(weigh(eights[0], 3), weigh(sixteens, 4))), zero);
}

/* Counts the sets of one row. If ahead is not NULL, prefetches for writing a twelfth of a frame there. */
static void count_row(const struct planes planes[BLOCKS], __m512i columns[COLUMNS][BLOCKS], int third, int bits,
                      const uint8_t *ahead, uint32_t counts[COLUMNS])
{
    const __m512i without3 = _mm512_set1_epi8(bits & 1 ? 0 : -1);
    const __m512i without4 = _mm512_set1_epi8(bits & 2 ? 0 : -1);
    __m512i row[BLOCKS], sums[COLUMNS];
    for (int block = 0; block < BLOCKS; block++) {
        const struct planes *plane = &planes[block];
        const __m512i some = _mm512_ternarylogic_epi64(plane->third[third], without3, plane->member[3], 0xE0);
        row[block] = _mm512_ternarylogic_epi64(some, without4, plane->member[4], 0xE0);
    }
    for (int column = 0; column < COLUMNS; column++) {
        if (ahead != NULL) {
            __builtin_prefetch(ahead + 128 * column, 1);
            __builtin_prefetch(ahead + 128 * column + 64, 1);
        }
        sums[column] = count_set(row, columns[column]);
    }
    _mm256_storeu_si256((__m256i *)counts, _mm512_cvtepi64_epi32(sum8(sums)));
}

void r96_histograms_avx512(int rule, const uint8_t *source, ptrdiff_t stride, size_t count, uint8_t *histograms,
                           ptrdiff_t ahead)
{
    struct planes planes[BLOCKS];
    __m512i columns[COLUMNS][BLOCKS];
    for (size_t i = 0; i < count; i++) {
        const uint8_t *frame = source + stride * (ptrdiff_t)i;
        uint32_t counts[THIRDS][MEMBERS];
        slice(rule, frame, planes, columns);
        for (int third = 0; third < THIRDS; third++) {
            for (int row = 0; row < ROWS; row++) {
                const ptrdiff_t part = FRAME_LENGTH / (THIRDS * ROWS) * (ROWS * third + row);
                count_row(planes, columns, third, row, ahead != 0 ? frame + ahead + part : NULL,
                          counts[third] + COLUMNS * row);
            }
            count_members(counts[third]);
        }
        store_classes(rule, counts, histograms + R96_HISTOGRAM_LENGTH * i);
    }
}
