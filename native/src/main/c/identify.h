/*
 * Computes the digest and the R96 digest of frames.
 *
 * For the meaning of ahead, see r96_histograms_kernel in kernels.h.
 */
#ifndef VENATION_IDENTIFY_H
#define VENATION_IDENTIFY_H

#include "kernels.h"

enum { ADDRESS_BLAKE3, ADDRESS_SHA3, ADDRESS_HASHES };

void identify(const struct kernels *kernels, int rule, int address_hash, const uint8_t *source, ptrdiff_t stride,
              size_t count, uint8_t *digests, ptrdiff_t digest_stride, uint8_t *r96_digests,
              ptrdiff_t r96_digest_stride, ptrdiff_t ahead);

/*
 * Gives the same results as identify(), but skips zeroes. Frame i must be zero after lengths[i] ≤ FRAME_LENGTH bytes.
 * If lengths is NULL, all bytes are hashed.
 */
void identify_padded(const struct kernels *kernels, int rule, int address_hash, const uint8_t *source,
                     ptrdiff_t stride, size_t count, const uint32_t *lengths, uint8_t *digests,
                     ptrdiff_t digest_stride, uint8_t *r96_digests, ptrdiff_t r96_digest_stride, ptrdiff_t ahead);

#endif
