package io.venation.snapshot;

import io.venation.graph.RootKind;
import io.venation.receipt.Digest;
import java.time.Instant;

/**
 * A named root at a point in time.
 *
 * @param digest   digest of the snapshot's own frame, which is a directory.
 * @param name     1..255 bytes of UTF-8 without slashes and control characters.
 * @param root     digest of the root.
 * @param kind     {@link RootKind#FILE}, {@link RootKind#DIRECTORY} or {@link RootKind#TREE}.
 * @param length   bytes of the file, entries of the directory or map.
 * @param sequence position of the store's journal when the snapshot was made. A replica follows the log from here.
 * @param created  time of the snapshot.
 */
public record Snapshot(
        Digest digest, String name, Digest root, RootKind kind, long length, long sequence, Instant created) {}
