/* R96 histograms with AVX-512, GFNI, VBMI and VPOPCNTDQ: one instruction counts a plane (r96_planes.h). */
#include "r96_planes.h"
#include "transpose_avx512.h"

static void slice_by_gfni(int rule, const uint8_t *source, struct planes planes[BLOCKS])
{
    /* byte 8i + j of the result comes from byte i of quadword j */
    const __m512i gather = _mm512_set_epi64(
        0x3F372F271F170F07, 0x3E362E261E160E06, 0x3D352D251D150D05, 0x3C342C241C140C04, 0x3B332B231B130B03,
        0x3A322A221A120A02, 0x3931292119110901, 0x3830282018100800);
    const __m512i unit = _mm512_set1_epi64((long long)0x8040201008040201);
    for (int block = 0; block < BLOCKS; block++) {
        __m512i bits[8];
        for (int i = 0; i < 8; i++) {
            const __m512i bytes = load_bytes(rule, source + BLOCK_LENGTH * block + 64 * i);
            bits[i] = _mm512_permutexvar_epi8(gather, _mm512_gf2p8affine_epi64_epi8(unit, bytes, 0));
        }
        transpose8(bits);
        store_planes(rule, bits, &planes[block]);
    }
}

#define COUNT(set, plane) count[set] = _mm512_add_epi64(count[set], _mm512_popcnt_epi64(plane))

/*
 * Counts the bytes of a frame that are in one third. counts[s] is the number of bytes that have all member bits of s
 * set, and also bit 4 if with_bit4 is set. If ahead is not NULL, prefetches for writing the quarter of a frame at
 * ahead.
 */
static inline void count_sets(const struct planes planes[BLOCKS], int third, int with_bit4, const uint8_t *ahead,
                              uint32_t counts[16])
{
    __m512i count[16];
    for (int i = 0; i < 16; i++) {
        count[i] = _mm512_setzero_si512();
    }
    for (int block = 0; block < BLOCKS; block++) {
        if (ahead != NULL) {
            __builtin_prefetch(ahead + 128 * block, 1);
            __builtin_prefetch(ahead + 128 * block + 64, 1);
        }
        const __m512i *bit = planes[block].member;
        const __m512i all = planes[block].third[third];
        const __m512i x0 = with_bit4 ? _mm512_and_si512(all, bit[4]) : all;
        const __m512i x1 = _mm512_and_si512(x0, bit[0]);
        const __m512i x2 = _mm512_and_si512(x0, bit[1]);
        const __m512i x3 = _mm512_and_si512(x1, bit[1]);
        COUNT(0, x0);
        COUNT(1, x1);
        COUNT(2, x2);
        COUNT(3, x3);
        COUNT(4, _mm512_and_si512(x0, bit[2]));
        COUNT(5, _mm512_and_si512(x1, bit[2]));
        COUNT(6, _mm512_and_si512(x2, bit[2]));
        COUNT(7, _mm512_and_si512(x3, bit[2]));
        COUNT(8, _mm512_and_si512(x0, bit[3]));
        COUNT(9, _mm512_and_si512(x1, bit[3]));
        COUNT(10, _mm512_and_si512(x2, bit[3]));
        COUNT(11, _mm512_and_si512(x3, bit[3]));
        COUNT(12, _mm512_ternarylogic_epi64(x0, bit[2], bit[3], 0x80));
        COUNT(13, _mm512_ternarylogic_epi64(x1, bit[2], bit[3], 0x80));
        COUNT(14, _mm512_ternarylogic_epi64(x2, bit[2], bit[3], 0x80));
        COUNT(15, _mm512_ternarylogic_epi64(x3, bit[2], bit[3], 0x80));
    }
    _mm256_storeu_si256((__m256i *)counts, _mm512_cvtepi64_epi32(sum8(count)));
    _mm256_storeu_si256((__m256i *)(counts + 8), _mm512_cvtepi64_epi32(sum8(count + 8)));
}

static inline void histogram(int rule, const struct planes planes[BLOCKS], const uint8_t *ahead, uint8_t *classes)
{
    uint32_t counts[THIRDS][MEMBERS];
    for (int third = 0; third < THIRDS; third++) {
        const uint8_t *half = third < 2 && ahead != NULL ? ahead + FRAME_LENGTH / 2 * third : NULL;
        count_sets(planes, third, 0, half, counts[third]);
        count_sets(planes, third, 1, half != NULL ? half + FRAME_LENGTH / 4 : NULL, counts[third] + 16);
        count_members(counts[third]);
    }
    store_classes(rule, counts, classes);
}

void r96_histograms_avx512_gfni(int rule, const uint8_t *source, ptrdiff_t stride, size_t count, uint8_t *histograms,
                                ptrdiff_t ahead)
{
    struct planes planes[BLOCKS];
    for (size_t i = 0; i < count; i++) {
        const uint8_t *frame = source + stride * (ptrdiff_t)i;
        slice_by_gfni(rule, frame, planes);
        histogram(rule, planes, ahead != 0 ? frame + ahead : NULL, histograms + R96_HISTOGRAM_LENGTH * i);
    }
}
