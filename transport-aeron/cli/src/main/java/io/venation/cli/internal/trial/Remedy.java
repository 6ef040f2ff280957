package io.venation.cli.internal.trial;

import java.nio.file.Path;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The instruction in the last line of a node that has halted.
 *
 * @param action for the operator.
 * @param file   to which it applies.
 */
record Remedy(Action action, Path file) {
    /** The actions that a trial can take. */
    enum Action {
        RESTORE,
        DELETE,
        JOIN,
        NEW_KEY,
        NEW_NODE
    }

    /** Returns the remedy in a line. Returns null if the line has none, or names neither a damaged file nor its folder. */
    static Remedy parse(final String line, final Path directory, final Set<Path> damaged) {
        final Path file = damaged.stream()
                .filter(each -> line.contains(each.toString()))
                .findFirst()
                .or(() -> damaged.stream()
                        .map(Path::getParent)
                        .filter(folder -> !folder.equals(directory) && line.contains(folder + ":"))
                        .findFirst())
                .orElse(null);
        if (file == null) {
            return null;
        }
        final Matcher part = Pattern.compile("[Dd]elete " + Pattern.quote(directory + "/") + "([\\w/.-]*\\w)")
                .matcher(line);
        if (part.find()) {
            return new Remedy(Action.DELETE, directory.resolve(part.group(1)));
        }
        if (line.contains("from a copy")) {
            return new Remedy(Action.RESTORE, file);
        }
        if (line.contains("Delete " + directory + ",") || line.contains("Start a new node")) {
            return new Remedy(Action.NEW_NODE, file);
        }
        if (line.contains("venation keys rotate")) {
            return new Remedy(Action.NEW_KEY, file);
        }
        return line.contains("--join FILE") ? new Remedy(Action.JOIN, file) : null;
    }
}
