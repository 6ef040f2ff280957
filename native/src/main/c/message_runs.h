/* Applies a cipher to a run: adjacent messages of one length, whose nonces count upwards. */
#ifndef VENATION_MESSAGE_RUNS_H
#define VENATION_MESSAGE_RUNS_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

/* A message is a nonce, the encrypted contents and a tag. The last 8 bytes of the nonce are a little-endian counter. */
enum { NONCE_LENGTH = 12, COUNTER_OFFSET = 4, TAG_LENGTH = 16, MESSAGE_OVERHEAD = NONCE_LENGTH + TAG_LENGTH };
enum { DECRYPT = 0, ENCRYPT = 1 };

/* Encrypts and writes the tag, or decrypts and checks the tag. */
typedef bool cipher_function(void *context, const uint8_t *nonce, uint8_t *tag, const uint8_t *in, uint8_t *out, int length,
                             int direction);

struct message_run {
    uint8_t *messages;
    /* The plain contents of all messages, without gaps. */
    uint8_t *contents;
    /* Bytes of the contents of each message. */
    int length;
    int count;
};

/*
 * Returns the number of messages before the first that fails. Its output is zeros, and later outputs are unchanged.
 *
 * The first message has its nonce. ENCRYPT writes the other nonces. DECRYPT ends before a message with any other nonce, and leaves
 * its output unchanged.
 */
int apply_to_run(cipher_function *cipher, void *context, const struct message_run *run, int direction);

#endif
