package io.venation.bench.internal.hosts;

import io.venation.security.KeyDirectory;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * Runs the application of one host until its input ends: {@code HostProcess aeron|venation WAITING sender|receiver KEYS HOST:PORT}.
 *
 * <p>It prints a line when it listens, and answers each line of its input. A receiver also prints one when it starts a turn.
 */
final class HostProcess {
    static final String AERON = "aeron";
    static final String SENDER = "sender";
    static final String CONNECT = "connect";

    /** Between the turns, an invoked driver runs this often, to keep its connections. */
    private static final long INVOKE_MS = 5;

    private HostProcess() {}

    public static void main(final String[] args) {
        try {
            serve(args);
        } catch (final IOException | InterruptedException | RuntimeException | LinkageError e) {
            System.err.println(e);
        }
        System.exit(1); // the threads of a driver would keep the JVM alive
    }

    private static void serve(final String[] args) throws IOException, InterruptedException {
        final BlockingQueue<String> requests = new LinkedBlockingQueue<>();
        Thread.ofPlatform().name("requests").start(() -> {
            new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8))
                    .lines()
                    .forEach(requests::add);
            System.exit(0);
        });
        final End.Waiting waiting = End.Waiting.valueOf(args[1]);
        final boolean isSender = args[2].equals(SENDER);
        final End end = args[0].equals(AERON)
                ? new AeronEnd(waiting)
                : new VenationEnd(waiting, new KeyDirectory(Path.of(args[3]), new char[0]));
        final Application application = new Application(end, waiting, isSender);
        end.listen(args[4], application);
        System.out.println("listening");
        while (true) {
            String request;
            do {
                end.invoke();
                request = requests.poll(waiting == End.Waiting.INVOKE ? INVOKE_MS : Long.MAX_VALUE, TimeUnit.MILLISECONDS);
            } while (request == null);
            final List<String> words = List.of(request.split(" ", -1));
            if (words.getFirst().equals(CONNECT)) {
                end.connect(words.subList(1, words.size()));
                System.out.println("connected");
            } else {
                final Load load = new Load(
                        Load.Kind.valueOf(words.get(0)), Integer.parseInt(words.get(1)), Long.parseLong(words.get(2)));
                if (!isSender) {
                    System.out.println("receiving");
                }
                System.out.println(application.turn(load, Long.parseLong(words.get(3))));
            }
        }
    }
}
