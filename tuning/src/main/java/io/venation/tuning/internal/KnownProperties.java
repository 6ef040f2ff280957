package io.venation.tuning.internal;

import java.util.List;
import java.util.Set;

/** Finds misspelled system properties, which would otherwise have no effect. */
public final class KnownProperties {
    private static final String PREFIX = "venation.";

    private static final Set<String> NAMES = Set.of("""
            aeron.dir cipher claim.deadline close.timeout continuity driver.shared first.sequence kernel launcher
            line.loopback line.parity line.rate line.tcp line.term message.max.length message.reassembly.length
            mtu.length native.dir native.library open parent profile receive.memory.limit receive.term.limit
            seal.workers suite term.length threading.mode verify.mode verify.workers window.length
            """.split("\\s+"));

    private KnownProperties() {}

    /** Returns one line for each of these names that begins with {@code venation.}, but is no property of Venation. */
    public static List<String> problems(final Set<String> names) {
        return names.stream()
                .filter(name -> name.startsWith(PREFIX) && !NAMES.contains(name.substring(PREFIX.length())))
                .sorted()
                .map(name -> "-D" + name + ": no such property. Correct its name, or remove it")
                .toList();
    }
}
