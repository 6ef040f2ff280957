package io.venation.transfer;

import io.venation.file.FileTreeImporter;
import io.venation.receipt.Digest;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.function.LongConsumer;

/** Converts a file or directory to an object while it is sent. One thread: the sending agent. */
final class FileTreeSource implements ObjectSource {
    private final FileTreeImporter storer;

    FileTreeSource(
            final OfferWindow window,
            final Path source,
            final SendOptions options,
            final LongConsumer progress,
            final Consumer<String> onWarning) {
        storer = new FileTreeImporter(window, progress, onWarning);
        storer.begin(source, options.source(), options.omitted());
    }

    @Override
    public boolean step() {
        return storer.step();
    }

    @Override
    public Digest root() {
        return storer.stored().root();
    }

    @Override
    public long byteCount() {
        return storer.stored().bytes();
    }

    @Override
    public long fileCount() {
        return storer.stored().files();
    }

    @Override
    public void close() {
        storer.abandon();
    }
}
