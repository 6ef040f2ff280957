/*
 * R96 histograms with Advanced SIMD (NEON). Computes the classes of 16 bytes at a time and counts pairs of classes
 * (r96_pairs.h).
 */
#include <arm_neon.h>

#define WIDTH 16
#define ISA(name) name##_neon

#include "r96_pair_steps.h"

static inline uint8x16_t classes_of(int rule, const uint8_t *source)
{
    const uint8x16_t high = vld1q_u8(HIGH_NIBBLE[rule]);
    const uint8x16_t low = vld1q_u8(LOW_NIBBLE[rule]);
    const uint8x16_t bytes = vld1q_u8(source);
    const uint8x16_t sum = vaddq_u8(vqtbl1q_u8(high, vshrq_n_u8(bytes, 4)),
                                    vqtbl1q_u8(low, vandq_u8(bytes, vdupq_n_u8(15))));
    return vminq_u8(sum, vsubq_u8(sum, vdupq_n_u8(96)));
}

static inline void pair_indices(int rule, const uint8_t *source, uint16_t index[WIDTH])
{
    const uint8x16_t column = classes_of(rule, source), other = classes_of(rule, source + WIDTH);
    const uint8x16_t row = vbslq_u8(vceqq_u8(column, other), vld1q_u8(SPARE_ROW), other);
    vst1q_u16(index, vmlal_u8(vmovl_u8(vget_low_u8(column)), vget_low_u8(row), vdup_n_u8(96)));
    vst1q_u16(index + 8, vmlal_high_u8(vmovl_high_u8(column), row, vdupq_n_u8(96)));
}
