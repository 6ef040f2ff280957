package io.venation.cli.internal.text;

import io.venation.cli.Console;
import io.venation.cli.VenationMain;
import io.venation.file.OmittedEntries;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Reports the entries that a command has not copied: on standard error, in JSON and in the exit code. */
public final class OmissionReport {
    private OmissionReport() {}

    /** Returns a collector that prints each entry on standard error at once. */
    public static OmittedEntries collector(final Console console) {
        return new OmittedEntries(console::error);
    }

    /** Returns the fields to add to the result of {@code --json}. */
    public static Map<String, Object> fields(final OmittedEntries omitted) {
        final Map<String, Object> fields = fields(omitted.failedCount());
        fields.put("failed", entries(omitted.failed()));
        fields.put("skipped_count", omitted.skippedCount());
        fields.put("skipped", entries(omitted.skipped()));
        return fields;
    }

    /** Ends the output of a job that has run to its end, and returns its exit code. */
    public static int finish(final Console console, final OmittedEntries omitted) {
        return finish(console, omitted, "use --exclude");
    }

    /** Does the same, and names another remedy for a cause that stays. */
    public static int finish(final Console console, final OmittedEntries omitted, final String remedy) {
        if (omitted.isComplete()) {
            return VenationMain.EXIT_OK;
        }
        final long uncopiedCount = omitted.failedCount() - omitted.failedDeletionCount();
        if (uncopiedCount > 0) {
            console.error("incomplete: " + count(uncopiedCount)
                    + " not copied. Remove the cause and run the command again, or " + remedy);
        }
        if (omitted.failedDeletionCount() > 0) {
            console.error("incomplete: the target keeps surplus entries. Remove the cause and run the command again");
        }
        return VenationMain.EXIT_INCOMPLETE;
    }

    /** Returns the fields that describe a stored object which lacks so many entries of its source. */
    public static Map<String, Object> fields(final long failedCount) {
        final Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("complete", failedCount == 0);
        fields.put("failed_count", failedCount);
        return fields;
    }

    /** Warns if a stored object lacks entries of its source. */
    public static void warnIfIncomplete(final Console console, final String object, final long failedCount) {
        if (failedCount > 0) {
            console.error(object + " is incomplete: " + count(failedCount) + " of its source could not be stored");
        }
    }

    /** Returns a number of entries in words. */
    public static String count(final long entryCount) {
        return String.format(Locale.ROOT, "%,d %s", entryCount, entryCount == 1 ? "entry" : "entries");
    }

    private static List<Map<String, String>> entries(final List<OmittedEntries.Entry> entries) {
        return entries.stream()
                .<Map<String, String>>map(
                        entry -> new TreeMap<>(Map.of("path", entry.path(), "reason", entry.reason())))
                .toList();
    }
}
