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

/* Runs one algorithm after the other over up to GROUP_FRAMES frames. */
static void identify_in_turn(const struct kernels *kernels, int rule, int address_hash, const uint8_t *source,
                             ptrdiff_t stride, size_t count, const uint32_t *lengths, uint8_t *digests,
                             ptrdiff_t digest_stride, uint8_t *r96_digests, ptrdiff_t r96_digest_stride,
                             ptrdiff_t ahead)
{
    uint8_t histograms[GROUP_FRAMES * R96_HISTOGRAM_LENGTH];
    if (address_hash == ADDRESS_SHA3) {
        kernels->sha3_messages(source, stride, FRAME_LENGTH, count, digests, digest_stride);
    } else if (has_zero_chunk(lengths, count)) {
        kernels->blake3_padded(source, stride, count, lengths, digests, digest_stride);
    } else {
        kernels->blake3_frames(source, stride, count, (const uint8_t *)BLAKE3_IV, 0, digests, digest_stride);
    }
    for (size_t i = 0; i < count; i++) {
        const uint8_t *frame = source + stride * (ptrdiff_t)i;
        uint8_t *histogram = histograms + R96_HISTOGRAM_LENGTH * i;
        if (lengths[i] <= kernels->r96_padded_limit) {
            r96_histogram_padded(rule, frame, lengths[i], histogram);
        } else {
            kernels->r96_histograms(rule, frame, stride, 1, histogram, ahead);
        }
    }
    kernels->sha3_messages(histograms, R96_HISTOGRAM_LENGTH, R96_HISTOGRAM_LENGTH, count, r96_digests,
                           r96_digest_stride);
}

void identify_padded(const struct kernels *kernels, int rule, int address_hash, const uint8_t *source,
                     ptrdiff_t stride, size_t count, const uint32_t *lengths, uint8_t *digests,
                     ptrdiff_t digest_stride, uint8_t *r96_digests, ptrdiff_t r96_digest_stride, ptrdiff_t ahead)
{
    static const uint32_t WHOLE[GROUP_FRAMES] = {[0 ... GROUP_FRAMES - 1] = FRAME_LENGTH};
    const int is_blake3 = address_hash == ADDRESS_BLAKE3;
    for (size_t done = 0; done < count; done += GROUP_FRAMES) {
        const size_t frames = count - done < GROUP_FRAMES ? count - done : GROUP_FRAMES;
        const uint8_t *frame = source + stride * (ptrdiff_t)done;
        const uint32_t *length = lengths == NULL ? WHOLE : lengths + done;
        uint8_t *digest = digests + digest_stride * (ptrdiff_t)done;
        uint8_t *r96_digest = r96_digests + r96_digest_stride * (ptrdiff_t)done;
        if (is_blake3 && kernels->identify_short != NULL && frames == 1 && *length <= BLAKE3_CHUNK_LENGTH) {
            kernels->identify_short(rule, frame, *length, digest, r96_digest);
        } else if (is_blake3 && kernels->identify_group != NULL) {
            kernels->identify_group(rule, frame, stride, frames, length, digest, digest_stride, r96_digest,
                                    r96_digest_stride, ahead);
        } else {
            identify_in_turn(kernels, rule, address_hash, frame, stride, frames, length, digest, digest_stride,
                             r96_digest, r96_digest_stride, ahead);
        }
    }
}

void identify(const struct kernels *kernels, int rule, int address_hash, const uint8_t *source, ptrdiff_t stride,
              size_t count, uint8_t *digests, ptrdiff_t digest_stride, uint8_t *r96_digests,
              ptrdiff_t r96_digest_stride, ptrdiff_t ahead)
{
    identify_padded(kernels, rule, address_hash, source, stride, count, NULL, digests, digest_stride, r96_digests,
                    r96_digest_stride, ahead);
}
