/*
 * BLAKE3 of a single node or chunk. The state is in four 128-bit rows.
 *
 * The including file defines row_rotate{16,12,8,7}, and row_words(), which gathers four words of a block.
 */
#include <immintrin.h>

#include "blake3_schedule.h"

/*
 * Adds message words to row a: the first (0) or second (1) word of each column (half 0) or diagonal (half 1). The
 * diagonals start with the last one, because row b does not move.
 */
ALWAYS_INLINE __m128i add_words(__m128i a, const uint8_t *m, const uint8_t *schedule, int half, int word)
{
    const uint8_t *s = schedule + 8 * half + word;
    a = _mm_add_epi32(a, half == 0 ? row_words(m, s[0], s[2], s[4], s[6]) : row_words(m, s[6], s[0], s[2], s[4]));
#if !defined(__clang__)
    /* GCC would add row b first, which is ready last */
    __asm__("" : "+x"(a));
#endif
    return a;
}

/* Runs the columns (even half) or the diagonals of round half / 2. If is_zero is set, the block is not read. */
ALWAYS_INLINE void row_half_round(__m128i row[4], const uint8_t *block, int is_zero, int half)
{
    const uint8_t *s = BLAKE3_SCHEDULE[half / 2];
    __m128i a = row[0], b = row[1], c = row[2], d = row[3];
    a = _mm_add_epi32(is_zero ? a : add_words(a, block, s, half % 2, 0), b);
    d = row_rotate16(_mm_xor_si128(d, a));
    c = _mm_add_epi32(c, d);
    b = row_rotate12(_mm_xor_si128(b, c));
    a = _mm_add_epi32(is_zero ? a : add_words(a, block, s, half % 2, 1), b);
    d = row_rotate8(_mm_xor_si128(d, a));
    c = _mm_add_epi32(c, d);
    /* rotate the rows, so that the diagonals become columns, and back. The next step waits for b, so b stays */
    row[0] = half % 2 == 0 ? _mm_shuffle_epi32(a, 0x93) : _mm_shuffle_epi32(a, 0x39);
    row[1] = row_rotate7(_mm_xor_si128(b, c));
    row[2] = half % 2 == 0 ? _mm_shuffle_epi32(c, 0x39) : _mm_shuffle_epi32(c, 0x93);
    row[3] = _mm_shuffle_epi32(d, 0x4E);
}

/* Runs the seven rounds, without the final XOR of the state halves (feed-forward). */
ALWAYS_INLINE void compress_rows(__m128i row[4], const uint8_t *block)
{
#pragma GCC unroll 14
    for (int half = 0; half < BLAKE3_HALF_ROUNDS; half++) {
        row_half_round(row, block, 0, half);
    }
}

void ISA(blake3_compress)(const uint8_t *chaining_value, const uint8_t *block, uint32_t block_length, uint64_t counter,
                          uint32_t flags, uint8_t *output)
{
    const __m128i low = _mm_loadu_si128((const __m128i *)chaining_value);
    const __m128i high = _mm_loadu_si128((const __m128i *)chaining_value + 1);
    __m128i row[4] = {low, high, _mm_loadu_si128((const __m128i *)BLAKE3_IV),
                      _mm_setr_epi32((int)counter, (int)(counter >> 32), (int)block_length, (int)flags)};
    compress_rows(row, block);
    _mm_storeu_si128((__m128i *)output, _mm_xor_si128(row[0], row[2]));
    _mm_storeu_si128((__m128i *)output + 1, _mm_xor_si128(row[1], row[3]));
    _mm_storeu_si128((__m128i *)output + 2, _mm_xor_si128(row[2], low));
    _mm_storeu_si128((__m128i *)output + 3, _mm_xor_si128(row[3], high));
}

/* Runs a pass with one lane. */
static inline void hash_lane(const struct lanes *lanes, size_t block_count, const uint8_t *key, uint32_t flags)
{
    const __m128i iv = _mm_loadu_si128((const __m128i *)BLAKE3_IV);
    __m128i low = _mm_loadu_si128((const __m128i *)key), high = _mm_loadu_si128((const __m128i *)key + 1);
    for (size_t block = 0; block < block_count; block++) {
        __m128i row[4] = {low, high, iv,
                          _mm_setr_epi32((int)lanes->counter[0], (int)(lanes->counter[0] >> 32), BLAKE3_BLOCK_LENGTH,
                                         (int)flags_of_block(flags, block, block_count))};
        compress_rows(row, lanes->source[0] + BLAKE3_BLOCK_LENGTH * block);
        low = _mm_xor_si128(row[0], row[2]);
        high = _mm_xor_si128(row[1], row[3]);
    }
    _mm_storeu_si128((__m128i *)lanes->value[0], low);
    _mm_storeu_si128((__m128i *)lanes->value[0] + 1, high);
}
