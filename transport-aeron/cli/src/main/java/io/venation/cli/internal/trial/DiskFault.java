package io.venation.cli.internal.trial;

import java.util.Arrays;
import java.util.Locale;

/** The kinds of damage that {@code venation try} does to a file. */
enum DiskFault {
    FLIP,
    ZERO,
    TRUNCATE,
    DELETE,
    OLDER;

    /** Returns the fault with a name that the user has typed. */
    static DiskFault parse(final String text) {
        return Arrays.stream(values())
                .filter(fault -> fault.name().toLowerCase(Locale.ROOT).equals(text))
                .findFirst()
                .orElseThrow(() ->
                        new IllegalArgumentException("'" + text + "': must be flip, zero, truncate, delete or older"));
    }
}
