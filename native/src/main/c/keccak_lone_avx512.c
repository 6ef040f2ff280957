/* SHA3-256 of a single message with AVX-512. */
#include "keccak_planes.h"

#define LANES 1
#define STATE_LENGTH KECCAK_STATE_LENGTH
#define ISA(name) name##_lone_avx512

static void absorb(T state[5], const uint8_t *const *source, size_t offset)
{
    T planes[5] = {state[0], state[1], state[2], state[3], state[4]};
    xor_block(planes, source[0] + offset);
    for (int round = 0; round < 24; round++) {
        keccak_round(planes, round, round % 2);
    }
    for (int y = 0; y < 5; y++) {
        state[y] = planes[y];
    }
}

static void squeeze(const T state[5], uint8_t *digests, ptrdiff_t digest_stride, size_t lane_count)
{
    (void)digest_stride;
    (void)lane_count;
    _mm256_storeu_si256((__m256i *)digests, _mm512_castsi512_si256(state[0]));
}

#include "keccak_messages.h"
