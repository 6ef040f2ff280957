package io.venation.cli.internal.command.link;

import io.venation.cli.internal.process.CommandFailure;
import io.venation.file.internal.Failures;
import io.venation.kafka.internal.KafkaOptions;
import io.venation.tuning.internal.TypedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.agrona.concurrent.NanoClock;

/** Reads the file of {@code --kafka-users}, and reads it again every second while clients are active. Any thread. */
final class KafkaUsers implements KafkaOptions.Users {
    private static final long READ_NS = TimeUnit.SECONDS.toNanos(1);
    private static final Pattern PERMISSION = Pattern.compile("(read|write|manage):[^:]+");

    private final Path file;
    private final NanoClock clock;
    private final Consumer<String> log;
    private final AtomicLong readNs;
    private volatile Map<String, KafkaOptions.User> users;
    private volatile String problem = "";

    KafkaUsers(final Path file, final NanoClock clock, final Consumer<String> log) throws IOException {
        this.file = file;
        this.clock = clock;
        this.log = log;
        users = read();
        readNs = new AtomicLong(clock.nanoTime());
        if (users.isEmpty()) {
            throw new CommandFailure(file + ": has no user. Add a line such as: billing PASSWORD read:orders");
        }
    }

    @Override
    public KafkaOptions.User find(final String name) {
        final long lastNs = readNs.get();
        if (clock.nanoTime() - lastNs >= READ_NS && readNs.compareAndSet(lastNs, clock.nanoTime())) {
            try {
                users = read();
                problem = "";
            } catch (final IOException | CommandFailure e) {
                final String text = e instanceof IOException io ? file + ": " + Failures.reason(io) : e.getMessage();
                if (!problem.equals(text)) {
                    problem = text;
                    log.accept("kafka: the users stay as they are: " + text);
                }
            }
        }
        return users.get(name);
    }

    private Map<String, KafkaOptions.User> read() throws IOException {
        final Set<PosixFilePermission> mode = Files.getPosixFilePermissions(file);
        if (mode.contains(PosixFilePermission.OTHERS_READ) || mode.contains(PosixFilePermission.OTHERS_WRITE)) {
            throw new CommandFailure(file + ": contains passwords, and all users can open it. Run: chmod o= " + file);
        }
        final Map<String, KafkaOptions.User> found = new HashMap<>();
        for (final TypedText.Line line : TypedText.read(file)) {
            if (!line.isComment()) {
                final KafkaOptions.User user = parse(line);
                if (found.put(user.name(), user) != null) {
                    throw new CommandFailure(line.problem("repeats the name " + user.name()));
                }
            }
        }
        return found;
    }

    /** No error repeats a part of the line after the name, because that can be a password. */
    private static KafkaOptions.User parse(final TypedText.Line line) {
        final String[] words = line.text().split("\\h+", 3);
        final List<String> permissions = words.length < 3
                ? List.of()
                : List.of(words[2].replaceFirst("\\h+[#;].*", "").split("[\\h,]+"));
        if (permissions.isEmpty() || !permissions.stream().allMatch(PERMISSION.asMatchPredicate())) {
            throw new CommandFailure(
                    line.problem(
                            "must have a name, a password without spaces, and permissions such as read:orders,write:orders,manage:orders or read:*"));
        }
        if (words[0].matches("[\"'].*") || words[1].matches("[\"'].*[\"']")) {
            throw new CommandFailure(
                    line.problem("has quotes, which would be part of the name or the password. Remove them"));
        }
        return new KafkaOptions.User(words[0], words[1], Set.copyOf(permissions));
    }
}
