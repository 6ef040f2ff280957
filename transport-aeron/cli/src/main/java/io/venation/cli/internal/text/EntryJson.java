package io.venation.cli.internal.text;

import io.venation.cli.RawText;
import io.venation.object.DirectoryEntry;
import io.venation.receipt.Digest;
import java.util.LinkedHashMap;
import java.util.Map;

/** Describes an entry of a stored directory, for {@code venation store ls} and for the gateway. */
public final class EntryJson {
    private EntryJson() {}

    /** Returns the fields of an entry for JSON. */
    public static Map<String, Object> fields(final DirectoryEntry entry) {
        final Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("name", RawText.decode(entry.name().bytes()));
        switch (entry) {
            case final DirectoryEntry.File file -> put(fields, "file", file.mode(), file.length(), file.root());
            case final DirectoryEntry.Directory inner ->
                put(fields, "directory", inner.mode(), inner.length(), inner.root());
            case final DirectoryEntry.Tree tree -> {
                fields.put("kind", "tree");
                fields.put("length", tree.length());
                fields.put("root", tree.root().toString());
            }
            case final DirectoryEntry.Link link -> {
                fields.put("kind", "link");
                fields.put("text", RawText.decode(link.text().bytes()));
            }
        }
        fields.put("modified", entry.modified().toString());
        return fields;
    }

    private static void put(
            final Map<String, Object> fields, final String kind, final int mode, final long length, final Digest root) {
        fields.put("kind", kind);
        fields.put("mode", "%03o".formatted(mode));
        fields.put("length", length);
        fields.put("root", root.toString());
    }
}
