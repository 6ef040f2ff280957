package io.venation.host.internal.byzantine;

import io.venation.consensus.internal.Branches;
import io.venation.internal.PrivateFiles;
import io.venation.ledger.Epoch;
import io.venation.node.internal.Message;
import io.venation.receipt.Digest;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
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
public final class CertificateFiles implements AutoCloseable {
    private static final String SUFFIX = ".certificates";

    private final Path directory;
    private final Digest network;
    private final ErrorHandler errors;

    /** The open file and its epoch, or null. */
    private FileChannel file;

    private Epoch opened;
    private long length;
    private boolean hasFailed;

    public CertificateFiles(final Path directory, final Digest network, final ErrorHandler errors) {
        this.directory = directory;
        this.network = network;
        this.errors = errors;
    }

    /** Appends a certificate. If the disk fails, reports it once, and tries again with the next one. */
    void add(final Epoch epoch, final Message certificate) {
        try {
            if (!epoch.equals(opened)) {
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

    private void open(final Epoch epoch) throws IOException {
        close();
        PrivateFiles.createDirectories(directory);
        deleteOld(epoch.number()); // first, because the disk can be full
        file = StoreFiles.open(
                directory.resolve(epoch.number() + SUFFIX),
                StandardOpenOption.CREATE,
                StandardOpenOption.WRITE,
                LinkOption.NOFOLLOW_LINKS);
        length = 0;
        write(Branches.header(network, epoch)); // also repairs a damaged one
        if (file.size() > length) {
            length = file.size();
            write(""); // the last line can be cut off
        }
        opened = epoch;
    }

    /** Deletes the files before an epoch, except the last one. */
    private void deleteOld(final long epoch) throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            files.filter(each -> number(each) > 0 && number(each) < epoch)
                    .sorted(Comparator.comparingLong(CertificateFiles::number).reversed())
                    .skip(1)
                    .forEach(old -> old.toFile().delete()); // if this fails, the next epoch tries again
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
        opened = null;
    }
}
