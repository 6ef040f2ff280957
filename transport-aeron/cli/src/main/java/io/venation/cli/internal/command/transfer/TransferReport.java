package io.venation.cli.internal.command.transfer;

import io.venation.cli.VenationMain;
import io.venation.cli.internal.process.Console;
import io.venation.cli.internal.process.RawText;
import io.venation.cli.internal.process.Terminal;
import io.venation.cli.internal.text.Amount;
import io.venation.cli.internal.text.Json;
import io.venation.cli.internal.text.OmissionReport;
import io.venation.cli.internal.text.OmissionReport.Entries;
import io.venation.cli.internal.text.OmissionReport.Omissions;
import io.venation.cli.internal.text.PathText;
import io.venation.file.OmittedEntries;
import io.venation.receipt.Digest;
import io.venation.transfer.TransferDetails;
import io.venation.transfer.TransferSummary;
import io.venation.transfer.internal.TransferFeature;
import java.util.HexFormat;
import java.util.Locale;
import java.util.Map;

/** Prints the result of a transfer. A label precedes the text: what was transferred, and between which machines. */
public record TransferReport(TransferSummary summary, TransferDetails details) {
    /** Prints the result of a sender, and returns the exit code. */
    public int printSent(final Console console, final String label, final OmittedEntries omitted, final boolean json) {
        print(console, has(TransferFeature.DRY_RUN) ? "" : label, omitted.failedCount(), Entries.of(omitted), json);
        return summary.ok() ? OmissionReport.finish(console, omitted) : VenationMain.EXIT_FAILURE;
    }

    /** Prints the result of a receiver. */
    public void printReceived(final Console console, final boolean json) {
        final String label = name() + " from " + summary.peer() + ": ";
        print(console, label, details.failedEntries(), null, json);
        if (summary.ok() && !isComplete()) {
            final String problem = has(TransferFeature.DELETE)
                    ? "entries were not copied or not deleted"
                    : Amount.count(details.failedEntries(), "entry") + " not copied";
            console.error(label + "incomplete: " + problem + ". The sender's output has the list");
        }
    }

    /** Prints a change that a dry run has found. */
    static void print(final Console console, final byte[] relative, final boolean isDeletion, final boolean json) {
        final String action = isDeletion ? "delete" : "copy";
        final String path = RawText.decode(relative);
        record Change(String action, String path) {}
        console.line(json ? Json.of(new Change(action, path)) : action + " " + path);
    }

    private void print(
            final Console console,
            final String label,
            final long failedCount,
            final Entries entries,
            final boolean json) {
        if (json) {
            console.line(json(new Omissions(isComplete(), failedCount, entries)));
        } else if (summary.ok()) {
            Terminal.exactLine(
                    console, label + (has(TransferFeature.DRY_RUN) ? "dry run: nothing was changed" : text()));
        }
        if (!summary.ok()) {
            console.error(summary.failure());
        }
    }

    /** Returns the name of the transferred file or directory. */
    public String name() {
        return summary.name().isEmpty() ? "stored object" : summary.name();
    }

    /** Returns whether the transfer has succeeded for all entries. */
    public boolean isComplete() {
        return summary.ok() && details.failedEntries() == 0;
    }

    private boolean has(final TransferFeature feature) {
        return details.features().contains(feature);
    }

    private String json(final Omissions omissions) {
        record Copied(String peer, String name, long bytes, long files, long frames) {}
        record Changes(Long framesShared, Digest root, Boolean isDryRun, Long filesUnchanged, Long deleted) {}
        record Speed(long sentBytes, double seconds, double gbPerS, double framesPerS) {}
        record Checks(long rejected, String kernel, String chainHead, PathText.Fields networkPath) {}
        final boolean isDryRun = has(TransferFeature.DRY_RUN);
        final boolean isIncremental = has(TransferFeature.INCREMENTAL) && !isDryRun;
        final String chainHead = HexFormat.of().formatHex(summary.chainHead());
        return Json.merged(
                new Copied(summary.peer(), summary.name(), summary.bytes(), summary.files(), summary.frames()),
                new Changes(
                        summary.root() != null || isIncremental ? summary.shared() : null,
                        summary.root(),
                        isDryRun ? true : null,
                        isIncremental ? details.unchangedFiles() : null,
                        has(TransferFeature.DELETE) ? details.deletedEntries() : null),
                new Speed(
                        details.sentBytes(),
                        summary.seconds(),
                        summary.gigabytesPerSecond(),
                        summary.framesPerSecond()),
                new Checks(summary.rejected(), summary.kernel(), chainHead, PathText.fields(summary.path())),
                omissions,
                Map.of("ok", isComplete()));
    }

    private String changes() {
        final StringBuilder text = new StringBuilder();
        if (has(TransferFeature.INCREMENTAL)) {
            text.append(String.format(
                    Locale.ROOT,
                    "%n%s sent; %s not read or verified in this run",
                    Amount.of(details.sentBytes()),
                    Amount.count(details.unchangedFiles(), "unchanged file")));
        }
        if (has(TransferFeature.DELETE)) {
            text.append(System.lineSeparator())
                    .append(Amount.count(details.deletedEntries(), "entry"))
                    .append(" deleted");
        }
        return text.toString();
    }

    private String text() {
        final String shared = summary.root() == null && summary.shared() == 0
                ? ""
                : String.format(Locale.ROOT, ", %,d shared", summary.shared());
        final String frames = Amount.frames(summary.frames()) + " verified" + shared;
        return Amount.moved(summary.bytes(), summary.files(), frames, summary.seconds())
                + ", kernel " + summary.kernel() + PathText.suffix(summary.path()) + changes()
                + System.lineSeparator() + "chain head "
                + HexFormat.of().formatHex(summary.chainHead())
                + (summary.root() == null ? "" : System.lineSeparator() + summary.root());
    }
}
