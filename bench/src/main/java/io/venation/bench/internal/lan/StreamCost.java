package io.venation.bench.internal.lan;

import io.venation.aeron.LineOptions;
import io.venation.aeron.internal.ChannelProfile;
import io.venation.bench.internal.measure.Check;
import io.venation.bench.internal.measure.Machine;
import io.venation.bench.internal.measure.Rounds;
import io.venation.cli.internal.process.ChildJvm;
import io.venation.frame.LatticeFrame;
import io.venation.nativehash.internal.ProcessDirectory;
import io.venation.nativehash.internal.SystemCipher;
import io.venation.tuning.Profile;
import java.io.IOException;
import java.lang.management.CompilationMXBean;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.LongStream;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SleepingIdleStrategy;

/**
 * Measures the processor time of an encrypted and verified stream, in turns with that of a {@link ReferenceStream}. The stream uses
 * loopback, but has the MTU and the code path of a stream to another machine. It needs no root.
 *
 * <p>Both ends and their drivers run in a new JVM. It sees two processors and has the default profile, so that it has the same threads on
 * each machine. The times are those of its Java threads, with their time in the kernel, and without the JIT compilers.
 */
public final class StreamCost {
    private static final int TURN_FRAMES = 4_096;
    /** The reference has no pauses, so shorter turns are as steady. */
    private static final int REFERENCE_FRAMES = 1_024;

    private static final int MIN_WARM_UP_TURNS = 6;
    private static final int MAX_WARM_UP_TURNS = 40;
    /** The warm-up ends if the compilers have worked for less than this part of two turns. */
    private static final double COMPILING_SHARE = 0.2;

    private static final long SLEEP_NS = TimeUnit.MICROSECONDS.toNanos(100);
    private static final long TURN_LIMIT_S = 60;
    private static final String ROUND = "round ";
    private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

    /** Contains the processor seconds for a GB. */
    public record Round(double streamSeconds, double referenceSeconds) {}

    private StreamCost() {}

    /** Returns whether this machine has the native kernels and a library with AES-GCM, which the reference needs. */
    public static boolean isAvailable() {
        return SystemCipher.fastest() != null;
    }

    /**
     * Measures in a new JVM.
     *
     * @param turnCount in each round.
     * @param copyCount 1, or 2 to send each frame twice, which doubles the cost.
     */
    public static List<Round> measure(final int roundCount, final int turnCount, final int copyCount)
            throws IOException, InterruptedException {
        final List<String> command = new ArrayList<>(
                ChildJvm.command(StreamCost.class.getName(), "" + roundCount, "" + turnCount, "" + copyCount));
        command.addAll(
                command.lastIndexOf("-cp"),
                List.of(
                        "-XX:ActiveProcessorCount=2",
                        "-D" + Profile.PROPERTY + "=" + Profile.DEFAULT,
                        "-D" + LineOptions.LOOPBACK_PROPERTY + "=true"));
        try {
            return Machine.run(command.toArray(String[]::new))
                    .lines()
                    .filter(line -> line.startsWith(ROUND))
                    .map(line -> line.split(" ", 3))
                    .map(words -> new Round(Double.parseDouble(words[1]), Double.parseDouble(words[2])))
                    .toList();
        } finally {
            ProcessDirectory.deleteDead(Path.of("/dev/shm")); // the drivers of an interrupted process
        }
    }

    /** Prints a line for each round. The arguments are those of {@link #measure}. */
    public static void main(final String[] args) throws IOException, InterruptedException {
        final int roundCount = Integer.parseInt(args[0]);
        final int turnCount = Integer.parseInt(args[1]);
        final int copyCount = Integer.parseInt(args[2]);
        try (SealedEnd sender = new SealedEnd(true);
                SealedEnd receiver = new SealedEnd(false);
                ReferenceStream reference = new ReferenceStream()) {
            final String channel = channel();
            final String senderGreeting = sender.greeting();
            final String receiverGreeting = receiver.greeting();
            receiver.connect(channel, senderGreeting);
            sender.connect(channel, receiverGreeting);
            warmUp(sender, receiver, reference);
            Rounds.run(0, roundCount, _ -> {
                final Round round = round(sender, receiver, reference, turnCount, copyCount);
                System.out.println(ROUND + round.streamSeconds + " " + round.referenceSeconds);
            });
        }
    }

    /** Has the MTU and the terms that a stream to another machine gets. */
    private static String channel() throws IOException {
        try (DatagramSocket free = new DatagramSocket(0, InetAddress.ofLiteral("127.0.0.1"))) {
            return "aeron:udp?endpoint=127.0.0.1:" + free.getLocalPort() + "|mtu=" + ChannelProfile.NETWORK_MTU
                    + "|term-length=16m";
        }
    }

    private static void warmUp(final SealedEnd sender, final SealedEnd receiver, final ReferenceStream reference)
            throws IOException {
        final CompilationMXBean compilers = ManagementFactory.getCompilationMXBean();
        boolean isCompiling = true;
        for (int turn = 0; turn < MIN_WARM_UP_TURNS || (isCompiling && turn < MAX_WARM_UP_TURNS); turn += 2) {
            final long startNs = System.nanoTime();
            final long compiledMs = compilers.getTotalCompilationTime();
            round(sender, receiver, reference, 2, 1);
            isCompiling = TimeUnit.MILLISECONDS.toNanos(compilers.getTotalCompilationTime() - compiledMs)
                    > COMPILING_SHARE * (System.nanoTime() - startNs);
        }
    }

    private static Round round(
            final SealedEnd sender,
            final SealedEnd receiver,
            final ReferenceStream reference,
            final int turnCount,
            final int copyCount)
            throws IOException {
        long streamNs = 0;
        long referenceNs = 0;
        for (int turn = 0; turn < turnCount; turn++) {
            streamNs -= allThreadsNs();
            move(sender, receiver, copyCount * TURN_FRAMES);
            streamNs += allThreadsNs();
            referenceNs -= THREADS.getCurrentThreadCpuTime();
            reference.move(REFERENCE_FRAMES);
            referenceNs += THREADS.getCurrentThreadCpuTime();
        }
        final double bytes = (double) turnCount * LatticeFrame.LENGTH;
        return new Round(streamNs / (bytes * TURN_FRAMES), referenceNs / (bytes * REFERENCE_FRAMES));
    }

    private static void move(final SealedEnd sender, final SealedEnd receiver, final int frameCount) {
        final IdleStrategy idle = new SleepingIdleStrategy(SLEEP_NS);
        final long limit = receiver.count() + frameCount;
        final long startNs = System.nanoTime();
        while (receiver.count() < limit) {
            idle.idle((sender.count() < limit ? sender.doWork(limit) : 0) + receiver.doWork(limit));
            Check.that(
                    System.nanoTime() - startNs < TimeUnit.SECONDS.toNanos(TURN_LIMIT_S),
                    "the stream has stalled for " + TURN_LIMIT_S + " s. Stop other programs, and try again");
        }
    }

    private static long allThreadsNs() {
        return LongStream.of(THREADS.getAllThreadIds())
                .map(id -> Math.max(0, THREADS.getThreadCpuTime(id)))
                .sum();
    }
}
