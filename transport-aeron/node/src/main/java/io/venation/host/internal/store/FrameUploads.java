package io.venation.host.internal.store;

import io.venation.cam.DeduplicationNetwork.Result;
import io.venation.cam.DeduplicationNetwork.Result.Stored;
import io.venation.cam.ShardMap;
import io.venation.cam.internal.StoreNode;
import io.venation.host.internal.runtime.NodeThread;
import io.venation.receipt.Digest;
import io.venation.security.NodeId;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Passes the digests that users offer to the {@link StoreNode}, many in one put. Gets a frame from its user only if a holder lacks it. One
 * thread, that of the {@link NetworkStore}.
 */
final class FrameUploads {
    /** Frames that fill a put. */
    private static final int PUT_LENGTH = 256;
    /** Most puts of a user at a time. Some are on their way while the holders write the others. */
    private static final int PUT_COUNT = 8;
    /** Frames that fill a put while the holders have all frames already. Then they only sign, and few signatures take less time. */
    private static final int KNOWN_LENGTH = 1_024;
    /** Most of these puts at a time. While they are on their way, the frames for the next ones arrive. */
    private static final int KNOWN_COUNT = 2;
    /** Most frames that all users offer at a time. */
    private static final int OFFERED_LIMIT = 1 << 18;
    /** The frames of a user are on their way as long as nodes get some of them in this time. */
    private static final long ACTIVE_NS = TimeUnit.SECONDS.toNanos(5);
    /** A long upload waits this time for more frames, unless they fill a put. Each put costs a signature and a force at each holder. */
    private static final long GATHER_MS = 50;

    /** Most holders that need a frame: all of a shard, and a joining one. Further requests come from holders that cannot store it. */
    private static final int COUNTED_REQUEST_LIMIT = ShardMap.COPY_LIMIT + 1;

    /** Frames that stay in memory: several holders need them, and users read some frames often. */
    private static final int RECENT_LIMIT = 4_096;

    /** A process that stores frames. Two objects for the same process are equal. */
    interface User {
        /** Requests a frame that this user has offered. The receiver gets null if the user does not answer. */
        void fetch(Digest frame, Consumer<byte[]> then);
    }

    /** Frames that a user has offered. */
    private record Upload(long sweep, boolean isMarks, Set<Digest> frames, CompletableFuture<Stored> result) {}

    /** The uploads of a user. */
    private static final class Uploads {
        private final Queue<Upload> waiting = new ArrayDeque<>();
        private int frameCount;
        private int putCount;

        /** Frames in {@link #waiting}. */
        private int waitingCount;

        /** Frames of all puts so far. */
        private long startedCount;

        /** Whether a timer will start the next put. */
        private boolean isGathering;
        /** When another node, or this one, has last got a frame of the user. */
        private long activeNs = System.nanoTime() - ACTIVE_NS;
    }

    /** A frame that users offer now. */
    private static final class Offered {
        private final List<User> users = new ArrayList<>(1);
        private int requestCount;
    }

    private final NodeThread thread;
    private final Supplier<StoreNode> node;
    private final Map<User, Uploads> uploads = new HashMap<>();
    private final Map<Digest, Offered> offered = new HashMap<>();
    /** Frames of all uploads. Several can contain the same one. */
    private int frameCount;
    /** Whether the holders had all frames of the last put. The next ones are probably from the same directory. */
    private boolean isKnown;

    private final Map<Digest, byte[]> recent = new LinkedHashMap<>(16, 0.75f, true) {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(final Map.Entry<Digest, byte[]> eldest) {
            return size() > RECENT_LIMIT;
        }
    };

    /**
     * Creates an object without frames.
     *
     * @param thread that uses this object.
     * @param node   returns the node that stores the frames.
     */
    FrameUploads(final NodeThread thread, final Supplier<StoreNode> node) {
        this.thread = thread;
        this.node = node;
    }

    /** Returns a frame that is in memory, or null. A found frame counts as progress of the users that offer it. */
    byte[] get(final Digest frame) {
        final byte[] known = recent.get(frame);
        if (known != null) {
            onProgress(frame);
        }
        return known;
    }

    /** Notes that a node gets a frame. A holder whose writes fail requests it again and again, so only the first requests count. */
    private void onProgress(final Digest frame) {
        final Offered offer = offered.get(frame);
        if (offer != null && offer.requestCount++ < COUNTED_REQUEST_LIMIT) {
            offer.users.forEach(user -> uploads.get(user).activeNs = System.nanoTime());
        }
    }

    /** Keeps a frame in memory for some time. */
    void keep(final Digest frame, final byte... bytes) {
        recent.put(frame, bytes);
    }

    /** Requests a frame from all users that offer it, because some may not answer. The receiver gets null if none of them does. */
    void fetch(final Digest frame, final Consumer<byte[]> then) {
        final Offered offer = offered.get(frame);
        if (offer == null) {
            then.accept(null);
            return;
        }
        final Set<User> users = Set.copyOf(offer.users);
        final int[] left = {users.size()}; // 0 as soon as the receiver has its answer
        for (final User user : users) {
            user.fetch(frame, bytes -> {
                if (bytes != null) {
                    keep(frame, bytes);
                    onProgress(frame);
                }
                if (left[0] > 0 && (bytes != null || --left[0] == 0)) {
                    left[0] = 0;
                    then.accept(bytes);
                }
            });
        }
    }

    /** Stores frames of a user, and completes the result: see {@link StoreAccess#put}. The next action of the thread can read them. */
    void put(
            final User user,
            final long sweep,
            final boolean isMarks,
            final Set<Digest> frames,
            final CompletableFuture<Stored> result) {
        final Upload upload = new Upload(sweep, isMarks, frames, result);
        final Uploads own = uploads.getOrDefault(user, new Uploads());
        if (own.frameCount + frames.size() > OfferedFrames.LIMIT || frameCount + frames.size() > OFFERED_LIMIT) {
            upload.result.completeExceptionally(
                    new IOException("too many processes store frames through this node. Try again later"));
            return;
        }
        uploads.put(user, own);
        own.frameCount += frames.size();
        frameCount += frames.size();
        frames.forEach(frame ->
                offered.computeIfAbsent(frame, key -> new Offered()).users.add(user)); // others can read them at once
        add(user, upload, System.nanoTime());
    }

    /** Adds frames to the next put. The number of their upload can be new for this node. */
    private void add(final User user, final Upload upload, final long startNs) {
        if (upload.sweep <= node.get().sweepNumber()) {
            final Uploads own = uploads.get(user);
            own.waiting.add(upload);
            own.waitingCount += upload.frames.size();
            startPuts(user, own);
        } else if (System.nanoTime() - startNs < NetworkStore.START_NS) {
            thread.after(NetworkStore.READ_MS, () -> add(user, upload, startNs));
        } else {
            remove(user, upload);
            upload.result.completeExceptionally(new IOException("the node does not know the upload. Try again"));
        }
    }

    /** Starts the next puts. The first frames of a user never wait, so that a small file has a short delay. */
    private void startPuts(final User user, final Uploads own) {
        while (own.putCount < (isKnown ? KNOWN_COUNT : PUT_COUNT) && !own.waiting.isEmpty()) {
            if (own.startedCount >= StoreAccess.PUT_LIMIT && own.waitingCount < putLength()) {
                gather(user, own);
                return;
            }
            startPut(user, own);
        }
    }

    private int putLength() {
        return isKnown ? KNOWN_LENGTH : PUT_LENGTH;
    }

    /** Starts a put later, unless a full one starts before. */
    private void gather(final User user, final Uploads own) {
        if (!own.isGathering) {
            own.isGathering = true;
            final long startedCount = own.startedCount;
            thread.after(GATHER_MS, () -> {
                own.isGathering = false;
                if (own.startedCount == startedCount) {
                    startPut(user, own);
                }
                startPuts(user, own);
            });
        }
    }

    private void startPut(final User user, final Uploads own) {
        final Upload first = own.waiting.element();
        final List<Upload> batch = new ArrayList<>();
        final Set<Digest> frames = new HashSet<>();
        while (!own.waiting.isEmpty()
                && own.waiting.element().sweep == first.sweep
                && own.waiting.element().isMarks == first.isMarks
                && frames.size() < putLength()) {
            final Upload upload = own.waiting.remove();
            own.waitingCount -= upload.frames.size();
            own.startedCount += upload.frames.size();
            frames.addAll(upload.frames);
            batch.add(upload);
        }
        own.putCount++;
        put(user, own, batch, List.copyOf(frames));
    }

    /** Puts frames. If some are still on their way when the time is up, puts them again: the holders keep those that have arrived. */
    private void put(final User user, final Uploads own, final List<Upload> batch, final List<Digest> frames) {
        node.get().puts().put(batch.getFirst().sweep, batch.getFirst().isMarks, frames, result -> {
            if (result instanceof Result.Failed && System.nanoTime() - own.activeNs < ACTIVE_NS) {
                put(user, own, batch, frames);
                return;
            }
            own.putCount--;
            isKnown = result instanceof Result.Duplicate;
            for (final Upload upload : batch) {
                remove(user, upload);
                switch (result) {
                    case final Stored stored -> upload.result.complete(stored);
                    case final Result.Duplicate _ -> upload.result.complete(majority(frames.getFirst()));
                    case final Result.Failed failed -> upload.result.completeExceptionally(problem(failed));
                }
            }
            startPuts(user, own);
        });
    }

    /** Returns the copies that a duplicate put proves: a majority of the holders. */
    private Stored majority(final Digest frame) {
        final int holderCount = node.get().holders(frame).size();
        return new Stored(holderCount / 2 + 1, holderCount);
    }

    private void remove(final User user, final Upload upload) {
        for (final Digest frame : upload.frames) {
            final List<User> users = offered.get(frame).users;
            users.remove(user);
            if (users.isEmpty()) {
                offered.remove(frame);
            }
        }
        frameCount -= upload.frames.size();
        final Uploads own = uploads.get(user);
        own.frameCount -= upload.frames.size();
        if (own.frameCount == 0) {
            uploads.remove(user);
        }
    }

    private static IOException problem(final Result.Failed failed) {
        return new IOException(
                failed.silent().isEmpty()
                        ? "the node does not know yet which nodes store frames. Try again"
                        : "too few nodes have stored the frames. Check that these nodes run with --store, and have free disk space: "
                                + failed.silent().stream()
                                        .map(silent -> NodeId.of(silent).toString())
                                        .collect(Collectors.joining(", ")));
    }
}
