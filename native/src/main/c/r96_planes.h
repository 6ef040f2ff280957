/*
 * R96 histograms with AVX-512, bit-sliced. 512 bytes become 8 bit planes of 512 bits. An AND of planes selects the
 * bytes of a class, and a population count counts them. The time does not depend on the data.
 *
 * The 96 classes are 3 thirds with 32 members each. Under each rule, some bits of a byte choose the third and five
 * others choose the member. A block therefore has five member planes and three planes that mark the thirds:
 *   mod96      third = bits 7..5 mod 3, member = bits 4..0
 *   mix17      like mod96, after subtracting 79 from bytes ≥ 96 and 158 from bytes ≥ 192
 *   algebraic  third = bits 5..4 mod 3, member = bits 7, 6, 3, 2, 1; class = 24 · bits 7..6 + 8 · third + bits 3..1
 * The kernel counts, for each set of member planes, the bytes that have all these bits set. Once per frame,
 * subtractions turn these counts into the counts of the members, which have exactly these bits set.
 */
#include <immintrin.h>
#include <string.h>

#include "kernels.h"

enum { BLOCK_LENGTH = 512, BLOCKS = FRAME_LENGTH / BLOCK_LENGTH, THIRDS = 3, MEMBERS = 32 };

struct planes {
    __m512i member[5];
    __m512i third[THIRDS];
};

static inline __m512i load_bytes(int rule, const uint8_t *source)
{
    __m512i bytes = _mm512_loadu_si512(source);
    if (rule == R96_MIX17) {
        const __mmask64 from96 = _mm512_cmpge_epu8_mask(bytes, _mm512_set1_epi8(96));
        const __mmask64 from192 = _mm512_cmpge_epu8_mask(bytes, _mm512_set1_epi8((char)192));
        bytes = _mm512_mask_sub_epi8(bytes, from96, bytes, _mm512_set1_epi8(79));
        bytes = _mm512_mask_sub_epi8(bytes, from192, bytes, _mm512_set1_epi8(79));
    }
    return bytes;
}

/* Computes the member and third planes of a block. bits[i] contains bit i of each byte. */
static inline void store_planes(int rule, const __m512i bits[8], struct planes *planes)
{
    if (rule == R96_ALGEBRAIC) {
        planes->member[0] = bits[1];
        planes->member[1] = bits[2];
        planes->member[2] = bits[3];
        planes->member[3] = bits[6];
        planes->member[4] = bits[7];
        planes->third[0] = _mm512_ternarylogic_epi64(bits[5], bits[5], bits[4], 0x81);
        planes->third[1] = _mm512_ternarylogic_epi64(bits[5], bits[5], bits[4], 0x02);
        planes->third[2] = _mm512_ternarylogic_epi64(bits[5], bits[5], bits[4], 0x40);
    } else {
        for (int i = 0; i < 5; i++) {
            planes->member[i] = bits[i];
        }
        planes->third[0] = _mm512_ternarylogic_epi64(bits[7], bits[6], bits[5], 0x49);
        planes->third[1] = _mm512_ternarylogic_epi64(bits[7], bits[6], bits[5], 0x92);
        planes->third[2] = _mm512_ternarylogic_epi64(bits[7], bits[6], bits[5], 0x24);
    }
}

/* Returns a vector whose element i is the sum of the elements of x[i]. */
static inline __m512i sum8(const __m512i x[8])
{
    __m512i y[4], z[2];
    for (int i = 0; i < 4; i++) {
        y[i] = _mm512_add_epi64(_mm512_unpacklo_epi64(x[2 * i], x[2 * i + 1]),
                                _mm512_unpackhi_epi64(x[2 * i], x[2 * i + 1]));
    }
    for (int i = 0; i < 2; i++) {
        z[i] = _mm512_add_epi64(_mm512_shuffle_i64x2(y[2 * i], y[2 * i + 1], 0x88),
                                _mm512_shuffle_i64x2(y[2 * i], y[2 * i + 1], 0xDD));
    }
    return _mm512_add_epi64(_mm512_shuffle_i64x2(z[0], z[1], 0x88), _mm512_shuffle_i64x2(z[0], z[1], 0xDD));
}

/* Turns the counts of the sets of one third into the counts of its members. */
static inline void count_members(uint32_t counts[MEMBERS])
{
    const __m512i member = _mm512_setr_epi32(0, 1, 2, 3, 4, 5, 6, 7, 8, 9, 10, 11, 12, 13, 14, 15);
    __m512i halves[2] = {_mm512_loadu_si512(counts), _mm512_loadu_si512(counts + 16)};
    halves[0] = _mm512_sub_epi32(halves[0], halves[1]);
    for (int half = 0; half < 2; half++) {
        for (int bit = 1; bit < 16; bit *= 2) {
            const __mmask16 lacks = _mm512_testn_epi32_mask(member, _mm512_set1_epi32(bit));
            const __m512i with = _mm512_permutexvar_epi32(_mm512_or_si512(member, _mm512_set1_epi32(bit)), halves[half]);
            halves[half] = _mm512_mask_sub_epi32(halves[half], lacks, halves[half], with);
        }
        _mm512_storeu_si512(counts + 16 * half, halves[half]);
    }
}

static inline void store_classes(int rule, uint32_t counts[THIRDS][MEMBERS], uint8_t *classes)
{
    if (rule != R96_ALGEBRAIC) {
        memcpy(classes, counts, R96_HISTOGRAM_LENGTH);
        return;
    }
    for (int eight = 0; eight < R96_CLASSES / 8; eight++) {
        memcpy(classes + 32 * eight, counts[eight % 3] + 8 * (eight / 3), 32);
    }
}
