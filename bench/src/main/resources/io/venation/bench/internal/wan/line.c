/* Emulates a long line between two network namespaces, for every IP protocol. Needs root.
 *
 *   line run RATE DELAY QUEUE LOSS BURST LATE OUTAGE PERIOD SEED
 *   line hold
 *   line exec NAMESPACE COMMAND...
 *   line no-offloads
 *
 * `run` creates the namespaces, each with an interface `line`, and prints their paths. Then it forwards packets until its
 * standard input ends. The namespaces have no name, so the kernel removes them after
 * the last process in them has ended. `exec` runs a command in a namespace and ends it if the caller dies.
 * `hold` is like `run`, but creates no interfaces. `no-offloads` switches off all optional features of the interface `line`.
 *
 * Each direction has a transmitter with a rate and a finite queue, followed by a delay:
 *   RATE   bits per second
 *   DELAY  nanoseconds in one direction
 *   QUEUE  bytes; a packet that does not fit is dropped
 *   LOSS   share of the packets that are lost behind the queue, 0..1
 *   BURST  number of packets that are lost in a row
 *   LATE   share of the packets that arrive 2 ms later, behind the packets after them
 *   OUTAGE nanoseconds for which both directions deliver nothing; 0 for no outages
 *   PERIOD nanoseconds, more than OUTAGE; each period since the start contains one outage, at a random time
 *   SEED   of the random numbers
 */
#define _GNU_SOURCE
#include <fcntl.h>
#include <linux/ethtool.h>
#include <linux/if_tun.h>
#include <linux/sockios.h>
#include <net/if.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/ioctl.h>
#include <sys/prctl.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#define PACKET_LIMIT 1500
#define SLOTS (1 << 16)
#define LATE_NS 2000000
#define BATCH 64
#define FEATURE_BLOCKS 16 /* of 32 features each; more than the kernel has */
#define PAUSE_NS 200000 /* a wake-up for each packet would take the processors away from the programs at the ends */
#define LIGHT_PACKETS 64 /* with fewer packets under way, each arrives on time */
#define BULK_PACKETS 512 /* with so many packets under way, the pause is longer */
#define BULK_PAUSE_NS 1000000

typedef struct {
    int64_t due_ns;
    int length;
    uint8_t bytes[PACKET_LIMIT];
} packet;

/* Packets under way, in the order of their arrival. */
typedef struct {
    packet *slots;
    uint32_t head, tail;
} fifo;

typedef struct {
    int in, out;
    fifo straight, late;
    int64_t free_ns;  /* when the transmitter has sent all packets in its queue */
    int64_t empty_ns; /* when the interface was last empty; later packets were sent after this time */
    uint64_t random;
    int burst_left; /* packets of a burst that are still to be lost */
} direction;

static double bytes_per_ns, loss, late;
static int64_t delay_ns, queue_bytes, outage_ns, period_ns, first_period_ns;
static uint64_t seed;
static int burst;

static void fail(const char *what) {
    perror(what);
    exit(1);
}

static int64_t now(void) {
    struct timespec t;
    clock_gettime(CLOCK_MONOTONIC, &t);
    return t.tv_sec * 1000000000LL + t.tv_nsec;
}

static double uniform(direction *d) { /* xorshift64* */
    d->random ^= d->random >> 12;
    d->random ^= d->random << 25;
    d->random ^= d->random >> 27;
    return (double)((d->random * 2685821657736338717ULL) >> 11) / 9007199254740992.0;
}

/* Returns whether a time is in an outage. Only the seed determines the outages, so traffic does not move them. */
static int is_cut(int64_t t) {
    if (outage_ns == 0) return 0;
    int64_t elapsed_ns = t - first_period_ns;
    uint64_t x = ((seed << 32) + (uint64_t)(elapsed_ns / period_ns)) * 0x9e3779b97f4a7c15ULL; /* splitmix64 */
    x = (x ^ x >> 30) * 0xbf58476d1ce4e5b9ULL;
    x = (x ^ x >> 27) * 0x94d049bb133111ebULL;
    int64_t begin_ns = (int64_t)((x ^ x >> 31) % (uint64_t)(period_ns - outage_ns));
    int64_t offset_ns = elapsed_ns % period_ns;
    return offset_ns >= begin_ns && offset_ns < begin_ns + outage_ns;
}

/* Enters a new namespace, and returns a descriptor that keeps it alive. */
static int create_namespace(void) {
    if (unshare(CLONE_NEWNET) < 0) fail("cannot create a network namespace");
    int namespace = open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC);
    if (namespace < 0) fail("/proc/self/ns/net");
    return namespace;
}

static void print_path(int namespace) {
    printf("/proc/%d/fd/%d\n", getpid(), namespace);
}

/* Creates a namespace, prints its path and returns the device that carries its packets. */
static int create_site(void) {
    int namespace = create_namespace();
    int device = open("/dev/net/tun", O_RDWR | O_NONBLOCK | O_CLOEXEC);
    if (device < 0) fail("/dev/net/tun");
    struct ifreq r = {.ifr_name = "line", .ifr_flags = IFF_TUN | IFF_NO_PI};
    if (ioctl(device, TUNSETIFF, &r) < 0) fail("cannot create a network interface");
    print_path(namespace);
    return device;
}

static void push(fifo *f, const packet *p) {
    if (f->head - f->tail < SLOTS) f->slots[f->head++ % SLOTS] = *p;
}

/* Reads packets from the interface. Returns how many there were. */
static int receive(direction *d, int64_t t) {
    for (int i = 0; i < BATCH; i++) {
        packet p;
        p.length = (int)read(d->in, p.bytes, sizeof p.bytes);
        if (p.length <= 0) {
            d->empty_ns = t;
            return i;
        }
        /* This process may have been delayed while the packet waited in the interface. */
        int64_t sent_ns = d->empty_ns < t - 5000000 ? t - 5000000 : d->empty_ns;
        int64_t start_ns = d->free_ns > sent_ns ? d->free_ns : sent_ns;
        double waiting_bytes = start_ns > t ? (double)(start_ns - t) * bytes_per_ns : 0;
        if (waiting_bytes + p.length > (double)queue_bytes) continue;
        d->free_ns = start_ns + (int64_t)(p.length / bytes_per_ns);
        if (d->burst_left > 0) {
            d->burst_left--;
            continue;
        }
        if (uniform(d) < loss / burst) {
            d->burst_left = burst - 1;
            continue;
        }
        p.due_ns = d->free_ns + delay_ns;
        if (uniform(d) < late) {
            p.due_ns += LATE_NS;
            push(&d->late, &p);
        } else {
            push(&d->straight, &p);
        }
    }
    return BATCH;
}

/* Delivers the packets that are due. Returns when the next one is due. */
static int64_t deliver(fifo *f, int out, int64_t t) {
    while (f->tail != f->head) {
        packet *p = &f->slots[f->tail % SLOTS];
        if (p->due_ns > t) return p->due_ns;
        if (!is_cut(p->due_ns) && write(out, p->bytes, (size_t)p->length) < 0) { /* the interface is full: the packet is lost */
        }
        f->tail++;
    }
    return INT64_MAX;
}

static int run(char **arguments) {
    bytes_per_ns = atof(arguments[0]) / 8e9;
    delay_ns = atoll(arguments[1]);
    queue_bytes = atoll(arguments[2]);
    loss = atof(arguments[3]);
    burst = atoi(arguments[4]);
    late = atof(arguments[5]);
    outage_ns = atoll(arguments[6]);
    period_ns = atoll(arguments[7]);
    seed = strtoull(arguments[8], NULL, 10);
    first_period_ns = now();
    int a = create_site(), b = create_site();
    direction d[2] = {{.in = a, .out = b, .random = seed * 0x9e3779b97f4a7c15ULL + 1},
                      {.in = b, .out = a, .random = seed * 0xbf58476d1ce4e5b9ULL + 7}};
    for (int i = 0; i < 2; i++) {
        d[i].straight.slots = calloc(SLOTS, sizeof(packet));
        d[i].late.slots = calloc(SLOTS, sizeof(packet));
        if (!d[i].straight.slots || !d[i].late.slots) fail("memory");
    }
    prctl(PR_SET_TIMERSLACK, 1000UL);
    struct sched_param priority = {.sched_priority = 10}; /* busy programs at the ends must not slow the line down */
    if (sched_setscheduler(0, SCHED_FIFO, &priority) < 0) perror("the line has no real-time priority");
    fflush(stdout);
    struct pollfd inputs[3] = {{a, POLLIN, 0}, {b, POLLIN, 0}, {STDIN_FILENO, POLLIN, 0}};
    while (!inputs[2].revents) {
        int64_t t = now(), next_ns = INT64_MAX;
        int count_a = receive(&d[0], t), count_b = receive(&d[1], t);
        for (int i = 0; i < 2; i++) {
            int64_t straight_ns = deliver(&d[i].straight, d[i].out, t), late_ns = deliver(&d[i].late, d[i].out, t);
            if (straight_ns < next_ns) next_ns = straight_ns;
            if (late_ns < next_ns) next_ns = late_ns;
        }
        if (count_a == BATCH || count_b == BATCH) continue;
        if (count_a || count_b || next_ns < t + 1000000) {
            uint32_t under_way = d[0].straight.head - d[0].straight.tail + d[1].straight.head - d[1].straight.tail;
            struct timespec pause = {0, under_way < BULK_PACKETS ? PAUSE_NS : BULK_PAUSE_NS};
            if (under_way < LIGHT_PACKETS && next_ns - t < PAUSE_NS) pause.tv_nsec = next_ns - t;
            ppoll(inputs + 2, 1, &pause, NULL);
        } else {
            struct timespec pause = {0, next_ns == INT64_MAX ? 100000000 : next_ns - t};
            ppoll(inputs, 3, &pause, NULL);
            d[0].empty_ns = d[1].empty_ns = now();
        }
    }
    return 0;
}

static int hold(void) {
    print_path(create_namespace());
    print_path(create_namespace());
    fflush(stdout);
    while (getchar() != EOF) {
    }
    return 0;
}

static int switch_offloads_off(void) {
    struct ethtool_gfeatures *get = calloc(1, sizeof *get + FEATURE_BLOCKS * sizeof get->features[0]);
    struct ethtool_sfeatures *set = calloc(1, sizeof *set + FEATURE_BLOCKS * sizeof set->features[0]);
    if (!get || !set) fail("memory");
    int control = socket(AF_INET, SOCK_DGRAM, 0);
    get->cmd = ETHTOOL_GFEATURES;
    get->size = FEATURE_BLOCKS;
    struct ifreq r = {.ifr_name = "line", .ifr_data = (void *)get};
    if (control < 0 || ioctl(control, SIOCETHTOOL, &r) < 0 || get->size > FEATURE_BLOCKS) fail("cannot read the offloads");
    set->cmd = ETHTOOL_SFEATURES;
    set->size = get->size;
    for (uint32_t i = 0; i < get->size; i++) set->features[i].valid = get->features[i].available;
    r.ifr_data = (void *)set;
    if (ioctl(control, SIOCETHTOOL, &r) != 0) fail("cannot switch the offloads off");
    free(get);
    free(set);
    return 0;
}

static int exec_in(const char *path, char **command) {
    pid_t caller = getppid();
    int namespace = open(path, O_RDONLY | O_CLOEXEC);
    if (namespace < 0 || setns(namespace, CLONE_NEWNET) < 0) fail(path);
    if (prctl(PR_SET_PDEATHSIG, SIGKILL) < 0 || getppid() != caller) return 1;
    execvp(command[0], command);
    fail(command[0]);
    return 1;
}

int main(int count, char **arguments) {
    if (count == 11 && !strcmp(arguments[1], "run")) return run(arguments + 2);
    if (count == 2 && !strcmp(arguments[1], "hold")) return hold();
    if (count == 2 && !strcmp(arguments[1], "no-offloads")) return switch_offloads_off();
    if (count > 3 && !strcmp(arguments[1], "exec")) return exec_in(arguments[2], arguments + 3);
    fprintf(stderr, "usage: line run RATE DELAY QUEUE LOSS BURST LATE OUTAGE PERIOD SEED\n"
                    "       line hold\n"
                    "       line exec NAMESPACE COMMAND...\n"
                    "       line no-offloads\n");
    return 2;
}
