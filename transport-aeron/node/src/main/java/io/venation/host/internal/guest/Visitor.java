package io.venation.host.internal.guest;

import io.venation.guest.internal.ProofOfWork;
import io.venation.hashing.Kernels;
import io.venation.host.Invitation;
import io.venation.host.internal.connection.RequestConnection;
import io.venation.host.internal.runtime.NodeFiles;
import io.venation.ledger.internal.Beacon;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.time.LocalDate;
import java.util.Locale;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.agrona.ErrorHandler;

/**
 * Keeps this node a guest of a public network. Each day, it proves that it has worked for about a minute, on a thread with the lowest
 * priority. Thread-safe.
 */
public final class Visitor implements AutoCloseable {
    /** File with the last proof, so that a restart needs no new one. */
    private static final String PROOF = "proof";
    /** Time between two visits. The other node can have restarted, and forgotten its guests. */
    private static final long VISIT_NS = TimeUnit.MINUTES.toNanos(1);
    /** Pause after the first failure. It doubles with each other one. */
    private static final long FIRST_PAUSE_NS = TimeUnit.SECONDS.toNanos(1);

    private final Invitation entry;
    private final NodeFiles directory;
    private final int zeroBits;
    private final Digest self;
    private final ExtraCopies copies;
    private final ErrorHandler errors;
    private final Thread thread;
    /** The last proof: a beacon, then a nonce. Null before this process has one. */
    private byte[] proof;

    private volatile boolean isClosed;
    /** See {@link #status}. */
    private volatile Supplier<String> status;
    /** Nonces that were tried for the current proof. */
    private volatile long attemptCount;

    /**
     * Starts to work.
     *
     * @param entry    a node of the public network.
     * @param zeroBits of a valid proof.
     * @param lowerPriority lowers the priority of the calling thread.
     * @param errors   receives errors after which the visit continues.
     */
    public Visitor(
            final Invitation entry,
            final NodeFiles directory,
            final Digest self,
            final int zeroBits,
            final Runnable lowerPriority,
            final ErrorHandler errors)
            throws IOException {
        this.entry = entry;
        status = () -> "connects to " + entry.address();
        this.directory = directory;
        this.self = self;
        this.zeroBits = zeroBits;
        this.errors = errors;
        copies = new ExtraCopies(directory, ExtraCopies.LIST_MS, errors);
        thread = Thread.ofPlatform().daemon().name("guest").start(() -> run(lowerPriority));
    }

    private void run(final Runnable lowerPriority) {
        lowerPriority.run();
        long pauseNs = 0;
        while (!isClosed) {
            try {
                visit();
                pauseNs = VISIT_NS;
            } catch (final IOException | RuntimeException e) {
                status = e::getMessage;
                if (e instanceof RuntimeException) {
                    status = () -> "the visit to " + entry.address() + " has failed. The log of this node tells why";
                    errors.onError(e); // for example, the other node has sent an invalid day
                }
                copies.disconnect();
                pauseNs = Math.clamp(2 * pauseNs, FIRST_PAUSE_NS, VISIT_NS);
            }
            LockSupport.parkNanos(pauseNs);
        }
    }

    private RequestConnection connect() throws IOException {
        return new RequestConnection(null, entry.address(), directory.entryName(entry), directory.keys());
    }

    private void visit() throws IOException {
        final RequestConnection.Work work;
        try (RequestConnection client = connect()) {
            work = client.work();
        }
        if (work.day() == 0) {
            throw new IOException(entry.address() + " has not read the ledger yet");
        }
        final long nonce = nonce(work);
        try (RequestConnection client = connect()) { // a stranger is soon disconnected
            client.prove(work.beacon(), nonce);
        }
        copies.connect(entry, directory);
        final LocalDate lastDay = LocalDate.ofEpochDay(work.day() + Beacon.VALID_DAYS - 1);
        status = () -> "guest of " + entry.address() + " until the end of " + lastDay + " UTC, with extra copies of "
                + copies.count() + " frames";
    }

    /** Returns the proof of an earlier run, or null if there is none or its file is damaged. */
    private byte[] savedProof() {
        try {
            return directory.state(PROOF);
        } catch (final IOException e) {
            return null;
        }
    }

    /** Returns the nonce of a proof. Works for it if the last proof is for another beacon or another key. */
    private long nonce(final RequestConnection.Work work) throws IOException {
        final ProofOfWork proofs = new ProofOfWork(Kernels.select(), work.network(), zeroBits, ProofOfWork.BATCH_COUNT);
        proofs.open(work.beacon(), self);
        final byte[] last = proof == null ? savedProof() : proof;
        if (last != null && Digest.read(last, 0).equals(work.beacon())) {
            final long lastNonce = ByteBuffer.wrap(last).getLong(ReceiptLayout.DIGEST_LENGTH);
            if (proofs.check(lastNonce) != null) {
                return lastNonce;
            }
        }
        status = () -> String.format(
                Locale.ROOT,
                "works to be a guest of %s: %,d attempts, about %,d are necessary",
                entry.address(),
                attemptCount,
                1L << zeroBits);
        long nonce = ProofOfWork.NOT_FOUND;
        for (attemptCount = 0; nonce == ProofOfWork.NOT_FOUND; attemptCount += ProofOfWork.BATCH_COUNT) {
            if (isClosed) {
                throw new IOException("closed");
            }
            nonce = proofs.find(attemptCount);
        }
        proof = new byte[ReceiptLayout.DIGEST_LENGTH + Long.BYTES];
        work.beacon().write(proof, 0);
        ByteBuffer.wrap(proof).putLong(ReceiptLayout.DIGEST_LENGTH, nonce);
        try {
            directory.state(PROOF, proof);
        } catch (final IOException e) {
            errors.onError(e); // only a restart needs the file
        }
        return nonce;
    }

    /** Describes the visit, in one line for the user. */
    public String status() {
        return status.get();
    }

    @Override
    public void close() {
        isClosed = true;
        thread.interrupt();
        copies.close();
    }
}
