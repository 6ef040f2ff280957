package io.venation.cli.internal.command.transfer;

import io.venation.cli.Console;
import io.venation.cli.Json;
import io.venation.cli.VenationMain;
import io.venation.cli.internal.process.Terminal;
import io.venation.cli.internal.text.Amount;
import io.venation.cli.internal.text.PathText;
import io.venation.transfer.TransferSummary;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;

/** Prints the result of a transfer. */
public final class TransferReport {
    private TransferReport() {}

    /** Prints the result. {@code label} precedes the text: what was transferred, and between which machines. */
    public static int print(
            final Console console, final String label, final TransferSummary summary, final boolean json) {
        if (json) {
            console.line(Json.of(fields(summary)));
        } else if (summary.ok()) {
            Terminal.exactLine(console, label + text(summary));
        }
        if (!summary.ok()) {
            console.error(summary.failure());
        }
        return summary.ok() ? VenationMain.EXIT_OK : VenationMain.EXIT_FAILURE;
    }

    /** Returns the name of the transferred file or directory. */
    public static String name(final TransferSummary summary) {
        return summary.name().isEmpty() ? "stored object" : summary.name();
    }

    private static Map<String, Object> fields(final TransferSummary summary) {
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
        fields.put("seconds", summary.seconds());
        fields.put("gb_per_s", summary.gigabytesPerSecond());
        fields.put("frames_per_s", summary.framesPerSecond());
        fields.put("rejected", summary.rejected());
        fields.put("kernel", summary.kernel());
        fields.put("chain_head", HexFormat.of().formatHex(summary.chainHead()));
        fields.put(PathText.FIELD, PathText.fields(summary.path()));
        fields.put("ok", summary.ok());
        return fields;
    }

    private static String text(final TransferSummary summary) {
        final String shared =
                summary.root() == null ? "" : String.format(Locale.ROOT, ", %,d shared", summary.shared());
        final String frames = Amount.frames(summary.frames()) + " verified" + shared;
        return Amount.moved(summary.bytes(), summary.files(), frames, summary.seconds())
                + ", kernel " + summary.kernel() + PathText.suffix(summary.path())
                + System.lineSeparator() + "chain head "
                + HexFormat.of().formatHex(summary.chainHead())
                + (summary.root() == null ? "" : System.lineSeparator() + summary.root());
    }
}
