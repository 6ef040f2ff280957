package io.venation.cli.internal.command.link;

import io.venation.cli.internal.process.CommandFailure;
import io.venation.kafka.internal.KafkaOptions;
import io.venation.security.internal.PermittedStream;
import io.venation.security.internal.WatchedFiles;
import io.venation.tuning.internal.TypedText;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/** Reads the file of {@code --kafka-users}. */
final class KafkaUsers {
    private static final Pattern PERMISSION = Pattern.compile("(read|write|manage):.*");

    private KafkaUsers() {}

    /** Returns the users by name. Only a later version of the file can be empty, so that the last user can be removed. */
    static WatchedFiles<Map<String, KafkaOptions.User>> watch(final Path file) throws IOException {
        final WatchedFiles<Map<String, KafkaOptions.User>> users =
                new WatchedFiles<>(List.of(file), () -> read(file), (last, lines) -> retain(last, lines.apply(file)));
        if (users.get().isEmpty()) {
            throw new CommandFailure(file + ": has no user. Add a line such as: billing PASSWORD read:orders");
        }
        return users;
    }

    private static Map<String, KafkaOptions.User> read(final Path file) throws IOException {
        final List<TypedText.Line> lines = TypedText.read(file);
        final Set<PosixFilePermission> mode = Files.getPosixFilePermissions(file);
        if (mode.contains(PosixFilePermission.OTHERS_READ) || mode.contains(PosixFilePermission.OTHERS_WRITE)) {
            throw new CommandFailure(file + ": contains passwords, and all users can open it. Run: chmod o= " + file
                    + ". For a Kubernetes Secret, set defaultMode: 0440");
        }
        final Map<String, KafkaOptions.User> found = new HashMap<>();
        for (final TypedText.Line line : lines) {
            if (!line.isComment()) {
                final KafkaOptions.User user = parse(line);
                if (found.put(user.name(), user) != null) {
                    throw new CommandFailure(line.problem("repeats the name " + user.name()));
                }
            }
        }
        return found;
    }

    /** Returns the users that still have a line with the same password and the same permissions. */
    private static Map<String, KafkaOptions.User> retain(
            final Map<String, KafkaOptions.User> users, final List<TypedText.Line> lines) {
        final Map<String, KafkaOptions.User> unchanged = new HashMap<>();
        for (final TypedText.Line line : lines) {
            try {
                final KafkaOptions.User user = parse(line);
                if (user.equals(users.get(user.name()))) {
                    unchanged.put(user.name(), user);
                }
            } catch (final CommandFailure _) {
                // a comment or an invalid line grants nothing
            }
        }
        return unchanged;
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
        for (int i = 0; i < permissions.size(); i++) {
            final String defect = PermittedStream.defect(permissions.get(i).split(":", 2)[1]);
            if (defect != null) {
                throw new CommandFailure(line.problem("permission " + (i + 1) + " " + defect));
            }
        }
        if (words[0].matches("[\"'].*") || words[1].matches("[\"'].*[\"']")) {
            throw new CommandFailure(
                    line.problem("has quotes, which would be part of the name or the password. Remove them"));
        }
        return new KafkaOptions.User(words[0], words[1], Set.copyOf(permissions));
    }
}
