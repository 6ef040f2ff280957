package io.venation.host;

import io.venation.consensus.Branches;
import io.venation.consensus.Scope;
import io.venation.node.Message;
import io.venation.store.StoreFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Comparator;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.ErrorHandler;

/**
 * Records the certificates of a member that trusts nobody, one file for each epoch. {@link Branches} defines the lines. A loss of power can
 * remove the last ones, because agreement does not depend on them. One thread, that of the ledger.
 */
final class CertificateFiles implements AutoCloseable {
    private static final String SUFFIX = ".certificates";

    /** The files of the latest epochs stay. */
    private static final int KEPT_COUNT = 2;

    private final Path directory;
    private final ErrorHandler errors;

    /** The open file and its epoch, or null. */
    private FileChannel file;

    private Scope scope;
    private long length;
    private boolean hasFailed;

    CertificateFiles(final Path directory, final ErrorHandler errors) {
        this.directory = directory;
        this.errors = errors;
    }

    /** Appends a certificate. If the disk fails, reports it once, and tries again with the next one. */
    void add(final Scope epoch, final Message certificate) {
        try {
            if (!epoch.equals(scope)) {
                open(epoch);
            }
            write(Branches.line(certificate));
            hasFailed = false;
        } catch (final IOException e) {
            close();
            if (!hasFailed) {
                errors.onError(new IOException(directory + ": cannot record a certificate: " + e.getMessage(), e));
            }
            hasFailed = true;
        }
    }

    private void open(final Scope epoch) throws IOException {
        close();
        Files.createDirectories(directory);
        file = StoreFiles.open(
                directory.resolve(epoch.epoch() + SUFFIX), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        length = file.size();
        if (length <= Branches.header(epoch).length()) {
            length = 0;
        }
        write(length == 0 ? Branches.header(epoch) : ""); // the last line can be cut off
        scope = epoch;
        try (Stream<Path> files = Files.list(directory)) {
            for (final Path old : files.filter(each -> number(each) > 0)
                    .sorted(Comparator.comparingLong(CertificateFiles::number).reversed())
                    .skip(KEPT_COUNT)
                    .toList()) {
                Files.delete(old);
            }
        }
    }

    /** Returns the epoch of a file, or 0 for other files. */
    private static long number(final Path path) {
        final String name = path.getFileName().toString();
        return name.matches("\\d{1,18}\\" + SUFFIX) ? Long.parseLong(name.replace(SUFFIX, "")) : 0;
    }

    private void write(final String line) throws IOException {
        StoreFiles.write(file, ByteBuffer.wrap((line + "\n").getBytes(StandardCharsets.US_ASCII)), length);
        length += line.length() + 1;
    }

    @Override
    public void close() {
        CloseHelper.quietClose(file);
        file = null;
        scope = null;
    }
}
