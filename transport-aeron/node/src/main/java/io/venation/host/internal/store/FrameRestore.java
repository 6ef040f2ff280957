package io.venation.host.internal.store;

import io.venation.host.internal.connection.LocalNode;
import io.venation.host.internal.runtime.NodeThread;
import io.venation.receipt.Digest;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Replaces the damaged frames on the disk of a node by copies from other nodes. One thread, that of the {@link NetworkStore}. */
final class FrameRestore {
    /** Time between two attempts to replace a frame. */
    private static final long RETRY_MS = 60_000;
    /** Attempts before a public node reports a frame as lost. The guest with the last copy can be offline. */
    private static final int GUEST_ATTEMPTS = 10;

    private final NetworkStore store;
    private final LocalNode owner;
    private final NodeThread thread;
    private final DamagedFrames damaged;

    /** Creates the object, and soon replaces the frames that are damaged already. */
    FrameRestore(
            final NetworkStore store, final LocalNode owner, final NodeThread thread, final DamagedFrames damaged) {
        this.store = store;
        this.owner = owner;
        this.thread = thread;
        this.damaged = damaged;
        damaged.all().forEach(frame -> thread.run(() -> run(frame)));
    }

    /** Replaces a frame. */
    void run(final Digest frame) {
        run(frame, 1);
    }

    private void run(final Digest frame, final int attempt) {
        if (damaged.all().contains(frame)) {
            store.read(frame, bytes -> {
                if (bytes == null) {
                    store.readExtraCopy(frame, copy -> finish(frame, copy, attempt));
                } else {
                    finish(frame, bytes, attempt);
                }
            });
        }
    }

    private void finish(final Digest frame, final byte[] bytes, final int attempt) {
        if (bytes == null) {
            runLater(frame, attempt);
        } else {
            store.replace(frame, bytes);
        }
    }

    /** Tries again later, unless no other member of the network can have the frame. A public node also waits for its guests. */
    private void runLater(final Digest frame, final int attempt) {
        final List<Digest> holders = store.holders(frame);
        final List<CompletableFuture<Long>> answers = holders.stream()
                .filter(holder -> !holder.equals(owner.id()) && owner.members().addressOf(holder) != null)
                .map(holder -> store.check(holder, false, List.of(frame)))
                .toList();
        CompletableFuture.allOf(answers.toArray(CompletableFuture[]::new))
                .thenRun(() -> thread.run(() -> {
                    if (!holders.isEmpty()
                            && (!store.admitsGuests() || attempt >= GUEST_ATTEMPTS)
                            && answers.stream()
                                    .allMatch(answer -> Long.valueOf(1).equals(answer.join()))) {
                        damaged.remove(frame);
                        owner.onProblem("frame " + frame
                                + " was damaged, and no other node has a copy. Find the files that need it:"
                                + " venation store verify --store HOST:PORT");
                    } else {
                        thread.after(RETRY_MS, () -> run(frame, attempt + 1));
                    }
                }));
    }
}
