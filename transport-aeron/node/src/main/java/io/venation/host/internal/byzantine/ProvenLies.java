package io.venation.host.internal.byzantine;

import io.venation.consensus.internal.Evidence;
import io.venation.internal.PrivateFiles;
import io.venation.node.Certificate;
import io.venation.receipt.Digest;
import io.venation.security.NodeId;
import io.venation.store.internal.StoreFiles;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.agrona.ErrorHandler;

/** Stores the proofs that members of the ledger have lied, one file for each of them. Thread-safe. */
public final class ProvenLies {
    private static final String SUFFIX = ".evidence";

    private final Path directory;
    private final ErrorHandler errors;
    private final Map<Digest, String> lies = new ConcurrentHashMap<>();

    /**
     * Reads the proofs of earlier runs.
     *
     * @param directory of the files. It need not exist.
     * @param errors    receives each new proof, because the user must know it.
     */
    public ProvenLies(final Path directory, final ErrorHandler errors) throws IOException {
        this.directory = directory;
        this.errors = errors;
        if (Files.exists(directory)) {
            try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "*" + SUFFIX)) {
                for (final Path file : files) {
                    read(file);
                }
            }
        }
    }

    /** Ignores a damaged proof, which could accuse another node. The next proof against the same node replaces the file. */
    private void read(final Path file) throws IOException {
        try {
            final Evidence evidence = Evidence.parse(Files.readAllBytes(file));
            if (evidence.isValid(Certificate::isValid)) {
                put(evidence, file);
                return;
            }
        } catch (final IllegalArgumentException e) {
            // reported below
        }
        errors.onError(new IOException(file + ": is damaged, so the node ignores this proof. Delete it"));
    }

    private String put(final Evidence evidence, final Path file) {
        final String lie = evidence.lie() + ", " + file;
        lies.put(evidence.liar(), lie);
        return lie;
    }

    /** Returns what each node has done, and the file that proves it. */
    public Map<Digest, String> all() {
        return Map.copyOf(lies);
    }

    boolean isKnown(final Digest liar) {
        return lies.containsKey(liar);
    }

    /** Stores a proof, unless there is one against the same node. */
    void add(final Evidence evidence) {
        if (isKnown(evidence.liar())) {
            return;
        }
        final NodeId liar = NodeId.of(evidence.liar());
        final Path file = directory.resolve(liar + SUFFIX);
        try {
            PrivateFiles.createDirectories(directory);
            StoreFiles.PLAIN.replace(file, ByteBuffer.wrap(evidence.toBytes()));
            errors.onError(new IOException("node " + liar + " has lied: " + put(evidence, file)));
        } catch (final IOException e) {
            errors.onError(e);
        }
    }
}
