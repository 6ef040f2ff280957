package io.venation.transfer;

import io.venation.file.internal.source.SourcePaths;
import io.venation.receipt.Digest;
import io.venation.store.FrameSource;
import java.nio.file.Path;

/** Describes what a {@link SendAgent} sends. */
public sealed interface TransferSource {
    /**
     * A file or directory.
     *
     * @param path       absolute path.
     * @param name       bytes of its name in an inbox.
     * @param overwrites whether to replace files that another source has sent under that name.
     */
    record Files(Path path, byte[] name, boolean overwrites) implements TransferSource {
        /**
         * Describes a source that keeps its name.
         *
         * @param path absolute path.
         */
        public Files(final Path path) {
            this(path, SourcePaths.name(path), false);
        }
    }

    /**
     * An object of a store. Only a receiver that stores objects accepts it.
     *
     * @param frames contains the frames of the object; called on the sending thread.
     * @param root   of the object.
     */
    record StoredObject(FrameSource frames, Digest root) implements TransferSource {}
}
