package io.venation.cli.internal.option;

import java.nio.file.Path;
import java.util.Optional;

/** Provides the default of {@code --store}: the environment variable {@code VENATION_STORE}. */
public final class DefaultStore {
    public static final String VARIABLE = "VENATION_STORE";

    private DefaultStore() {}

    /** Returns the directory, or nothing if the variable is not set. */
    public static Optional<Path> directory() {
        return Optional.ofNullable(System.getenv(VARIABLE))
                .filter(name -> !name.isEmpty())
                .map(Path::of);
    }
}
