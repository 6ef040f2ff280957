package io.venation.cli.internal.command.transfer;

import io.venation.cli.Console;
import io.venation.cli.Json;
import io.venation.cli.RawText;
import io.venation.cli.VenationMain;
import io.venation.cli.internal.process.Terminal;
import io.venation.cli.internal.text.Amount;
import io.venation.cli.internal.text.OmissionReport;
import io.venation.cli.internal.text.PathText;
import io.venation.file.OmittedEntries;
import io.venation.transfer.TransferDetails;
import io.venation.transfer.TransferFeature;
import io.venation.transfer.TransferSummary;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;

/** Prints the result of a transfer. A label precedes the text: what was transferred, and between which machines. */
public record TransferReport(TransferSummary summary, TransferDetails details) {
    /** Prints the result of a sender, and returns the exit code. */
    public int printSent(final Console console, final String label, final OmittedEntries omitted, final boolean json) {
        print(console, has(TransferFeature.DRY_RUN) ? "" : label, OmissionReport.fields(omitted), json);
        return summary.ok() ? OmissionReport.finish(console, omitted) : VenationMain.EXIT_FAILURE;
    }

    /** Prints the result of a receiver. */
    public void printReceived(final Console console, final boolean json) {
        final String label = name() + " from " + summary.peer() + ": ";
        print(console, label, Map.of("failed_count", details.failedEntries()), json);
        if (summary.ok() && !isComplete()) {
            final String problem = has(TransferFeature.DELETE)
                    ? "entries were not copied or not deleted"
                    : OmissionReport.count(details.failedEntries()) + " not copied";
            console.error(label + "incomplete: " + problem + ". The sender's output has the list");
        }
    }

    /** Prints a change that a dry run has found. */
    static void print(final Console console, final byte[] relative, final boolean isDeletion, final boolean json) {
        final String action = isDeletion ? "delete" : "copy";
        final String path = RawText.decode(relative);
        console.line(json ? Json.of(new TreeMap<>(Map.of("action", action, "path", path))) : action + " " + path);
    }

    private void print(
            final Console console, final String label, final Map<String, Object> omissions, final boolean json) {
        if (json) {
            console.line(Json.of(fields(omissions)));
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

    private Map<String, Object> fields(final Map<String, Object> omissions) {
        final Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("peer", summary.peer());
        fields.put("name", summary.name());
        fields.put("bytes", summary.bytes());
        fields.put("files", summary.files());
        fields.put("frames", summary.frames());
        if (summary.root() != null) {
            fields.put("frames_shared", summary.shared());
            fields.put("root", summary.root().toString());
        }
        if (has(TransferFeature.DRY_RUN)) {
            fields.put("dry_run", true);
        } else if (has(TransferFeature.INCREMENTAL)) {
            fields.put("frames_shared", summary.shared());
            fields.put("files_unchanged", details.unchangedFiles());
        }
        if (has(TransferFeature.DELETE)) {
            fields.put("deleted", details.deletedEntries());
        }
        fields.put("sent_bytes", details.sentBytes());
        fields.put("seconds", summary.seconds());
        fields.put("gb_per_s", summary.gigabytesPerSecond());
        fields.put("frames_per_s", summary.framesPerSecond());
        fields.put("rejected", summary.rejected());
        fields.put("kernel", summary.kernel());
        fields.put("chain_head", HexFormat.of().formatHex(summary.chainHead()));
        fields.put(PathText.FIELD, PathText.fields(summary.path()));
        fields.putAll(omissions);
        fields.put("complete", isComplete());
        fields.put("ok", isComplete());
        return fields;
    }

    private String changes() {
        final StringBuilder text = new StringBuilder();
        if (has(TransferFeature.INCREMENTAL)) {
            text.append(String.format(
                    Locale.ROOT,
                    "%n%s sent; %,d unchanged file%s not read or verified in this run",
                    Amount.of(details.sentBytes()),
                    details.unchangedFiles(),
                    details.unchangedFiles() == 1 ? "" : "s"));
        }
        if (has(TransferFeature.DELETE)) {
            text.append(System.lineSeparator())
                    .append(OmissionReport.count(details.deletedEntries()))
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
