package io.venation.transfer;

import io.venation.receipt.Suite;
import io.venation.store.RootedStore;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Contains the settings of a receiver.
 *
 * @param target      of the received files or objects.
 * @param accepts     returns whether a suite is accepted.
 * @param acceptsText describes the accepted suites, for error messages.
 * @param receipts    file for the receipts of a transfer, or null.
 * @param onEnd       called at the end of each transfer, on the receiving thread.
 */
public record ReceiveOptions(
        Target target, Predicate<Suite> accepts, String acceptsText, Path receipts, Consumer<TransferSummary> onEnd) {
    /** Target of the received files or objects. */
    public sealed interface Target {}

    /**
     * A directory that becomes a copy of one source.
     *
     * @param root     absolute path of a directory. If the source is a directory, its contents, mode and time become
     *     those of the root.
     * @param fileName bytes of the name below the root that a file gets; null if the source is a directory.
     */
    public record Folder(Path root, byte[] fileName) implements Target {}

    /**
     * A directory for any number of sources. Each source becomes a file or directory in it. A name belongs to the
     * source that sent it first.
     *
     * @param root absolute path of a directory.
     */
    public record Inbox(Path root) implements Target {}

    /**
     * A store for objects, whose roots are pinned.
     *
     * @param frames the store; the receiving thread is its writer from the agent's first turn until its close.
     * @param suite  of that store.
     */
    public record Store(RootedStore frames, Suite suite) implements Target {}
}
