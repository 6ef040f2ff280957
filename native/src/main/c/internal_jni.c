/* The JNI functions of the package internal. */
#define _GNU_SOURCE
#include <errno.h>
#include <fcntl.h>
#include <jni.h>
#include <netinet/in.h>
#include <string.h>
#include <sys/socket.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "futex.h"
#include "xor.h"

#define ENTRY(name) Java_io_venation_nativehash_internal_##name
#define UNUSED (void)environment, (void)type

JNIEXPORT jboolean JNICALL ENTRY(Futex_awaitWords)(JNIEnv *environment, jclass type, jlong words, jint count, jlong timeout_ns)
{
    UNUSED;
    return futex_await((struct futex_word *)(uintptr_t)words, count, timeout_ns);
}

JNIEXPORT jboolean JNICALL ENTRY(Futex_awaitWord)(JNIEnv *environment, jclass type, jlong address, jint expected, jlong timeout_ns)
{
    UNUSED;
    return futex_await(&(struct futex_word){.expected = (uint32_t)expected, .address = (uint64_t)address}, 1, timeout_ns);
}

JNIEXPORT jboolean JNICALL ENTRY(Futex_awaitPair)(
    JNIEnv *environment, jclass type, jlong address, jint expected, jlong other_address, jint other_expected, jlong timeout_ns)
{
    UNUSED;
    struct futex_word words[] = {
        {.expected = (uint32_t)expected, .address = (uint64_t)address},
        {.expected = (uint32_t)other_expected, .address = (uint64_t)other_address},
    };
    return futex_await(words, 2, timeout_ns);
}

JNIEXPORT void JNICALL ENTRY(Futex_wakeWord)(JNIEnv *environment, jclass type, jlong address)
{
    UNUSED;
    futex_wake((uint64_t)address);
}

JNIEXPORT jboolean JNICALL ENTRY(Descriptors_identify)(JNIEnv *environment, jclass type, jlong path, jlong target)
{
    UNUSED;
    /* From linux/stat.h, which not each C library has: STATX_INO | STATX_SIZE, and the words of struct statx. */
    enum { INODE_AND_SIZE = 0x300, INODE_WORD = 4, WORD_COUNT = 32 };
    union {
        uint32_t mask;
        uint64_t words[WORD_COUNT];
    } status;
    if (syscall(SYS_statx, AT_FDCWD, (uintptr_t)path, 0, INODE_AND_SIZE, &status) != 0 || (status.mask & INODE_AND_SIZE) != INODE_AND_SIZE) {
        return JNI_FALSE;
    }
    memcpy((void *)(uintptr_t)target, &status.words[INODE_WORD], 2 * sizeof(uint64_t));
    return JNI_TRUE;
}

JNIEXPORT void JNICALL ENTRY(Xor_into)(JNIEnv *environment, jclass type, jlong target, jlong source, jint length)
{
    UNUSED;
    xor_into((uint8_t *)(uintptr_t)target, (const uint8_t *)(uintptr_t)source, length);
}

_Static_assert(F_RDLCK == 0 && F_WRLCK == 1 && F_UNLCK == 2, "the kinds that the callers of Descriptors pass");

JNIEXPORT jint JNICALL ENTRY(Descriptors_lock)(JNIEnv *environment, jclass type, jint descriptor, jint kind, jboolean waits,
                                               jlong offset, jlong length)
{
    UNUSED;
    struct flock range = {.l_type = (short)kind, .l_whence = SEEK_SET, .l_start = offset, .l_len = length};
    fcntl(descriptor, F_SETFD, FD_CLOEXEC); /* a child process would keep the lock after the end of this one */
    while (fcntl(descriptor, waits ? F_OFD_SETLKW : F_OFD_SETLK, &range) != 0) {
        if (errno != EINTR) {
            return errno == EAGAIN ? 0 : -1;
        }
    }
    return 1;
}

_Static_assert(sizeof(struct mmsghdr) == 64 && sizeof(struct cmsghdr) == 16, "the layouts that the callers of Sockets write");

JNIEXPORT jint JNICALL ENTRY(Sockets_receive)(JNIEnv *environment, jclass type, jint descriptor, jlong headers, jint count)
{
    UNUSED;
    return recvmmsg(descriptor, (struct mmsghdr *)(uintptr_t)headers, (unsigned)count, MSG_DONTWAIT, NULL);
}

JNIEXPORT jint JNICALL ENTRY(Sockets_send)(JNIEnv *environment, jclass type, jint descriptor, jboolean is_ipv6, jlong data, jint length,
                                           jlong to_first, jlong to_second, jint port, jlong from_first, jlong from_second)
{
    UNUSED;
    const jlong to[] = {to_first, to_second}, from[] = {from_first, from_second};
    struct sockaddr_in name4 = {.sin_family = AF_INET, .sin_port = htons((uint16_t)port)};
    struct sockaddr_in6 name6 = {.sin6_family = AF_INET6, .sin6_port = htons((uint16_t)port)};
    struct in_pktinfo info4 = {0};
    struct in6_pktinfo info6 = {0};
    memcpy(&name6.sin6_addr, to, sizeof to);
    memcpy(&info6.ipi6_addr, from, sizeof from);
    memcpy(&name4.sin_addr, &name6.sin6_addr.s6_addr[12], sizeof name4.sin_addr);
    memcpy(&info4.ipi_spec_dst, &info6.ipi6_addr.s6_addr[12], sizeof info4.ipi_spec_dst);

    _Alignas(struct cmsghdr) unsigned char control[CMSG_SPACE(sizeof info6)] = {0};
    const size_t info_length = is_ipv6 ? sizeof info6 : sizeof info4;
    const struct cmsghdr header = {.cmsg_len = CMSG_LEN(info_length),
                                   .cmsg_level = is_ipv6 ? IPPROTO_IPV6 : IPPROTO_IP,
                                   .cmsg_type = is_ipv6 ? IPV6_PKTINFO : IP_PKTINFO};
    memcpy(control, &header, sizeof header);
    memcpy(control + sizeof header, is_ipv6 ? (void *)&info6 : (void *)&info4, info_length);
    struct iovec bytes = {.iov_base = (void *)(uintptr_t)data, .iov_len = (size_t)length};
    const struct msghdr message = {.msg_name = is_ipv6 ? (void *)&name6 : (void *)&name4,
                                   .msg_namelen = is_ipv6 ? sizeof name6 : sizeof name4,
                                   .msg_iov = &bytes,
                                   .msg_iovlen = 1,
                                   .msg_control = control,
                                   .msg_controllen = CMSG_SPACE(info_length)};
    const ssize_t result = sendmsg(descriptor, &message, MSG_DONTWAIT);
    return result >= 0 ? (jint)result : errno == EAGAIN ? 0 : -errno;
}
