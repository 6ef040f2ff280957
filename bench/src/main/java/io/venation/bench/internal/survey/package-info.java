/**
 * Runs several benchmarks together, and compares runs: {@code bench all}, {@code compare} and {@code guard}.
 *
 * <p>{@code bench all} omits rounds with near cores. With only two processors, it pins the media driver to the
 * receiver's core, unless the driver spins or has several threads. Raw streams are faster that way, so the choice does
 * not favour sealed frames.
 *
 * <p>With {@code --quick}, a transport has 180 turns of 5 ms in each JVM. A turn ends when its last frame arrives. Some
 * of these short turns are undisturbed, so their peaks are repeatable. Longer turns and medians vary more.
 *
 * <p>Each round trip starts when the previous one ends, so a pause delays only one. The percentiles are those of a
 * typical turn.
 *
 * <p>IPC and UDP have separate drivers, because a driver that polls sockets delays the thread on its core.
 *
 * <p>Most ratios of {@code bench guard} compare Venation with the sum of its parts, such as sealed frames on IPC with
 * raw frames plus a seal. They depend little on the processor. The kernels and the codec count their best slice of 5
 * ms, because some short slices are undisturbed.
 *
 * <p>The stream is that of {@code bench lan}, on loopback with {@code venation.line.loopback=true}. Both ends and their
 * drivers run in one new JVM, which sees two processors and has the default profile. Its cost is the processor time of
 * all Java threads, with their time in the kernel. Turns of 50 MB alternate with those of the reference, and count
 * after the JIT compilers have become quiet.
 *
 * <p>The reference does the same work on one thread, without Aeron. It seals 16 frames, encrypts each 1,440 bytes with
 * the system's AES-GCM, sends each frame through TCP on loopback, decrypts and verifies. A processor with faster
 * hashes, ciphers or system calls therefore lowers both sides, but not by the same factor. So each processor has its
 * own baseline. A slower kernel raises both sides too, so only the ratios of the kernels detect it. Without native
 * kernels, or without OpenSSL and libgcrypt, the guard omits the stream and reports that.
 *
 * <p>The commit is that of {@code bench commit}, with one client and an embedded link: between two namespaces as root, and otherwise on
 * loopback as a network path. A lost wake-up more than doubles it. The guard omits the ratio if the floor is below 0.25 ms, because the
 * ratio would then show the speed of the disk.
 *
 * <p>The round trip is the median of {@code bench hosts --parts round-trip}, on the same network as the commit. An application that
 * yields loses whole time slices to other programs, so a round counts the best of its turns of 50 ms. The round trip fails if it is 1.7
 * times Aeron's in each round. A driver that sleeps for 0.2 ms before it sends takes at least twice as long as Aeron.
 *
 * <p>Venation's commit and round trip run more code than their references, and the JIT compilers share the cores with them. On two slow
 * cores, both take twice as long for about half a minute. So the measurement that confirms a failure begins when the compilers are quiet.
 *
 * <p>A busy hypervisor does not slow both sides of a ratio alike. If it takes the processors away in bursts, the floor of a commit still
 * fits between two of them, but the link's commit does not, and takes 20 times as long. So a failure counts only if the steal time of
 * {@code /proc/stat} stays below 10 % in each period of 3 s.
 *
 * <p>{@code guard.json} has three kinds of sections. {@code any} has cautious estimates for all processors. The section
 * of an instruction set, such as {@code avx512/512}, holds on the processors in its list {@code processors}, by the
 * {@code model name} of {@code /proc/cpuinfo}; {@code --update} prints its ratios. The section of one processor and its
 * instruction set has the ratio of the stream, from {@code --record-stream}.
 *
 * <p>{@code --slow-seal} and {@code --slow-stream} double a cost, and {@code .ci/run} checks that the guard then fails.
 * If the processor has no baseline of its own for such a ratio, the guard also measures the normal cost, and compares
 * with that.
 */
package io.venation.bench.internal.survey;
