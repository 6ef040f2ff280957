/* BLAKE3 with AVX2, 8 lanes. */
#include <immintrin.h>
#include <string.h>

#include "kernels.h"

#define LANES 8
#define ISA(name) name##_avx2

#define BYTES_ROTATED_16 2, 3, 0, 1, 6, 7, 4, 5, 10, 11, 8, 9, 14, 15, 12, 13
#define BYTES_ROTATED_8 1, 2, 3, 0, 5, 6, 7, 4, 9, 10, 11, 8, 13, 14, 15, 12

static inline __m256i rotate_bytes(__m256i x, int is_16)
{
    static const __v32qi ORDER[2] = {{BYTES_ROTATED_8, BYTES_ROTATED_8}, {BYTES_ROTATED_16, BYTES_ROTATED_16}};
#if defined(__clang__)
    return _mm256_shuffle_epi8(x, (__m256i)ORDER[is_16]);
#else
    /* GCC would keep both orders in registers, which the state needs */
    __asm__("vpshufb %1, %0, %0" : "+x"(x) : "m"(ORDER[is_16]));
    return x;
#endif
}

static inline __m256i rotate_bits(__m256i x, int count)
{
    return _mm256_or_si256(_mm256_srli_epi32(x, count), _mm256_slli_epi32(x, 32 - count));
}

#define y_rotate16(x) rotate_bytes(x, 1)
#define y_rotate12(x) rotate_bits(x, 12)
#define y_rotate8(x) rotate_bytes(x, 0)
#define y_rotate7(x) rotate_bits(x, 7)

static inline __m128i row_rotate16(__m128i x)
{
    return _mm_shuffle_epi8(x, _mm_setr_epi8(BYTES_ROTATED_16));
}

static inline __m128i row_rotate12(__m128i x)
{
    return _mm_or_si128(_mm_srli_epi32(x, 12), _mm_slli_epi32(x, 20));
}

static inline __m128i row_rotate8(__m128i x)
{
    return _mm_shuffle_epi8(x, _mm_setr_epi8(BYTES_ROTATED_8));
}

static inline __m128i row_rotate7(__m128i x)
{
    return _mm_or_si128(_mm_srli_epi32(x, 7), _mm_slli_epi32(x, 25));
}

static inline __m128i row_word(const uint8_t *block, int index)
{
    return _mm_castps_si128(_mm_broadcast_ss((const void *)(block + sizeof(uint32_t) * index)));
}

static inline __m128i row_words(const uint8_t *block, int a, int b, int c, int d)
{
    return _mm_blend_epi32(_mm_blend_epi32(row_word(block, a), row_word(block, b), 2),
                           _mm_blend_epi32(row_word(block, c), row_word(block, d), 8), 12);
}

#include "blake3_lanes256.h"
#include "blake3_row.h"

static void hash_lanes(struct lanes *lanes, size_t lane_count, size_t block_count, const uint8_t *key,
                       uint32_t flags)
{
    if (lane_count == 1) {
        hash_lane(lanes, block_count, key, flags);
    } else {
        hash_lanes8(lanes, lane_count, block_count, key, flags);
    }
}

#include "blake3_tree.h"

/* The kernels that compute the R96 digest between the steps of BLAKE3. */
#include "keccak_words.h"
#include "identify_short.h"
#include "identify_group.h"
