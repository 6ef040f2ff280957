#include "message_runs.h"

#include <string.h>

enum { CACHE_LINE = 64, PREFETCH_LIMIT = 2048 };

static void increment(uint8_t *nonce)
{
    for (int i = COUNTER_OFFSET; i < NONCE_LENGTH && ++nonce[i] == 0; i++) {
    }
}

/* The contents to encrypt are in a term buffer, which is too long for the caches. */
static void prefetch(const uint8_t *contents, size_t length)
{
    for (size_t offset = 0; offset < length && offset < PREFETCH_LIMIT; offset += CACHE_LINE) {
        __builtin_prefetch(contents + offset, 0, 2);
    }
}

int apply_to_run(cipher_function *cipher, void *context, const struct message_run *run, int direction)
{
    if (run->length < 0 || run->count <= 0) {
        return 0;
    }
    const size_t length = (size_t)run->length;
    uint8_t nonce[NONCE_LENGTH];
    memcpy(nonce, run->messages, NONCE_LENGTH);
    for (int i = 0; i < run->count; i++, increment(nonce)) {
        uint8_t *message = run->messages + (size_t)i * (length + MESSAGE_OVERHEAD);
        uint8_t *encrypted = message + NONCE_LENGTH;
        uint8_t *plain = run->contents + (size_t)i * length;
        if (direction == ENCRYPT) {
            memcpy(message, nonce, NONCE_LENGTH);
            prefetch(plain + length, i + 1 < run->count ? length : 0);
        } else if (memcmp(message, nonce, NONCE_LENGTH) != 0) {
            return i;
        }
        uint8_t *out = direction == ENCRYPT ? encrypted : plain;
        if (!cipher(context, nonce, encrypted + length, direction == ENCRYPT ? plain : encrypted, out, run->length, direction)) {
            memset(out, 0, length); /* the libraries write the contents before they check the tag */
            return i;
        }
    }
    return run->count;
}
