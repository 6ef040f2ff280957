package io.venation.cli.internal.text;

import io.venation.cli.internal.process.RawText;
import io.venation.object.DirectoryEntry;
import io.venation.receipt.Digest;
import java.time.Instant;

/**
 * Describes an entry of a stored directory, for {@code venation store ls} and for the gateway.
 *
 * @param mode in octal; null for an ordered map and a link.
 * @param text the target of a link, which has neither a length nor a root.
 */
public record EntryJson(
        String name, String kind, String mode, Long length, Digest root, String text, Instant modified) {
    public static EntryJson of(final DirectoryEntry entry) {
        final String name = RawText.decode(entry.name().bytes());
        final Instant time = entry.modified();
        return switch (entry) {
            case final DirectoryEntry.File file ->
                new EntryJson(name, "file", octal(file.mode()), file.length(), file.root(), null, time);
            case final DirectoryEntry.Directory inner ->
                new EntryJson(name, "directory", octal(inner.mode()), inner.length(), inner.root(), null, time);
            case final DirectoryEntry.Tree tree ->
                new EntryJson(name, "tree", null, tree.length(), tree.root(), null, time);
            case final DirectoryEntry.Link link ->
                new EntryJson(
                        name,
                        "link",
                        null,
                        null,
                        null,
                        RawText.decode(link.text().bytes()),
                        time);
        };
    }

    private static String octal(final int mode) {
        return "%03o".formatted(mode);
    }
}
