/* Lets a thread sleep until a thread of any process changes a word in shared memory: futex(2). */
#ifndef VENATION_FUTEX_H
#define VENATION_FUTEX_H

#include <stdbool.h>
#include <stdint.h>

/* The limit of Linux. */
enum { FUTEX_WORD_LIMIT = 128 };

/* Has the layout of struct futex_waitv. */
struct futex_word {
    uint64_t expected;
    uint64_t address;
    uint32_t flags;
    uint32_t reserved;
};

/*
 * Sleeps until a word is woken or the time is over, unless a word differs from its expected value. The caller sets only `expected`
 * and `address`. Returns false if the system cannot wait for these words, or an argument is out of range.
 */
bool futex_await(struct futex_word *words, int count, int64_t timeout_ns);

/* Wakes all threads that wait for a word. */
void futex_wake(uint64_t address);

#endif
