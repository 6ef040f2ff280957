/* R96 histograms with AVX2. Computes the classes of 32 bytes at a time and counts pairs of classes (r96_pairs.h). */
#include <immintrin.h>

#define WIDTH 32
#define ISA(name) name##_avx2

#include "r96_pair_steps.h"

static inline __m256i nibble_table(const uint8_t table[16])
{
    return _mm256_broadcastsi128_si256(_mm_loadu_si128((const __m128i *)table));
}

/* Subtracts 96 from each byte that is at least 96. */
static inline __m256i reduced(__m256i bytes)
{
    return _mm256_min_epu8(bytes, _mm256_sub_epi8(bytes, _mm256_set1_epi8(96)));
}

static inline __m256i classes_of(int rule, const uint8_t *source)
{
    const __m256i high = nibble_table(HIGH_NIBBLE[rule]);
    const __m256i low = nibble_table(LOW_NIBBLE[rule]);
    const __m256i nibble = _mm256_set1_epi8(15);
    const __m256i bytes = _mm256_loadu_si256((const __m256i *)source);
    const __m256i sum = rule == R96_MOD96
                            ? reduced(bytes)
                            : _mm256_add_epi8(_mm256_shuffle_epi8(high, _mm256_srli_epi16(bytes, 4) & nibble),
                                              _mm256_shuffle_epi8(low, bytes & nibble));
    return reduced(sum);
}

static inline void pair_indices(int rule, const uint8_t *source, uint16_t index[WIDTH])
{
    const __m256i a = classes_of(rule, source), b = classes_of(rule, source + WIDTH);
    /* the larger class selects the row, so only half of the table needs to be in the cache */
    const __m256i column = _mm256_min_epu8(a, b), other = _mm256_max_epu8(a, b);
    const __m256i spare = _mm256_and_si256(_mm256_cmpeq_epi8(column, other), nibble_table(SPARE_ROW));
    const __m256i row = _mm256_max_epu8(other, spare), weights = _mm256_set1_epi16(96 << 8 | 1);
    _mm256_storeu_si256((__m256i *)index, _mm256_maddubs_epi16(_mm256_unpacklo_epi8(column, row), weights));
    _mm256_storeu_si256((__m256i *)index + 1, _mm256_maddubs_epi16(_mm256_unpackhi_epi8(column, row), weights));
}
