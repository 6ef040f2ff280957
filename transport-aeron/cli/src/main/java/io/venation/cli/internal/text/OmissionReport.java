package io.venation.cli.internal.text;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.process.Console;
import io.venation.file.OmittedEntries;
import java.util.List;

/** Reports the entries that a command has not copied: on standard error, in JSON and in the exit code. */
public final class OmissionReport {
    private OmissionReport() {}

    /** Returns a collector that prints each entry on standard error at once. */
    public static OmittedEntries collector(final Console console) {
        return new OmittedEntries(console::error);
    }

    /** Contains the fields of {@code --json} that describe the omissions. Only a command that copies has entries. */
    public record Omissions(
            boolean isComplete,
            long failedCount,
            @Json.Inline Entries entries) {
        /** Describes a stored object which lacks so many entries of its source. */
        public static Omissions of(final long failedCount) {
            return new Omissions(failedCount == 0, failedCount, null);
        }

        public static Omissions of(final OmittedEntries omitted) {
            return new Omissions(omitted.failedCount() == 0, omitted.failedCount(), Entries.of(omitted));
        }
    }

    /** Lists the omitted entries. */
    public record Entries(List<OmittedEntries.Entry> failed, long skippedCount, List<OmittedEntries.Entry> skipped) {
        public static Entries of(final OmittedEntries omitted) {
            return new Entries(omitted.failed(), omitted.skippedCount(), omitted.skipped());
        }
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
            console.error("incomplete: " + Amount.count(uncopiedCount, "entry")
                    + " not copied. Remove the cause and run the command again, or " + remedy);
        }
        if (omitted.failedDeletionCount() > 0) {
            console.error("incomplete: the target keeps surplus entries. Remove the cause and run the command again");
        }
        return VenationMain.EXIT_INCOMPLETE;
    }

    /** Reports if a stored object lacks entries of its source, and returns the exit code of a command that uses it. */
    public static int finish(final Console console, final String object, final long failedCount) {
        if (failedCount > 0) {
            console.error(object + " is incomplete: " + Amount.count(failedCount, "entry")
                    + " of its source could not be stored");
        }
        return failedCount > 0 ? VenationMain.EXIT_INCOMPLETE : VenationMain.EXIT_OK;
    }
}
