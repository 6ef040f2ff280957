/*
 * BLAKE3 of frames that end in zeroes. A node over zero chunks depends only on its place in the tree. So the tree of
 * each frame starts as a copy of that of the zero frame, and only the nodes over the payload get a lane. All instruction
 * sets share this file. It needs the same definitions as blake3_tree.h, which includes it.
 *
 *   nodes 0..11   chunks
 *   nodes 12..17  parents of two chunks
 *   nodes 18..20  parents of four chunks. The parent of 18 and 19 replaces 19, so that it is next to 20
 */
enum { PAIRS_NODE = 12, FOURS_NODE = 18, TREE_LENGTH = BLAKE3_FRAME_NODES * DIGEST_LENGTH };

/* Runs a pass like hash_lanes(), without a key. It can do other work beside that. */
typedef void pass_function(struct lanes *lanes, size_t lane_count, size_t block_count, uint32_t flags, void *work);

static void plain_pass(struct lanes *lanes, size_t lane_count, size_t block_count, uint32_t flags, void *work)
{
    (void)work;
    hash_lanes(lanes, lane_count, block_count, (const uint8_t *)BLAKE3_IV, flags);
}

/* Computes the nodes of one level that cover payload. A node covers span bytes, and hashes block_count blocks. */
ALWAYS_INLINE void hash_payload_nodes(const uint8_t *source, ptrdiff_t stride, size_t count, const uint32_t *lengths,
                                      size_t span, size_t block_count, uint8_t *values, pass_function *pass, void *work)
{
    const uint32_t flags = block_count == 1 ? BLAKE3_PARENT : 0;
    struct lanes lanes;
    size_t lane_count = 0;
    for (size_t frame = 0; frame < count; frame++) {
        for (size_t node = 0; span * node < lengths[frame]; node++) {
            lanes.source[lane_count] = source + stride * (ptrdiff_t)frame + BLAKE3_BLOCK_LENGTH * block_count * node;
            lanes.counter[lane_count] = block_count == 1 ? 0 : node;
            lanes.value[lane_count] = values + TREE_LENGTH * frame + DIGEST_LENGTH * node;
            if (++lane_count == LANES) {
                pass(&lanes, lane_count, block_count, flags, work);
                lane_count = 0;
            }
        }
    }
    if (lane_count > 0) {
        pass(&lanes, lane_count, block_count, flags, work);
    }
}

/* Computes the digests from the three parents of four chunks in each tree. */
static void hash_roots(uint8_t *fours, size_t count, uint8_t *digests, ptrdiff_t digest_stride)
{
    const uint8_t *key = (const uint8_t *)BLAKE3_IV;
    hash_parents(fours, TREE_LENGTH, count, key, BLAKE3_PARENT, fours + DIGEST_LENGTH, TREE_LENGTH);
    hash_parents(fours + DIGEST_LENGTH, TREE_LENGTH, count, key, BLAKE3_PARENT | BLAKE3_ROOT, digests, digest_stride);
}

ALWAYS_INLINE void hash_padded(const uint8_t *source, ptrdiff_t stride, size_t count, const uint32_t *lengths,
                               uint8_t *digests, ptrdiff_t digest_stride, pass_function *pass, void *work)
{
    _Alignas(64) uint8_t trees[GROUP_FRAMES * TREE_LENGTH];
    uint8_t *pairs = trees + DIGEST_LENGTH * PAIRS_NODE, *fours = trees + DIGEST_LENGTH * FOURS_NODE;
    for (size_t frame = 0; frame < count; frame++) {
        memcpy(trees + TREE_LENGTH * frame, blake3_zero_tree, TREE_LENGTH);
    }
    hash_payload_nodes(source, stride, count, lengths, BLAKE3_CHUNK_LENGTH, BLAKE3_CHUNK_BLOCKS, trees, pass, work);
    hash_payload_nodes(trees, TREE_LENGTH, count, lengths, 2 * BLAKE3_CHUNK_LENGTH, 1, pairs, pass, work);
    hash_payload_nodes(pairs, TREE_LENGTH, count, lengths, 4 * BLAKE3_CHUNK_LENGTH, 1, fours, pass, work);
    hash_roots(fours, count, digests, digest_stride);
}

void ISA(blake3_padded)(const uint8_t *source, ptrdiff_t stride, size_t count, const uint32_t *lengths,
                        uint8_t *digests, ptrdiff_t digest_stride)
{
    hash_padded(source, stride, count, lengths, digests, digest_stride, plain_pass, NULL);
}
