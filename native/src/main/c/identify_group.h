/*
 * Both digests of a group of frames with AVX2.
 *
 * BLAKE3 keeps the vector ports busy and leaves the scalar ones idle. So each compression of 8 blocks also counts the
 * pairs of 512 bytes. If the group is a single frame, the compressions that are left run Keccak rounds of its R96
 * digest. The including file includes blake3_lanes256.h, blake3_tree.h and keccak_words.h before.
 */
#include "r96_pairs.h"
#include "r96_sponge.h"

enum { ROUNDS_BESIDE_LANES = 6 };

struct r96_work {
    struct pairs pairs;
    struct sponge sponge;
    uint8_t histograms[GROUP_FRAMES * R96_HISTOGRAM_LENGTH];
};

static __attribute__((noinline)) void compress8_and_pairs(struct pass8 *pass, uint32_t flags, struct pairs *pairs)
{
#define QUADS_BEFORE(step) (STEP_QUADS * (step) / COMPRESSION_STEPS)
#define BESIDE(step)                                                                                                   \
    if (QUADS_BEFORE(step) != QUADS_BEFORE(step + 1)) {                                                                \
        count_quad(pairs, QUADS_BEFORE(step));                                                                         \
    }
    COMPRESS8(flags);
#undef BESIDE
}

static __attribute__((noinline)) void compress8_and_rounds(struct pass8 *pass, uint32_t flags, struct r96_work *work)
{
    const int first_round = next_rounds(&work->sponge, work->histograms, ROUNDS_BESIDE_LANES);
#define BESIDE(step)                                                                                                   \
    if (step % HALF_ROUND_STEPS == HALF_ROUND_STEPS - 1) {                                                             \
        round_beside(&work->sponge, first_round, ROUNDS_BESIDE_LANES, step / HALF_ROUND_STEPS);                        \
    }
    COMPRESS8(flags);
#undef BESIDE
}

static void pass_and_r96(struct lanes *lanes, size_t lane_count, size_t block_count, uint32_t flags, void *r96_work)
{
    struct r96_work *work = r96_work;
    struct pass8 pass;
    if (lane_count == 1) {
        hash_lane(lanes, block_count, (const uint8_t *)BLAKE3_IV, flags);
        return;
    }
    start_pass8(&pass, lanes, lane_count, (const uint8_t *)BLAKE3_IV);
    for (size_t block = 0; block < block_count; block++) {
        const uint32_t block_flags = flags_of_block(flags, block, block_count);
        const int has_pairs = next_pairs(&work->pairs);
        load_block8(&pass, lanes, BLAKE3_BLOCK_LENGTH * block);
        if (has_pairs) {
            compress8_and_pairs(&pass, block_flags, &work->pairs);
        } else if (work->pairs.job.count == 1 && work->sponge.rounds_done < SPONGE_ROUNDS) {
            compress8_and_rounds(&pass, block_flags, work);
        } else {
            compress8(&pass, block_flags);
        }
    }
    finish_pass8(&pass, lanes, lane_count);
}

void ISA(identify_group)(int rule, const uint8_t *source, ptrdiff_t stride, size_t count, const uint32_t *lengths,
                         uint8_t *digests, ptrdiff_t digest_stride, uint8_t *r96_digests, ptrdiff_t r96_digest_stride,
                         ptrdiff_t ahead)
{
    struct r96_work work;
    start_sponge(&work.sponge, work.histograms); /* a second histogram overwrites the padding */
    start_pairs(&work.pairs, &(struct pair_job){rule, source, stride, count, lengths, work.histograms, ahead});
    hash_padded(source, stride, count, lengths, digests, digest_stride, pass_and_r96, &work);
    finish_pairs(&work.pairs);
    if (count > 1) {
        ISA(sha3_messages)(work.histograms, R96_HISTOGRAM_LENGTH, R96_HISTOGRAM_LENGTH, count, r96_digests,
                           r96_digest_stride);
        return;
    }
    while (work.sponge.rounds_done < SPONGE_ROUNDS) {
        const int round = next_rounds(&work.sponge, work.histograms, 2);
        keccak_round(work.sponge.state, round, 0);
        keccak_round(work.sponge.state, round + 1, 1);
    }
    memcpy(r96_digests, work.sponge.state, DIGEST_LENGTH);
}
