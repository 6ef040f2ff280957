package io.venation.cam.internal;

import io.venation.internal.codec.cam.OpenUploadDecoder;
import io.venation.internal.codec.cam.OpenUploadEncoder;
import io.venation.ledger.CertifiedMap;
import io.venation.ledger.OrderedMap;
import io.venation.receipt.Digest;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.agrona.concurrent.UnsafeBuffer;

/** The open uploads in a {@link StoreLedger}. Users can see only the hashes of their secrets. */
public final class OpenUploads {
    private static final char KIND = 'u';

    private final OrderedMap entries;
    private final long uploadMs;

    /**
     * Creates an object for the entries of a ledger.
     *
     * @param uploadMs time until an upload expires.
     */
    OpenUploads(final OrderedMap entries, final long uploadMs) {
        this.entries = entries;
        this.uploadMs = uploadMs;
    }

    /** Returns the hashes of the open uploads in a certified state of the ledger. */
    public static List<Digest> all(final CertifiedMap ledger) {
        final List<Digest> uploads = new ArrayList<>();
        final byte[] prefix = StoreLedger.key(KIND);
        ledger.scan(prefix, (key, value) -> uploads.add(Digest.read(key, prefix.length)));
        return uploads;
    }

    public static Digest hash(final Digest secret) {
        return Digest.of(secret.toBytes());
    }

    /** Returns the key of the upload to which a command belongs. */
    static byte[] key(final StoreCommand command) {
        return StoreLedger.key(KIND, hash(command.secret()));
    }

    /** Returns whether the entry of an upload exists, and has the number that a command expects. */
    static boolean matches(final byte[] upload, final StoreCommand command) {
        return upload != null
                && (command.number() == 0 || command.number() == decoder(upload).sweep());
    }

    private static OpenUploadDecoder decoder(final byte... upload) {
        return new OpenUploadDecoder()
                .wrap(new UnsafeBuffer(upload), 0, OpenUploadDecoder.BLOCK_LENGTH, OpenUploadDecoder.SCHEMA_VERSION);
    }

    /** Adds an upload whose frames have a sweep number. */
    void add(final byte[] key, final long sweep, final long logTimeMs) {
        final byte[] value = new byte[OpenUploadEncoder.BLOCK_LENGTH];
        new OpenUploadEncoder().wrap(new UnsafeBuffer(value), 0).sweep(sweep).openedMs(logTimeMs);
        entries.set(key, value);
    }

    /** Ends all uploads, and adds one that protects all frames until it expires. No secret has its key, so no user can end it. */
    void replaceAll(final long logTimeMs) {
        entries.scan(StoreLedger.key(KIND), Integer.MAX_VALUE).keySet().forEach(key -> entries.set(key, null));
        add(StoreLedger.key(KIND, StoreCommand.NONE), 1, logTimeMs);
    }

    /**
     * Ends the expired uploads.
     *
     * @param next number of the next sweep.
     * @return the lowest number of the others, or the next one.
     */
    long expire(final long next, final long logTimeMs) {
        long lowest = next;
        for (final Map.Entry<byte[], byte[]> upload :
                entries.scan(StoreLedger.key(KIND), Integer.MAX_VALUE).entrySet()) {
            final OpenUploadDecoder decoder = decoder(upload.getValue());
            if (logTimeMs - decoder.openedMs() < uploadMs) {
                lowest = Math.min(lowest, decoder.sweep());
            } else {
                entries.set(upload.getKey(), null);
            }
        }
        return lowest;
    }
}
