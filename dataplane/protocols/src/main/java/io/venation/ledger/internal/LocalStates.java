package io.venation.ledger.internal;

import io.venation.ledger.EpochProof;
import io.venation.ledger.LedgerState;
import io.venation.ledger.internal.LedgerMessage.Head;
import io.venation.node.internal.Host;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.store.FrameSource;
import io.venation.store.LocalStore;
import java.lang.foreign.Arena;
import java.lang.ref.Reference;
import java.util.List;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * The certified states in the store of a node. A member makes them itself. Every other node copies the latest one about once a
 * second. So it can read the ledger alone, it can soon become a member, and it has the state if a majority of the members is lost.
 * A node that sends many provisional writes copies less often, see {@link #canWait}.
 *
 * <pre>
 *   certified ─► copy the frames that the store lacks ─► pin ─► force ─► record; unpin the one before ─► free its frames
 * </pre>
 *
 * <p>The members free the frames of a state some time after they have replaced it. A node that is too slow for this copies the state
 * with which the epoch has begun. The members keep that one until the next epoch. Between two attempts, it frees the frames that only
 * earlier ones needed.
 *
 * <p>One thread, that of the host.
 */
public final class LocalStates {
    private static final long FETCH_MS = 10;
    private static final long FOLLOW_NS = TimeUnit.MILLISECONDS.toNanos(900);
    /** A node can postpone the next copy for this time after the last one. */
    private static final long POSTPONE_NS = TimeUnit.SECONDS.toNanos(5);

    /** A copy forces the store after this number of frames. One force of a whole state would delay the log on the same disk. */
    private static final int FORCE_COUNT = 256;

    /** If no frame arrives for so long, the others have freed the state. */
    private static final long SILENCE_NS = TimeUnit.SECONDS.toNanos(2);

    private final Host host;
    private final LocalStore store;
    private final FrameSource others;
    private final LedgerProtocol protocol;
    private final Consumer<Runnable> force;
    private final Runnable onCopied;
    private final StateFrames frames;
    private final Arena arena = Arena.ofAuto();
    private final long digest =
            arena.allocate(ReceiptLayout.DIGEST_LENGTH, Long.BYTES).address();

    /** Copies a state, or null. */
    private StateFetch fetch;
    /** When this node has last worked on the {@link #fetch}. */
    private long fetchNs;
    /** When a member of this node has last needed a state to begin its epoch. This state comes first. */
    private long requiredNs;
    /** The certified state that this node copies, or null; and since when. */
    private Head wanted;

    private long wantedNs;
    private boolean isTooSlow;
    private boolean isPlanned;
    /** The last complete state, or null. */
    private Head copied;
    /** Whether {@link #copied} was the latest state at {@link #copiedNs}. */
    private boolean isFollowing;

    private long copiedNs;
    /** The state that the protocol is recording, or null. */
    private Head recording;
    /** The state that the protocol knows after a restart, or null. */
    private Head recorded;

    private boolean isFreeing;

    /**
     * Creates an object that copies nothing yet.
     *
     * @param host     of the node.
     * @param store    of the node.
     * @param others   as for {@link LedgerNode}.
     * @param protocol knows the certified states.
     * @param force    makes the store durable, and then runs an action.
     * @param onCopied runs after each copy that took several steps.
     */
    LocalStates(
            final Host host,
            final LocalStore store,
            final FrameSource others,
            final LedgerProtocol protocol,
            final Consumer<Runnable> force,
            final Runnable onCopied) {
        this.host = host;
        this.store = store;
        this.others = others;
        this.protocol = protocol;
        this.force = force;
        this.onCopied = onCopied;
        frames = new StateFrames(store, host.random());
        requiredNs = host.nanoTime() - FOLLOW_NS;
        wantedNs = requiredNs;
    }

    /** Uses the state that the protocol has recorded in the run before. Call this method after the start of the protocol. */
    void start() {
        final Head last = protocol.copy();
        if (last != null && isPinned(last.state().stateRoot())) {
            copied = last;
            recorded = last;
        }
        update(); // also the other states of the run before, so that they are freed
    }

    /** Counts the references of new states. Call this method after each of them. */
    void update() {
        frames.update(host.nanoTime());
    }

    private long address(final Digest frame) {
        frame.write(digest);
        return digest;
    }

    /** Keeps a state until {@link #unpinOthers} finds that the node no longer needs it. */
    void pin(final LedgerState state) {
        store.pin(address(state.stateRoot()));
    }

    boolean isPinned(final Digest root) {
        return store.isPinned(address(root));
    }

    /** Returns the last complete certified state in the store, or null. */
    Head copied() {
        return copied == null || protocol.history().signers(copied.state()) == null ? null : copied;
    }

    private boolean isNew(final LedgerState state) {
        final Head last = copied();
        return state.isAfter(last == null ? null : last.state());
    }

    /** Returns the latest certified state if the store has it. Otherwise, returns {@link #copied}. */
    Head readable() {
        final Head latest = protocol.latest();
        return latest != null && isPinned(latest.state().stateRoot()) ? latest : copied();
    }

    /** Notes a certified state that a member of this node has reached. */
    void onReached(final Head head) {
        if (isNew(head.state()) && isPinned(head.state().stateRoot())) {
            copied = head;
        }
    }

    /** Returns whether a copy is due, and can wait. It can if this node was up to date less than {@link #POSTPONE_NS} ago. */
    boolean canWait() {
        return isFollowing
                && host.nanoTime() - copiedNs < POSTPONE_NS
                && !isPinned(protocol.state().stateRoot());
    }

    /** Copies the latest state, unless the last attempt began less than a second ago. */
    void onState() {
        if (host.nanoTime() - wantedNs >= FOLLOW_NS) {
            follow();
        }
    }

    /**
     * Copies the latest certified state if the store does not have it. Continues until the copy is complete.
     *
     * @return whether the store has a current state.
     */
    boolean follow() {
        final long nowNs = host.nanoTime();
        final Head latest = protocol.latest();
        if (latest == null || nowNs - requiredNs < FOLLOW_NS) {
            return false;
        }
        if (isPinned(latest.state().stateRoot())) {
            complete(latest, nowNs);
            return true;
        }
        if (wanted != null && nowNs - wantedNs >= StateFrames.READ_NS && !isFirstOfEpoch(wanted)) {
            isTooSlow = true;
            wanted = null;
            wantedNs = nowNs;
            fetch = null; // so that free() removes the frames that this attempt did not need
        }
        if (wanted == null) {
            if (isTooSlow && frames.hasOld(wantedNs)) {
                return false;
            }
            wanted = isTooSlow ? firstOr(latest) : latest;
            wantedNs = nowNs;
        }
        if (!isFirstOfEpoch(wanted) && fetch != null && nowNs - fetch.arrivedNs() >= SILENCE_NS) {
            wanted = latest; // for example, this node was stopped, and has then read old messages first
        }
        if (load(wanted.state().stateRoot())) {
            complete(wanted, nowNs);
        } else if (!isPlanned) {
            isPlanned = true;
            host.after(FETCH_MS, () -> {
                isPlanned = false;
                if (follow()) {
                    onCopied.run();
                }
            });
        }
        return isFollowing && nowNs - copiedNs < StateFrames.READ_NS;
    }

    /** Returns the state with which the latest epoch has begun, if it is new for this node. */
    private Head firstOr(final Head latest) {
        final List<EpochProof> proofs = protocol.history().proofs();
        return !proofs.isEmpty() && isNew(proofs.getLast().state()) ? Head.of(proofs.getLast()) : latest;
    }

    private boolean isFirstOfEpoch(final Head head) {
        final List<EpochProof> proofs = protocol.history().proofs();
        return !proofs.isEmpty() && proofs.getLast().state().equals(head.state());
    }

    private void complete(final Head head, final long nowNs) {
        if (!isPinned(head.state().stateRoot())) {
            store.pin(address(head.state().stateRoot()));
            update();
        }
        if (!isTooSlow || !isFirstOfEpoch(head)) {
            isFollowing = true;
            isTooSlow = false;
            copiedNs = nowNs;
        }
        copied = head;
        wanted = null;
        fetch = null;
    }

    /**
     * Copies the state with which an epoch of this node begins, and pins it.
     *
     * @return false if frames are missing. Call this method again then.
     */
    boolean fetch(final Digest root) {
        requiredNs = host.nanoTime();
        if (!load(root)) {
            return false;
        }
        fetch = null;
        store.pin(address(root));
        update();
        return true;
    }

    private boolean load(final Digest root) {
        if (fetch == null || !fetch.root().equals(root)) {
            fetch = new StateFetch(root, store, frames, host.nanoTime());
        }
        fetchNs = host.nanoTime();
        final long before = fetch.frameCount();
        final boolean isComplete = fetch.work(others, host.nanoTime());
        if (fetch.frameCount() / FORCE_COUNT > before / FORCE_COUNT) {
            force.accept(() -> {});
        }
        return isComplete;
    }

    /** Records the last copy, so that this node knows it after a restart. Call this method once a second. */
    void record() {
        if (recording == null && copied() != null && !copied.equals(recorded)) {
            store.pin(address(copied.state().stateRoot())); // also if a member has pinned it for some time
            recording = copied; // only now, because the pin fails if the disk is full
            force.accept(() -> protocol.keep(recording, () -> {
                recorded = recording;
                recording = null;
            }));
        }
    }

    /**
     * Unpins all states that this node no longer needs.
     *
     * @param needed roots of the states that its members need.
     */
    void unpinOthers(final Set<Digest> needed) {
        Stream.of(copied, recording, recorded)
                .filter(head -> head != null)
                .forEach(head -> needed.add(head.state().stateRoot()));
        for (final Digest root : List.copyOf(store.roots().keySet())) {
            while (!needed.contains(root) && store.unpin(address(root))) {
                // until no pin is left
            }
        }
        Reference.reachabilityFence(arena);
        update();
    }

    /** Frees old frames in parts. In between, the thread does other work. */
    void free() {
        if (host.nanoTime() - fetchNs >= StateFrames.READ_NS) {
            fetch = null; // nobody continues it, for example because the epoch of its member has ended
        }
        if (!isFreeing && fetch == null && frames.hasOld(host.nanoTime())) { // a fetch can need them again
            frames.free(host.nanoTime());
            isFreeing = true;
            force.accept(
                    () -> { // so that new frames can use the space
                        isFreeing = false;
                        free();
                    });
        }
    }
}
