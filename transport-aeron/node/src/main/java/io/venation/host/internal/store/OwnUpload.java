package io.venation.host.internal.store;

import io.venation.cam.DeduplicationNetwork.Result.Stored;
import io.venation.cam.internal.StoreCommand;
import io.venation.cam.internal.StoreLedger;
import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.graph.internal.NodeKinds;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.security.SecureRandom;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiPredicate;

/**
 * The upload of a {@link NetworkStoreClient}. The first put opens it in the ledger, and a command that adds a root ends it.
 *
 * <p>If a put fails, {@link #force} reports it, or else the next put. Another upload begins after that. See {@link #isWhole}.
 *
 * <p>One thread. {@link #force}, {@link #position} and {@link #durablePosition} may be called from others.
 */
final class OwnUpload {
    /** Frames that an upload remembers, so that it offers them only once. */
    static final int KNOWN_LIMIT = 1 << 22;

    /** An upload in the ledger. */
    private static final class Entry {
        /** Ends the upload. Null for the marks of a sweep, which have no root. */
        private final Digest secret;

        private final long sweep;
        private final AtomicReference<Throwable> failure = new AtomicReference<>();
        private volatile boolean isReported;

        Entry(final Digest secret, final long sweep) {
            this.secret = secret;
            this.sweep = sweep;
        }

        void check() {
            final Throwable failed = failure.get();
            if (failed != null) {
                isReported = true;
                throw new UncheckedIOException(new IOException(failed.getMessage(), failed));
            }
        }
    }

    private final StoreAccess access;
    private final int knownLimit;
    private final SecureRandom random = new SecureRandom();
    /** Frames of the current upload, except those that this object has forgotten. */
    private final Set<Digest> offered = new HashSet<>();

    /** Frames to which those of the upload refer, and which it has not offered. A changed tree shares them with the old one. */
    private final Set<Digest> lacking = new HashSet<>();

    /** Secrets of the uploads that can be open in the ledger. */
    private final Set<Digest> secrets = new HashSet<>();

    /** Secrets whose OPEN command has had no answer. The ledger can still receive this command. */
    private final Set<Digest> unanswered = new HashSet<>();

    private boolean hasForgotten;
    private boolean isAfterFailure;
    /** Null if there is none. */
    private volatile Entry current;

    /** Numbers of the puts without a result. They can end in any order. Its lock guards it. */
    private final NavigableSet<Long> unfinished = new TreeSet<>();

    private final AtomicReference<Stored> fewest = new AtomicReference<>();
    private volatile long putCount;
    private long finishedCount;
    private long frameCount;

    /**
     * Creates an object without an upload.
     *
     * @param knownLimit frames that an upload remembers.
     */
    OwnUpload(final StoreAccess access, final int knownLimit) {
        this.access = access;
        this.knownLimit = knownLimit;
    }

    /** Begins the upload of the marks of a sweep. The sweep after the next one frees its frames. */
    void begin(final long sweep) {
        current = new Entry(null, sweep);
    }

    /**
     * Returns whether there is an upload. First ends one whose failure was reported.
     *
     * @throws UncheckedIOException if a put has failed, and no call has reported this yet.
     */
    boolean isOpen() {
        if (current != null && current.isReported) {
            isAfterFailure = true;
            abort();
        } else if (current != null) {
            current.check();
        }
        return current != null;
    }

    /**
     * Returns whether this upload has offered a root, and all frames below it. After a failure, the frames of an earlier upload can be
     * missing. If the upload has forgotten frames, it cannot check the later references.
     */
    boolean isWhole(final Digest root) {
        return current != null && !isAfterFailure && lacking.isEmpty() && (hasForgotten || offered.contains(root));
    }

    private void abort() {
        final Digest secret = current.secret;
        forget();
        if (secret != null) {
            try {
                access.submit(StoreCommand.abort(secret));
                secrets.remove(secret);
            } catch (final IOException e) {
                // a sweep ends the upload a day later
            }
        }
    }

    private void forget() {
        current = null;
        offered.clear();
        lacking.clear();
        hasForgotten = false;
    }

    /** Implements {@link NetworkStoreClient#putVerified}. */
    long put(final long frames, final long stride, final int count, final long mask, final long digests) {
        if (count > 0 && !isOpen()) {
            open(); // first, because it can fail
        }
        final Map<Digest, byte[]> added = new HashMap<>();
        long fresh = 0;
        for (int i = 0; i < count; i++) {
            final Digest digest = Digest.read(digests + (long) i * ReceiptLayout.DIGEST_LENGTH);
            if ((mask >>> i & 1) != 0 && offered.add(digest)) {
                fresh |= 1L << i;
                final byte[] bytes = new byte[LatticeFrame.LENGTH];
                OffHeap.get(frames + i * stride, bytes, 0, bytes.length);
                added.put(digest, bytes);
                lacking.remove(digest);
                addReferences(frames + i * stride);
            }
        }
        if (fresh != 0) {
            frameCount += added.size();
            final long number = putCount + 1;
            synchronized (unfinished) {
                unfinished.add(number);
            }
            putCount = number;
            final Entry upload = current;
            access.put(upload.sweep, upload.secret == null, added)
                    .whenComplete((stored, error) -> finishPut(number, upload, stored, error));
            if (offered.size() > knownLimit) {
                offered.clear();
                hasForgotten = true;
            }
        }
        return fresh;
    }

    private void addReferences(final long frame) {
        if (!hasForgotten && NodeKinds.hasReferences(frame)) {
            NodeKinds.references(frame, (target, kind, level, length) -> {
                final Digest below = Digest.read(target);
                if (!offered.contains(below)) {
                    lacking.add(below);
                }
            });
        }
    }

    private void open() {
        final Digest secret = new Digest(random.nextLong(), random.nextLong(), random.nextLong(), random.nextLong());
        final long sweep;
        secrets.add(secret);
        try {
            sweep = access.submit(StoreCommand.open(secret));
        } catch (final IOException e) {
            unanswered.add(secret);
            throw new UncheckedIOException(e);
        }
        if (sweep == StoreLedger.REFUSED) {
            throw new UncheckedIOException(new IOException("the ledger has not opened the upload. Try again"));
        }
        current = new Entry(secret, sweep);
    }

    private void finishPut(final long number, final Entry upload, final Stored stored, final Throwable error) {
        if (error == null) {
            fewest.accumulateAndGet(stored, (old, next) -> old == null || next.copies() < old.copies() ? next : old);
        } else {
            upload.failure.compareAndSet(null, error);
        }
        synchronized (unfinished) {
            unfinished.remove(number);
            finishedCount++;
            unfinished.notifyAll();
        }
    }

    /** Returns whether all puts up to a number have a result. */
    private boolean isFinished(final long number) {
        synchronized (unfinished) {
            return unfinished.floor(number) == null;
        }
    }

    /** Returns whether this upload has offered a frame, and remembers it. */
    boolean contains(final Digest frame) {
        return offered.contains(frame);
    }

    /** Returns whether this upload has offered more frames than it remembers. */
    boolean hasForgotten() {
        return hasForgotten;
    }

    /** Implements {@link NetworkStoreClient#force}. */
    void force() {
        final Entry upload = current;
        final long target = putCount;
        synchronized (unfinished) {
            while (!isFinished(target)) {
                final long before = finishedCount;
                try {
                    unfinished.wait(StoreAccess.SILENCE_MS);
                } catch (final InterruptedException e) {
                    throw ParallelReads.interrupted();
                }
                if (finishedCount == before) {
                    throw ParallelReads.silent();
                }
            }
        }
        if (upload != null) {
            upload.check();
        }
    }

    long position() {
        return putCount;
    }

    long durablePosition() {
        final Entry upload = current;
        final long position = putCount;
        return isFinished(position) && (upload == null || upload.failure.get() == null) ? position : 0;
    }

    /** Implements {@link NetworkStoreClient#copies}. */
    Optional<Stored> copies() {
        return Optional.ofNullable(fewest.get());
    }

    /** Returns the number of frames that all uploads of this object have offered. */
    long frameCount() {
        return frameCount;
    }

    /**
     * Ends the upload with a root. If that fails, the ledger can have ended it anyway, so another one begins.
     *
     * @param command receives the secret and the sweep number of the upload. Returns whether the ledger has added the root.
     */
    void end(final BiPredicate<Digest, Long> command) {
        force();
        try {
            if (!command.test(current.secret, current.sweep)) {
                throw new UncheckedIOException(
                        new IOException(
                                "the upload has ended, because it took more than a day or the ledger was recovered. Put the files again"));
            }
        } catch (final UncheckedIOException e) {
            current.failure.set(e);
            current.isReported = true;
            throw e;
        }
        secrets.remove(current.secret);
        forget();
        isAfterFailure = false;
    }

    /** Implements {@link NetworkStoreClient#endUploads}. */
    boolean endAll(final StoreAccess other) throws IOException {
        for (final Digest secret : List.copyOf(secrets)) {
            if (other.submit(StoreCommand.abort(secret)) != StoreLedger.REFUSED || !unanswered.contains(secret)) {
                secrets.remove(secret);
            }
        }
        return secrets.isEmpty();
    }

    /** Ends the upload without a root. */
    void close() {
        if (current != null) {
            abort();
        }
    }
}
