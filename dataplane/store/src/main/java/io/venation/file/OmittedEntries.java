package io.venation.file;

import io.venation.file.internal.Failures;
import io.venation.frame.internal.PrintableText;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;

/**
 * Collects the entries that a job has not copied, except excluded ones. A <em>skipped</em> entry is a FIFO, socket or
 * device, and has no contents to lose. A <em>failed</em> entry makes the job incomplete. Any thread.
 */
public final class OmittedEntries {
    /** Each list keeps this many entries. Further entries are only counted and passed on as warnings. */
    public static final int LIST_LIMIT = 1_000;

    /**
     * Describes an omitted entry.
     *
     * @param path   relative to the source, as UTF-8; other bytes are written as {@code \xNN}.
     * @param reason in words.
     */
    public record Entry(String path, String reason) {}

    private final Consumer<String> onWarning;
    private final List<Entry> skipped = new ArrayList<>();
    private final List<Entry> failed = new ArrayList<>();
    private long skippedCount;
    private long failedCount;
    private long failedDeletionCount;

    /** Creates a collector that gives no warnings. */
    public OmittedEntries() {
        this(_ -> {});
    }

    /** Creates a collector that passes one printable line for each entry to {@code onWarning}. */
    public OmittedEntries(final Consumer<String> onWarning) {
        this.onWarning = onWarning;
    }

    /** Adds an entry whose absence leaves the job complete. */
    public synchronized void skip(final byte[] relative, final String reason) {
        skippedCount++;
        add(skipped, "skipped: " + text(relative), new Entry(text(relative), reason));
    }

    /** Adds an entry whose absence makes the job incomplete, or a receiver's report of surplus entries that stay. */
    public synchronized void fail(final byte[] relative, final String reason) {
        failedCount++;
        final Entry entry = new Entry(text(relative), reason);
        if (Failures.concernsDeletion(reason)) {
            failedDeletionCount++;
            add(failed, entry.path().equals(".") ? "not deleted" : "not deleted: " + entry.path(), entry);
        } else {
            add(failed, "not copied: " + entry.path(), entry);
        }
    }

    private void add(final List<Entry> list, final String label, final Entry entry) {
        if (list.size() < LIST_LIMIT) {
            list.add(entry);
        }
        onWarning.accept(PrintableText.of(label + ": " + entry.reason()));
    }

    private static String text(final byte[] path) {
        final CharsetDecoder decoder = StandardCharsets.UTF_8.newDecoder();
        final ByteBuffer bytes = ByteBuffer.wrap(path);
        final CharBuffer text = CharBuffer.allocate(path.length * "\\xNN".length());
        while (decoder.decode(bytes, text, true).isError()) {
            text.put("\\x%02x".formatted(bytes.get()));
        }
        return text.flip().toString();
    }

    /** Removes all entries, before a job reads its source again. */
    public synchronized void clear() {
        skipped.clear();
        failed.clear();
        skippedCount = 0;
        failedCount = 0;
        failedDeletionCount = 0;
    }

    /** Returns whether no entry has failed. */
    public synchronized boolean isComplete() {
        return failedCount == 0;
    }

    public synchronized long skippedCount() {
        return skippedCount;
    }

    public synchronized long failedCount() {
        return failedCount;
    }

    /** Returns the part of {@link #failedCount} that concerns surplus entries. One such failure can stand for many entries. */
    public synchronized long failedDeletionCount() {
        return failedDeletionCount;
    }

    /** Returns the first {@link #LIST_LIMIT} skipped entries. */
    public synchronized List<Entry> skipped() {
        return List.copyOf(skipped);
    }

    /** Returns the first {@link #LIST_LIMIT} failed entries. */
    public synchronized List<Entry> failed() {
        return List.copyOf(failed);
    }
}
