/*
 * Keccak-f[1600] of a single state with AVX-512. The state is in five registers, one per plane. A plane y has the five
 * lanes x = 0 to 4. keccak_words.h has the same interface.
 *
 * - Theta and rho work on planes.
 * - Pi takes lane x of every new plane from the old plane x. After a permutation within each register, register x
 *   contains lane y at position y.
 * - Chi then combines whole registers.
 * - A transposition restores the planes. Unpack instructions and two-source permutations join four registers. Unpacking
 *   leaves some positions free, and the fifth register is blended into them. For this, the pi permutation repeats the
 *   lanes 1, 0 and 2 at the positions 5, 6 and 7.
 *
 * A round has 17 shuffles and 23 other operations, with a latency of 17 cycles on Intel's cores.
 */
#include <immintrin.h>

#include "keccak_constants.h"
#include "kernels.h"

typedef __m512i T;

enum { XOR3 = 0x96, CHI = 0xD2, PLANE = 0x1F, KECCAK_STATE_LENGTH = 5 };

static inline T perm(T x, T index)
{
    return _mm512_permutexvar_epi64(index, x);
}

static inline T xor3(T a, T b, T c)
{
    return _mm512_ternarylogic_epi64(a, b, c, XOR3);
}

static inline T chi(T a, T b, T c)
{
    return _mm512_ternarylogic_epi64(a, b, c, CHI);
}

ALWAYS_INLINE void xor_block(T *state, const uint8_t *block)
{
    for (int y = 0; y < 4; y++) {
        state[y] = _mm512_xor_si512(state[y], _mm512_maskz_loadu_epi64(y < 3 ? PLANE : 0x03, block + 40 * y));
    }
}

ALWAYS_INLINE void keccak_round(T *p, int round, int is_odd)
{
    (void)is_odd;
    const T left = _mm512_setr_epi64(4, 0, 1, 2, 3, 0, 0, 0);
    const T right = _mm512_setr_epi64(1, 2, 3, 4, 0, 0, 0, 0);
    const T rho[5] = {
        _mm512_setr_epi64(0, 1, 62, 28, 27, 0, 0, 0),   _mm512_setr_epi64(36, 44, 6, 55, 20, 0, 0, 0),
        _mm512_setr_epi64(3, 10, 43, 25, 39, 0, 0, 0),  _mm512_setr_epi64(41, 45, 15, 21, 8, 0, 0, 0),
        _mm512_setr_epi64(18, 2, 61, 56, 14, 0, 0, 0),
    };
    const T pi[5] = {
        _mm512_setr_epi64(0, 3, 1, 4, 2, 3, 0, 1), _mm512_setr_epi64(1, 4, 2, 0, 3, 4, 1, 2),
        _mm512_setr_epi64(2, 0, 3, 1, 4, 0, 2, 3), _mm512_setr_epi64(3, 1, 4, 2, 0, 1, 3, 4),
        _mm512_setr_epi64(4, 2, 0, 3, 1, 2, 4, 0),
    };
    const T plane0 = _mm512_setr_epi64(0, 1, 8, 9, 14, 0, 0, 0);
    const T plane1 = _mm512_setr_epi64(0, 1, 8, 9, 13, 0, 0, 0);
    const T plane2 = _mm512_setr_epi64(2, 3, 10, 11, 15, 0, 0, 0);
    const T plane3 = _mm512_setr_epi64(2, 3, 10, 11, 0, 0, 0, 0);
    const T plane4 = _mm512_setr_epi64(4, 5, 12, 13, 0, 0, 0, 0);
    const T lane3 = _mm512_set1_epi64(3);
    const T c = xor3(xor3(p[0], p[1], p[2]), p[3], p[4]);
    const T l = perm(c, left), r = _mm512_rol_epi64(perm(c, right), 1);
    const T a0 = perm(_mm512_rolv_epi64(xor3(p[0], l, r), rho[0]), pi[0]);
    const T a1 = perm(_mm512_rolv_epi64(xor3(p[1], l, r), rho[1]), pi[1]);
    const T a2 = perm(_mm512_rolv_epi64(xor3(p[2], l, r), rho[2]), pi[2]);
    const T a3 = perm(_mm512_rolv_epi64(xor3(p[3], l, r), rho[3]), pi[3]);
    const T a4 = perm(_mm512_rolv_epi64(xor3(p[4], l, r), rho[4]), pi[4]);
    const T e0 = chi(a0, a1, a2), e1 = chi(a1, a2, a3), e2 = chi(a2, a3, a4);
    const T e3 = chi(a3, a4, a0), e4 = chi(a4, a0, a1);
    T even01 = _mm512_unpacklo_epi64(e0, e1), e4_lane3 = perm(e4, lane3);
    const T odd01 = _mm512_unpackhi_epi64(e0, e1);
    const T even23 = _mm512_mask_blend_epi64(0xC0, _mm512_unpacklo_epi64(e2, e3), e4);
    const T odd23 = _mm512_mask_blend_epi64(0x20, _mm512_unpackhi_epi64(e2, e3), e4);
    even01 = _mm512_mask_xor_epi64(even01, 0x01, even01, _mm512_set1_epi64((long long)KECCAK_ROUND_CONSTANT[round]));
    /* without this, the compiler merges the blend below into the permutation, which then waits for both values */
    __asm__("" : "+v"(e4_lane3));
    p[0] = _mm512_permutex2var_epi64(even01, plane0, even23);
    p[1] = _mm512_permutex2var_epi64(odd01, plane1, odd23);
    p[2] = _mm512_permutex2var_epi64(even01, plane2, even23);
    p[3] = _mm512_mask_blend_epi64(0x10, _mm512_permutex2var_epi64(odd01, plane3, odd23), e4_lane3);
    p[4] = _mm512_mask_blend_epi64(0x10, _mm512_permutex2var_epi64(even01, plane4, even23), e4);
}
