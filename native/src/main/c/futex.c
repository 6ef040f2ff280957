#define _GNU_SOURCE
#include "futex.h"

#include <errno.h>
#include <limits.h>
#include <sys/syscall.h>
#include <time.h>
#include <unistd.h>

/* Headers older than Linux 5.16 lack futex_waitv. Its number is the same on all architectures. */
enum { SYSTEM_WAITV = 449, OPERATION_WAIT = 0, OPERATION_WAKE = 1, SIZE_32_BITS = 2, SECOND_NS = 1000000000 };

bool futex_await(struct futex_word *words, int count, int64_t timeout_ns)
{
    if (count < 1 || count > FUTEX_WORD_LIMIT || timeout_ns < 0) {
        return false;
    }
    struct timespec time = {.tv_sec = timeout_ns / SECOND_NS, .tv_nsec = timeout_ns % SECOND_NS};
    long result;
    if (count == 1) {
        result = syscall(SYS_futex, words->address, OPERATION_WAIT, (uint32_t)words->expected, &time, NULL, 0);
    } else {
        struct timespec now;
        clock_gettime(CLOCK_MONOTONIC, &now);
        time.tv_sec += now.tv_sec + (time.tv_nsec + now.tv_nsec) / SECOND_NS;
        time.tv_nsec = (time.tv_nsec + now.tv_nsec) % SECOND_NS;
        for (int i = 0; i < count; i++) {
            words[i].expected = (uint32_t)words[i].expected;
            words[i].flags = SIZE_32_BITS;
            words[i].reserved = 0;
        }
        result = syscall(SYSTEM_WAITV, words, count, 0, &time, CLOCK_MONOTONIC);
    }
    return result >= 0 || errno == EAGAIN || errno == ETIMEDOUT || errno == EINTR;
}

void futex_wake(uint64_t address)
{
    syscall(SYS_futex, address, OPERATION_WAKE, INT_MAX, NULL, NULL, 0);
}
