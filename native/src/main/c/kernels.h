/*
 * The interface of the C kernels: one table of functions per instruction set. dispatch.c chooses the table.
 *
 * Addresses need no alignment and strides may have any value. The kernels read and write only the named bytes and keep
 * no pointers. Outputs must not overlap inputs, except that parents may overwrite their children.
 */
#ifndef VENATION_KERNELS_H
#define VENATION_KERNELS_H

#include <stddef.h>
#include <stdint.h>

#if __BYTE_ORDER__ != __ORDER_LITTLE_ENDIAN__
#error "the kernels are written for little-endian machines"
#endif

/* For functions whose constant arguments must remove branches and unroll loops. */
#define ALWAYS_INLINE static inline __attribute__((always_inline))

enum {
    DIGEST_LENGTH = 32,
    FRAME_LENGTH = 12288,
    /*
     * Frames that identify() hashes together. Their 192 KiB stay in the second-level cache, so the second algorithm does
     * not read them from memory. 16 frames also fill every lane.
     */
    GROUP_FRAMES = 16,

    BLAKE3_BLOCK_LENGTH = 64,
    BLAKE3_CHUNK_LENGTH = 1024,
    BLAKE3_CHUNK_BLOCKS = BLAKE3_CHUNK_LENGTH / BLAKE3_BLOCK_LENGTH,
    BLAKE3_FRAME_CHUNKS = FRAME_LENGTH / BLAKE3_CHUNK_LENGTH,
    BLAKE3_FRAME_NODES = 12 + 6 + 3,

    R96_RULES = 3,
    R96_CLASSES = 96,
    R96_HISTOGRAM_LENGTH = 4 * R96_CLASSES,

    SHA3_256_RATE = 136
};

/* Domain flags (BLAKE3 paper, table 3). */
enum {
    BLAKE3_CHUNK_START = 1,
    BLAKE3_CHUNK_END = 2,
    BLAKE3_PARENT = 4,
    BLAKE3_ROOT = 8,
    BLAKE3_KEYED_HASH = 16,
    BLAKE3_DERIVE_KEY_CONTEXT = 32,
    BLAKE3_DERIVE_KEY_MATERIAL = 64
};

enum { R96_MOD96, R96_MIX17, R96_ALGEBRAIC };

/* Must equal NativeHash.ISA_*. */
enum { ISA_PORTABLE, ISA_AVX2, ISA_AVX512, ISA_NEON, ISA_COUNT };

/* Must equal NativeHash.OK and NativeHash.BAD_ARGUMENT. */
enum { OK = 0, BAD_ARGUMENT = -1 };

/* Initialisation vector: the key words of the plain hash, 8 little-endian words. */
extern const uint32_t BLAKE3_IV[8];

/* The nodes of the zero frame (blake3_padded.h). They are computed when the library is loaded. */
extern uint8_t blake3_zero_tree[BLAKE3_FRAME_NODES * DIGEST_LENGTH];

/* Computes the chaining values of consecutive full chunks of one message. counter is the index of the first chunk. */
typedef void blake3_chunks_kernel(const uint8_t *source, size_t chunk_count, uint64_t counter, const uint8_t *key,
                                  uint32_t flags, uint8_t *values);

/* Computes the parents of consecutive pairs of chaining values. The caller sets PARENT in flags. */
typedef void blake3_parents_kernel(const uint8_t *children, size_t parent_count, const uint8_t *key, uint32_t flags,
                                   uint8_t *values);

/* Computes one compression with its full 64-byte output. */
typedef void blake3_compress_kernel(const uint8_t *chaining_value, const uint8_t *block, uint32_t block_length,
                                    uint64_t counter, uint32_t flags, uint8_t *output);

/* Computes the BLAKE3-256 digests of adjacent messages. lengths has a u32 for each, at most BLAKE3_CHUNK_LENGTH. */
typedef void blake3_short_kernel(const uint8_t *source, const uint8_t *lengths, size_t count, uint8_t *digests);

/* Computes the BLAKE3-256 digests of frames. flags is 0 or KEYED_HASH. */
typedef void blake3_frames_kernel(const uint8_t *source, ptrdiff_t stride, size_t count, const uint8_t *key,
                                  uint32_t flags, uint8_t *digests, ptrdiff_t digest_stride);

/* Computes the BLAKE3-256 digests of up to GROUP_FRAMES frames. Frame i must be zero after lengths[i] bytes. */
typedef void blake3_padded_kernel(const uint8_t *source, ptrdiff_t stride, size_t count, const uint32_t *lengths,
                                  uint8_t *digests, ptrdiff_t digest_stride);

/* Computes the SHA3-256 digests of messages that have the same length. */
typedef void sha3_messages_kernel(const uint8_t *source, ptrdiff_t stride, size_t length, size_t count,
                                  uint8_t *digests, ptrdiff_t digest_stride);

/*
 * Computes the R96 histograms of frames, 96 u32 each. If ahead is not 0, the vector kernels also prefetch for writing
 * the frame at distance ahead from each frame. Sealing uses this to load the next batch into the cache.
 */
typedef void r96_histograms_kernel(int rule, const uint8_t *source, ptrdiff_t stride, size_t count,
                                   uint8_t *histograms, ptrdiff_t ahead);

/* Computes the R96 histogram of a frame that is zero after length bytes. All instruction sets share this function. */
void r96_histogram_padded(int rule, const uint8_t *frame, size_t length, uint8_t *histogram);

/* Computes the BLAKE3 digest and the R96 digest of a frame that is zero after length ≤ BLAKE3_CHUNK_LENGTH bytes. */
typedef void identify_short_kernel(int rule, const uint8_t *frame, size_t length, uint8_t *digest, uint8_t *r96_digest);

/* Computes both digests of up to GROUP_FRAMES frames. Frame i must be zero after lengths[i] bytes. */
typedef void identify_group_kernel(int rule, const uint8_t *source, ptrdiff_t stride, size_t count,
                                   const uint32_t *lengths, uint8_t *digests, ptrdiff_t digest_stride,
                                   uint8_t *r96_digests, ptrdiff_t r96_digest_stride, ptrdiff_t ahead);

/* Returns whether all bytes are zero. */
typedef int is_zero_kernel(const uint8_t *bytes, size_t length);

struct kernels {
    blake3_chunks_kernel *blake3_chunks;
    blake3_parents_kernel *blake3_parents;
    blake3_compress_kernel *blake3_compress;
    blake3_short_kernel *blake3_short;
    blake3_frames_kernel *blake3_frames;
    blake3_padded_kernel *blake3_padded;
    sha3_messages_kernel *sha3_messages;
    r96_histograms_kernel *r96_histograms;
    size_t r96_padded_limit; /* up to this length, r96_histogram_padded() is faster than r96_histograms() */
    is_zero_kernel *is_zero;
    /* These interleave the algorithms. If one is NULL, identify_padded() runs the kernels above one after the other */
    identify_short_kernel *identify_short;
    identify_group_kernel *identify_group;
};

blake3_chunks_kernel blake3_chunks_portable, blake3_chunks_avx2, blake3_chunks_avx512, blake3_chunks_neon;
blake3_parents_kernel blake3_parents_portable, blake3_parents_avx2, blake3_parents_avx512, blake3_parents_neon;
blake3_compress_kernel blake3_compress_portable, blake3_compress_avx2, blake3_compress_avx512;
blake3_short_kernel blake3_short_portable, blake3_short_avx2, blake3_short_avx512, blake3_short_neon;
blake3_frames_kernel blake3_frames_portable, blake3_frames_avx2, blake3_frames_avx512, blake3_frames_neon;
blake3_padded_kernel blake3_padded_portable, blake3_padded_avx2, blake3_padded_avx512, blake3_padded_neon;
sha3_messages_kernel sha3_messages_portable, sha3_messages_bmi, sha3_messages_avx2, sha3_messages_avx512,
    sha3_messages_lone_avx512, sha3_messages_neon, sha3_messages_neon_sha3;
r96_histograms_kernel r96_histograms_portable, r96_histograms_avx2, r96_histograms_avx512,
    r96_histograms_avx512_gfni, r96_histograms_neon;
is_zero_kernel is_zero_portable, is_zero_avx2, is_zero_avx512;
identify_short_kernel identify_short_avx2, identify_short_avx512;
identify_group_kernel identify_group_avx2;

/* Maps each byte value to its class, for each rule. */
extern const uint8_t R96_CLASS[R96_RULES][256];

/* Returns a bit mask. Bit i is set if the CPU, the operating system and this library support instruction set i. */
unsigned supported_isas(void);

/* Returns the kernels of an instruction set, or NULL if it is not supported. */
const struct kernels *kernels_of(int isa);

/* Returns the instruction set in use. Until the first call of select_isa(), this is the best supported one. */
int selected_isa(void);

/* Selects an instruction set. Returns BAD_ARGUMENT if it is not supported. */
int select_isa(int isa);

/* Returns the kernels in use. */
const struct kernels *kernels(void);

#endif
