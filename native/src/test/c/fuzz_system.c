/*
 * Fuzz test of the C code that is no kernel: runs of messages, parity, and futexes. A toy cipher stands for the system's library, so that the
 * sanitizers see each access. All buffers have their exact lengths.
 *
 * libFuzzer calls LLVMFuzzerTestOneInput (make fuzz_system). With -DREPLAY, main() runs seeded random inputs (make check).
 */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "futex.h"
#include "message_runs.h"
#include "xor.h"

#define REQUIRE(condition)                                              \
    do {                                                                \
        if (!(condition)) {                                             \
            fprintf(stderr, "fuzz_system: line %d fails\n", __LINE__); \
            abort();                                                    \
        }                                                               \
    } while (0)

enum { INPUT_LENGTH = 24, UNTOUCHED = 0xA5 };

/* Any change of one byte of nonce, contents or tag fails. */
static bool toy_cipher(void *context, const uint8_t *nonce, uint8_t *tag, const uint8_t *in, uint8_t *out, int length, int direction)
{
    (void)context;
    uint8_t sum[TAG_LENGTH] = {0};
    memcpy(sum, nonce, NONCE_LENGTH);
    for (int i = 0; i < length; i++) {
        out[i] = in[i] ^ nonce[i % NONCE_LENGTH];
        sum[i % TAG_LENGTH] ^= direction == ENCRYPT ? out[i] : in[i];
    }
    if (direction == ENCRYPT) {
        memcpy(tag, sum, TAG_LENGTH);
    }
    return memcmp(tag, sum, TAG_LENGTH) == 0;
}

static uint64_t counter_of(const uint8_t *message)
{
    uint64_t counter = 0;
    for (int i = NONCE_LENGTH - 1; i >= COUNTER_OFFSET; i--) {
        counter = counter << 8 | message[i];
    }
    return counter;
}

static uint8_t *allocate(size_t length)
{
    return memset(malloc(length + (length == 0)), UNTOUCHED, length);
}

/* The input has a nonce, the sizes, and the place and the bits of a damage. */
static void check_run(const uint8_t *input)
{
    const int length = (input[12] | input[13] << 8) % 2200;
    const int count = 1 + input[14] % 20;
    const size_t stride = (size_t)length + MESSAGE_OVERHEAD;
    const size_t total = (size_t)length * (size_t)count;
    uint8_t *plain = allocate(total);
    struct message_run run = {allocate(stride * (size_t)count), plain, length, count};
    for (size_t i = 0; i < total; i++) {
        plain[i] = (uint8_t)(i * 31 + input[15]);
    }
    memcpy(run.messages, input, NONCE_LENGTH);
    REQUIRE(apply_to_run(toy_cipher, NULL, &run, ENCRYPT) == count);
    for (int i = 0; i < count; i++) {
        const uint8_t *message = run.messages + (size_t)i * stride;
        REQUIRE(memcmp(message, input, COUNTER_OFFSET) == 0 && counter_of(message) == counter_of(input) + (uint64_t)i);
    }

    const size_t damaged = (size_t)(input[16] | input[17] << 8) % (stride * (size_t)count);
    run.messages[damaged] ^= input[18];
    run.contents = allocate(total);
    const int good_count = input[18] == 0 ? count : (int)(damaged / stride);
    REQUIRE(apply_to_run(toy_cipher, NULL, &run, DECRYPT) == good_count);
    const size_t good_length = (size_t)good_count * (size_t)length;
    const bool was_decrypted = good_count == 0 || damaged % stride >= NONCE_LENGTH;
    REQUIRE(memcmp(run.contents, plain, good_length) == 0);
    for (size_t i = good_length; i < total; i++) {
        REQUIRE(run.contents[i] == (was_decrypted && i < good_length + (size_t)length ? 0 : UNTOUCHED));
    }
    REQUIRE(apply_to_run(toy_cipher, NULL, &(struct message_run){NULL, NULL, -1 - length, count}, DECRYPT) == 0);
    REQUIRE(apply_to_run(toy_cipher, NULL, &(struct message_run){NULL, NULL, length, 1 - count}, ENCRYPT) == 0);
    free(plain);
    free(run.contents);
    free(run.messages);
}

static void check_xor(const uint8_t *input)
{
    const int length = (input[12] | input[13] << 8) % 2200;
    const int offset = input[14] % 64;
    uint8_t *target = allocate((size_t)(offset + length));
    uint8_t *source = allocate((size_t)length);
    for (int i = 0; i < length; i++) {
        source[i] = (uint8_t)(i * 31 + input[15]);
    }
    xor_into(target + offset, source, length);
    for (int i = 0; i < offset + length; i++) {
        REQUIRE(target[i] == (i < offset ? UNTOUCHED : UNTOUCHED ^ source[i - offset]));
    }
    free(target);
    free(source);
}

/* The last word differs from its expected value, so no call sleeps. A system can lack the call for several words. */
static void check_futex(const uint8_t *input)
{
    static uint32_t values[256];
    const int count = input[19] < 128 ? 1 : input[20] - 8;
    const int64_t timeout_ns = (int8_t)input[21] * (INT64_MAX / 128);
    struct futex_word *words = (struct futex_word *)allocate(sizeof *words * (size_t)(count > 0 ? count : 0));
    for (int i = 0; i < count; i++) {
        words[i].address = (uintptr_t)&values[i];
        words[i].expected = (uint64_t)input[22] << 32 | (i == count - 1);
    }
    const bool is_valid = count >= 1 && count <= FUTEX_WORD_LIMIT && timeout_ns >= 0;
    const bool has_waited = futex_await(words, count, timeout_ns);
    REQUIRE(has_waited == is_valid || (is_valid && count > 1));
    futex_wake((uintptr_t)&values[input[23]]);
    free(words);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t length);

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t length)
{
    uint8_t input[INPUT_LENGTH] = {0};
    memcpy(input, data, length < sizeof input ? length : sizeof input);
    check_run(input);
    check_xor(input);
    check_futex(input);
    return 0;
}

#if defined(REPLAY)
int main(void)
{
    enum { ROUNDS = 500 };
    uint64_t random = 66;
    for (int round = 0; round < ROUNDS; round++) {
        uint8_t input[INPUT_LENGTH];
        for (size_t i = 0; i < sizeof input; i++) {
            random = random * 6364136223846793005u + 1442695040888963407u;
            input[i] = (uint8_t)(random >> 56);
        }
        memset(input + COUNTER_OFFSET, 0xFF, (size_t)(round % 9)); /* the counter carries */
        input[18] *= round % 4 != 0;
        LLVMFuzzerTestOneInput(input, sizeof input);
    }
    printf("fuzz_system: %d inputs checked\n", ROUNDS);
    return 0;
}
#endif
