#include "identify.h"

/* Returns whether a frame has a chunk without payload. */
static int has_zero_chunk(const uint32_t *lengths, size_t count)
{
    for (size_t i = 0; i < count; i++) {
        if (lengths[i] <= FRAME_LENGTH - BLAKE3_CHUNK_LENGTH) {
            return 1;
        }
    }
    return 0;
}

void identify_padded(const struct kernels *kernels, int rule, int address_hash, const uint8_t *source,
                     ptrdiff_t stride, size_t count, const uint32_t *lengths, uint8_t *digests,
                     ptrdiff_t digest_stride, uint8_t *r96_digests, ptrdiff_t r96_digest_stride, ptrdiff_t ahead)
{
    uint8_t histograms[GROUP_FRAMES * R96_HISTOGRAM_LENGTH];
    for (size_t done = 0; done < count; done += GROUP_FRAMES) {
        const size_t frames = count - done < GROUP_FRAMES ? count - done : GROUP_FRAMES;
        const uint8_t *group = source + stride * (ptrdiff_t)done;
        uint8_t *group_digests = digests + digest_stride * (ptrdiff_t)done;
        const int is_padded = lengths != NULL && has_zero_chunk(lengths + done, frames);
        if (address_hash == ADDRESS_SHA3) {
            kernels->sha3_messages(group, stride, FRAME_LENGTH, frames, group_digests, digest_stride);
        } else if (is_padded) {
            kernels->blake3_padded(group, stride, frames, lengths + done, group_digests, digest_stride);
        } else {
            kernels->blake3_frames(group, stride, frames, (const uint8_t *)BLAKE3_IV, 0, group_digests,
                                   digest_stride);
        }
        for (size_t i = 0; i < frames; i++) {
            const uint8_t *frame = group + stride * (ptrdiff_t)i;
            uint8_t *histogram = histograms + R96_HISTOGRAM_LENGTH * i;
            if (is_padded && lengths[done + i] <= kernels->r96_padded_limit) {
                r96_histogram_padded(rule, frame, lengths[done + i], histogram);
            } else {
                kernels->r96_histograms(rule, frame, stride, 1, histogram, ahead);
            }
        }
        kernels->sha3_messages(histograms, R96_HISTOGRAM_LENGTH, R96_HISTOGRAM_LENGTH, frames,
                               r96_digests + r96_digest_stride * (ptrdiff_t)done, r96_digest_stride);
    }
}

void identify(const struct kernels *kernels, int rule, int address_hash, const uint8_t *source, ptrdiff_t stride,
              size_t count, uint8_t *digests, ptrdiff_t digest_stride, uint8_t *r96_digests,
              ptrdiff_t r96_digest_stride, ptrdiff_t ahead)
{
    identify_padded(kernels, rule, address_hash, source, stride, count, NULL, digests, digest_stride, r96_digests,
                    r96_digest_stride, ahead);
}
