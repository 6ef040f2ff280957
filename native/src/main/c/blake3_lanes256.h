/* Runs a BLAKE3 pass with up to 8 lanes in 256-bit vectors. The including file defines y_rotate{16,12,8,7}. */
#include <immintrin.h>

#include "blake3_rounds.h"

/* For blake3_short.h. __AVX2__ would not do, because some compilers define it for the portable kernels too. */
#define BLAKE3_HAS_LANES256

static inline __m256i y_add(__m256i a, __m256i b)
{
    return _mm256_add_epi32(a, b);
}

static inline __m256i y_add_word(__m256i a, const __m256i *word)
{
#if defined(__clang__)
    return _mm256_add_epi32(a, *word);
#else
    /* GCC would put the sum into another register, and spill a part of the state to free one */
    __asm__("vpaddd %1, %0, %0" : "+x"(a) : "m"(*word));
    return a;
#endif
}

static inline __m256i y_xor(__m256i a, __m256i b)
{
    return _mm256_xor_si256(a, b);
}

/* Transposes 4 rows of 4 words, in each half of the vectors. */
static inline void transpose_halves(const __m256i x[4], __m256i to[4])
{
    const __m256i a = _mm256_unpacklo_epi32(x[0], x[1]), b = _mm256_unpackhi_epi32(x[0], x[1]);
    const __m256i c = _mm256_unpacklo_epi32(x[2], x[3]), d = _mm256_unpackhi_epi32(x[2], x[3]);
    to[0] = _mm256_unpacklo_epi64(a, c);
    to[1] = _mm256_unpackhi_epi64(a, c);
    to[2] = _mm256_unpacklo_epi64(b, d);
    to[3] = _mm256_unpackhi_epi64(b, d);
}

/* Transposes 8 rows of 8 words. */
static inline void transpose8(__m256i x[8])
{
    __m256i u[8];
    transpose_halves(x, u);
    transpose_halves(x + 4, u + 4);
    for (int i = 0; i < 4; i++) {
        x[i] = _mm256_permute2x128_si256(u[i], u[4 + i], 0x20);
        x[4 + i] = _mm256_permute2x128_si256(u[i], u[4 + i], 0x31);
    }
}

/* A pass between two blocks: the chaining values, the counters, and the words of the next block. */
struct pass8 {
    __m256i h[8], low, high, m[16];
};

static inline void start_pass8(struct pass8 *pass, struct lanes *lanes, size_t lane_count, const uint8_t *key)
{
    uint32_t words[8], low[8], high[8];
    fill_idle_lanes(lanes, lane_count, 8);
    memcpy(words, key, sizeof words);
    for (int i = 0; i < 8; i++) {
        pass->h[i] = _mm256_set1_epi32((int)words[i]);
        low[i] = (uint32_t)lanes->counter[i];
        high[i] = (uint32_t)(lanes->counter[i] >> 32);
    }
    pass->low = _mm256_loadu_si256((const __m256i *)low);
    pass->high = _mm256_loadu_si256((const __m256i *)high);
}

/* The loads join the lanes i and 4 + i, so that no shuffle crosses the halves of a vector. */
ALWAYS_INLINE void load_block8(struct pass8 *pass, const struct lanes *lanes, size_t offset)
{
    for (int quarter = 0; quarter < 4; quarter++) {
        __m256i x[4];
        for (int i = 0; i < 4; i++) {
            x[i] = _mm256_loadu2_m128i((const __m128i *)(lanes->source[4 + i] + offset) + quarter,
                                       (const __m128i *)(lanes->source[i] + offset) + quarter);
        }
        transpose_halves(x, pass->m + 4 * quarter);
    }
}

/* The pragmas unroll the loops early. Otherwise GCC keeps v in memory, and stores it before each half round. */
ALWAYS_INLINE void start_block8(__m256i v[16], const struct pass8 *pass, uint32_t flags)
{
#pragma GCC unroll 4
    for (int i = 0; i < 4; i++) {
        v[i] = pass->h[i];
        v[4 + i] = pass->h[4 + i];
        v[8 + i] = _mm256_set1_epi32((int)BLAKE3_IV[i]);
    }
    v[12] = pass->low;
    v[13] = pass->high;
    v[14] = _mm256_set1_epi32(BLAKE3_BLOCK_LENGTH);
    v[15] = _mm256_set1_epi32((int)flags);
}

ALWAYS_INLINE void finish_block8(const __m256i v[16], struct pass8 *pass)
{
#pragma GCC unroll 8
    for (int i = 0; i < 8; i++) {
        pass->h[i] = _mm256_xor_si256(v[i], v[i + 8]);
    }
}

/*
 * Runs after each step of the rounds. The state fills all 16 registers of AVX2, and a rotation of row b needs one more.
 * GCC would spill many words. So one word of row a waits in memory from its addition until b is rotated.
 */
ALWAYS_INLINE void free_register(__m256i v[16], __m256i *waiting, int step)
{
#if defined(__clang__) || defined(__AVX512F__)
    (void)v, (void)waiting, (void)step;
#else
    __m256i *word = v + step / 4 % 4; /* the steps change the rows a, d, c and b in turn */
    if (step % 4 == 0) {
        __asm__ volatile("vmovdqa %1, %0" : "=m"(*waiting) : "x"(*word));
    } else if (step % 4 == 3) {
        __asm__ volatile("vmovdqa %1, %0" : "=x"(*word) : "m"(*waiting));
    }
#endif
}

enum { HALF_ROUND_STEPS = 8, COMPRESSION_STEPS = HALF_ROUND_STEPS * BLAKE3_HALF_ROUNDS };

/* Compresses the block in pass. The caller defines the statement BESIDE(step), which gets each step as a constant. */
#define STEP8(SHAPE, STEP, r)                                                                                          \
    SHAPE(STEP, y, v, pass->m, r)                                                                                      \
    free_register(v, &waiting, step);                                                                                  \
    BESIDE(step);                                                                                                      \
    step++;
#define COMPRESS8(flags)                                                                                               \
    __m256i v[16], waiting;                                                                                            \
    int step = 0;                                                                                                      \
    start_block8(v, pass, flags);                                                                                      \
    BLAKE3_ROUNDS(STEP8, pass)                                                                                         \
    finish_block8(v, pass)

static void compress8(struct pass8 *pass, uint32_t flags)
{
#define BESIDE(step)
    COMPRESS8(flags);
#undef BESIDE
}

static inline void finish_pass8(struct pass8 *pass, const struct lanes *lanes, size_t lane_count)
{
    transpose8(pass->h);
    for (size_t lane = 0; lane < lane_count; lane++) {
        _mm256_storeu_si256((__m256i *)lanes->value[lane], pass->h[lane]);
    }
}

static void hash_lanes8(struct lanes *lanes, size_t lane_count, size_t block_count, const uint8_t *key,
                        uint32_t flags)
{
    struct pass8 pass;
    start_pass8(&pass, lanes, lane_count, key);
    for (size_t block = 0; block < block_count; block++) {
        load_block8(&pass, lanes, BLAKE3_BLOCK_LENGTH * block);
        compress8(&pass, flags_of_block(flags, block, block_count));
    }
    finish_pass8(&pass, lanes, lane_count);
}
