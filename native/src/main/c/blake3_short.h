/*
 * BLAKE3 of many messages with up to one chunk each, such as the leaves and nodes of a Merkle tree. The messages in the
 * lanes can have different lengths. All instruction sets share this file, which uses the compiler's generic vectors.
 * The including file defines ISA(name). With AVX2, it includes blake3_lanes256.h before.
 */
#include <string.h>

#include "blake3_schedule.h"

#if defined(BLAKE3_HAS_LANES256)

enum { SHORT_LANES = 8 };
typedef uint32_t short_words __attribute__((vector_size(32)));
#define SHORT_ROTATE(x, count) (short_words) y_rotate##count((__m256i)(x))

static inline void short_transpose(short_words x[SHORT_LANES])
{
    __m256i rows[SHORT_LANES];
    memcpy(rows, x, sizeof rows);
    transpose8(rows);
    memcpy(x, rows, sizeof rows);
}

#else

enum { SHORT_LANES = 4 };
typedef uint32_t short_words __attribute__((vector_size(16)));
#define SHORT_ROTATE(x, count) ((x) >> (count) | (x) << (32 - (count)))

static inline void short_transpose(short_words x[SHORT_LANES])
{
    const short_words a = x[0], b = x[1], c = x[2], d = x[3];
    for (int i = 0; i < SHORT_LANES; i++) {
        x[i] = (short_words){a[i], b[i], c[i], d[i]};
    }
}

#endif

static inline void short_quarter_round(short_words v[16], int a, int b, int c, int d, short_words x, short_words y)
{
    v[a] += v[b] + x;
    v[d] = SHORT_ROTATE(v[d] ^ v[a], 16);
    v[c] += v[d];
    v[b] = SHORT_ROTATE(v[b] ^ v[c], 12);
    v[a] += v[b] + y;
    v[d] = SHORT_ROTATE(v[d] ^ v[a], 8);
    v[c] += v[d];
    v[b] = SHORT_ROTATE(v[b] ^ v[c], 7);
}

/* Compresses one block in each lane, and replaces the chaining values in h. */
static void short_compress(short_words h[8], const short_words m[16], short_words lengths, short_words flags)
{
    const short_words zero = {0};
    short_words v[16] = {[14] = lengths, [15] = flags};
    for (int i = 0; i < 8; i++) {
        v[i] = h[i];
    }
    for (int i = 0; i < 4; i++) {
        v[8 + i] = zero + BLAKE3_IV[i];
    }
    for (int round = 0; round < 7; round++) {
        const uint8_t *s = BLAKE3_SCHEDULE[round];
        short_quarter_round(v, 0, 4, 8, 12, m[s[0]], m[s[1]]);
        short_quarter_round(v, 1, 5, 9, 13, m[s[2]], m[s[3]]);
        short_quarter_round(v, 2, 6, 10, 14, m[s[4]], m[s[5]]);
        short_quarter_round(v, 3, 7, 11, 15, m[s[6]], m[s[7]]);
        short_quarter_round(v, 0, 5, 10, 15, m[s[8]], m[s[9]]);
        short_quarter_round(v, 1, 6, 11, 12, m[s[10]], m[s[11]]);
        short_quarter_round(v, 2, 7, 8, 13, m[s[12]], m[s[13]]);
        short_quarter_round(v, 3, 4, 9, 14, m[s[14]], m[s[15]]);
    }
    for (int i = 0; i < 8; i++) {
        h[i] = v[i] ^ v[i + 8];
    }
}

/* Copies the next block of a message to a row of each square in m. Adds zeroes if the message ends before. */
static inline void short_load(short_words m[16], size_t lane, const uint8_t *source, uint32_t length)
{
    uint8_t padded[BLAKE3_BLOCK_LENGTH] = {0};
    if (length < BLAKE3_BLOCK_LENGTH) {
        source = memcpy(padded, source, length);
    }
    for (size_t square = 0; square < 16; square += SHORT_LANES) {
        memcpy(&m[square + lane], source + sizeof(uint32_t) * square, sizeof *m);
    }
}

/* Copies the chaining values of some lanes to their digests. Bit i of lanes selects lane i. */
static inline void short_store(const short_words h[8], uint32_t lanes, uint8_t *digests)
{
    for (size_t square = 0; square < 8; square += SHORT_LANES) {
        short_words rows[SHORT_LANES];
        memcpy(rows, h + square, sizeof rows);
        short_transpose(rows);
        for (size_t lane = 0; lane < SHORT_LANES; lane++) {
            if (lanes >> lane & 1) {
                memcpy(digests + DIGEST_LENGTH * lane + sizeof(uint32_t) * square, &rows[lane], sizeof *rows);
            }
        }
    }
}

/* Hashes up to SHORT_LANES messages. Returns the address behind the last one. */
static const uint8_t *short_pass(const uint8_t *source, const uint8_t *lengths, size_t count, uint8_t *digests)
{
    const short_words zero = {0};
    const uint8_t *next[SHORT_LANES];
    uint32_t left[SHORT_LANES] = {0};
    short_words h[8], m[16];
    memcpy(left, lengths, count * sizeof *left);
    for (size_t lane = 0; lane < SHORT_LANES; lane++) {
        next[lane] = source;
        source += left[lane];
    }
    for (int i = 0; i < 8; i++) {
        h[i] = zero + BLAKE3_IV[i];
    }
    for (uint32_t open = (1U << count) - 1, start = BLAKE3_CHUNK_START; open != 0; start = 0) {
        short_words block_lengths = zero, flags = zero;
        uint32_t ended = 0;
        for (size_t lane = 0; lane < SHORT_LANES; lane++) {
            const uint32_t length = left[lane] < BLAKE3_BLOCK_LENGTH ? left[lane] : BLAKE3_BLOCK_LENGTH;
            short_load(m, lane, next[lane], length);
            next[lane] += length;
            left[lane] -= length;
            block_lengths[lane] = length;
            flags[lane] = start | (left[lane] == 0 ? BLAKE3_CHUNK_END | BLAKE3_ROOT : 0);
            ended |= (uint32_t)(left[lane] == 0) << lane;
        }
        for (size_t square = 0; square < 16; square += SHORT_LANES) {
            short_transpose(m + square);
        }
        short_compress(h, m, block_lengths, flags);
        if ((open & ended) != 0) {
            short_store(h, open & ended, digests);
            open &= ~ended;
        }
    }
    return source;
}

void ISA(blake3_short)(const uint8_t *source, const uint8_t *lengths, size_t count, uint8_t *digests)
{
    for (size_t done = 0; done < count; done += SHORT_LANES) {
        source = short_pass(source, lengths + sizeof(uint32_t) * done,
                            count - done < SHORT_LANES ? count - done : SHORT_LANES, digests + DIGEST_LENGTH * done);
    }
}
