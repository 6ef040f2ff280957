package io.venation.tuning.internal;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/**
 * A base directory of the XDG specification. Without its variable, it is below {@code $HOME}. Data that exists only below the home
 * of the account ({@code user.home}) is used there, so that a machine keeps its identity. Any thread.
 */
public enum UserDirectory {
    /** Contains keys and profiles. */
    CONFIG("XDG_CONFIG_HOME", ".config"),
    /** Contains the node. */
    DATA("XDG_DATA_HOME", ".local/share");

    private final String variable;
    private final String belowHome;

    UserDirectory(final String variable, final String belowHome) {
        this.variable = variable;
        this.belowHome = belowHome;
    }

    /**
     * Returns the place of a file or directory, which need not exist.
     *
     * @param name      relative to this directory.
     * @param essential file below the place that decides if the place exists in both homes; empty for none.
     */
    public Path find(final String name, final String essential) {
        return find(name, essential, System.getenv(), System.getProperty("user.home"));
    }

    Path find(
            final String name,
            final String essential,
            final Map<String, String> environment,
            final String accountHome) {
        final String base = environment.getOrDefault(variable, "");
        if (base.startsWith("/")) {
            return Path.of(base, name);
        }
        final List<Path> places = List.of(
                Path.of(home(environment, accountHome), belowHome, name), Path.of(accountHome, belowHome, name));
        for (final String sign : List.of(essential, "")) {
            for (final Path place : places) {
                if (Files.exists(place.resolve(sign))) {
                    return place;
                }
            }
        }
        return places.getFirst();
    }

    /** Returns the directory for which {@code ~} stands. */
    public static String home() {
        return home(System.getenv(), System.getProperty("user.home"));
    }

    private static String home(final Map<String, String> environment, final String accountHome) {
        final String home = environment.getOrDefault("HOME", "");
        return isUsable(home) ? home : accountHome;
    }

    /** After {@code sudo -E}, root must neither take the key of another user, nor leave files that this user cannot read. */
    private static boolean isUsable(final String home) {
        try {
            final Path path = Path.of(home);
            return path.isAbsolute()
                    && (Files.isExecutable(path) || Files.notExists(path)) // a service can inherit the $HOME of root
                    && (!"root".equals(System.getProperty("user.name"))
                            || Files.notExists(path)
                            || (int) Files.getAttribute(path, "unix:uid") == 0);
        } catch (final IOException | InvalidPathException _) {
            return false;
        }
    }
}
