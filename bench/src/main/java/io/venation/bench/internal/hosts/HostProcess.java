package io.venation.bench.internal.hosts;

import io.venation.security.KeyDirectory;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.LongStream;

/**
 * Runs a sender, or all its receivers: {@code HostProcess aeron|venation WAITING sender|receiver KEYS RECEIVER_COUNT}. It answers each line
 * of its input with a line, and ends with that input. Receivers print a further line when they start a turn.
 */
final class HostProcess {
    static final String AERON = "aeron";
    static final String SENDER = "sender";

    /** Between the turns, an invoked driver runs this often, to keep its connections. */
    private static final long INVOKE_MS = 5;

    private final End.Waiting waiting;
    private final boolean isSender;
    private final int receiverCount;
    private final List<End> ends = new ArrayList<>();
    private final List<Application> applications = new ArrayList<>();
    private Map<Long, Long> startTimesNs;

    private HostProcess(final String[] args) throws IOException {
        waiting = End.Waiting.valueOf(args[1]);
        isSender = args[2].equals(SENDER);
        receiverCount = Integer.parseInt(args[4]);
        final KeyDirectory keys = new KeyDirectory(Path.of(args[3]), new char[0]);
        for (int i = 0; i < (isSender ? 1 : receiverCount); i++) {
            ends.add(args[0].equals(AERON) ? new AeronEnd(waiting) : new VenationEnd(waiting, keys));
            applications.add(new Application(ends.getLast(), waiting, isSender));
        }
    }

    public static void main(final String[] args) {
        final BlockingQueue<String> requests = new LinkedBlockingQueue<>();
        Thread.ofPlatform().name("requests").start(() -> {
            new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                    .lines()
                    .forEach(requests::add);
            System.exit(0);
        });
        try {
            new HostProcess(args).serve(requests);
        } catch (final IOException | InterruptedException | ExecutionException | RuntimeException | LinkageError e) {
            System.err.println(e);
        }
        System.exit(1); // the threads of a driver would keep the JVM alive
    }

    private void serve(final BlockingQueue<String> requests)
            throws IOException, InterruptedException, ExecutionException {
        while (true) {
            ends.getFirst().invoke();
            final String request =
                    waiting == End.Waiting.INVOKE ? requests.poll(INVOKE_MS, TimeUnit.MILLISECONDS) : requests.take();
            if (request != null) {
                System.out.println(answer(request.split(" ", -1)));
            }
        }
    }

    private String answer(final String[] words) throws IOException, InterruptedException, ExecutionException {
        final End end = ends.getFirst();
        switch (words[0]) {
            case "listen" -> end.listen(words[1], applications.getFirst());
            case "connect" -> end.connect(words[1]);
            case "serve" -> end.serve(words[1], receiverCount);
            case "await" -> end.awaitReceivers();
            case "join" -> {
                for (int i = 0; i < ends.size(); i++) {
                    ends.get(i).join(words[1], applications.get(i));
                }
            }
            case "turn" -> {
                return turn(
                        new Load(Load.Kind.valueOf(words[1]), Integer.parseInt(words[2]), Long.parseLong(words[3])),
                        Long.parseLong(words[4]));
            }
            case "time" -> {
                return Long.toString(processorNs());
            }
            default -> throw new IllegalArgumentException("request=" + words[0]);
        }
        return "done";
    }

    /** Returns the answer of the first application. Each other one ends only after it has checked the same messages. */
    private String turn(final Load load, final long durationNs) throws InterruptedException, ExecutionException {
        final List<FutureTask<String>> others = new ArrayList<>();
        for (final Application application : applications.subList(1, applications.size())) {
            others.add(new FutureTask<>(() -> application.turn(load, durationNs)));
            Thread.ofPlatform().name("receiver").start(others.getLast());
        }
        if (isSender) {
            startTimesNs = threadTimesNs();
        } else {
            System.out.println("receiving");
        }
        final String answer = applications.getFirst().turn(load, durationNs);
        for (final FutureTask<String> other : others) {
            other.get();
        }
        return answer;
    }

    /** Unlike the processor time of the process, that of its Java threads is exact, and omits the JIT compilers. */
    private static Map<Long, Long> threadTimesNs() {
        final ThreadMXBean threads = ManagementFactory.getThreadMXBean();
        return LongStream.of(threads.getAllThreadIds())
                .boxed()
                .collect(Collectors.toMap(id -> id, threads::getThreadCpuTime));
    }

    /** Returns the processor time since the start of the last turn. A thread that has ended does not count. */
    private long processorNs() {
        return threadTimesNs().entrySet().stream()
                .mapToLong(time -> Math.max(0, time.getValue() - startTimesNs.getOrDefault(time.getKey(), 0L)))
                .sum();
    }
}
