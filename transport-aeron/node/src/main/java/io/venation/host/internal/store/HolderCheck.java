package io.venation.host.internal.store;

import io.venation.cam.ShardMap;
import io.venation.cam.internal.StoreLedger;
import io.venation.cam.internal.StoreMessage.State;
import io.venation.graph.NodeVisitor;
import io.venation.graph.internal.FrameReference;
import io.venation.graph.internal.RootWalk;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.Kernels;
import io.venation.host.NetworkCheck.Listener;
import io.venation.host.NetworkCheck.Result;
import io.venation.ledger.CertifiedMap;
import io.venation.object.FrameFault;
import io.venation.object.ObjectFault;
import io.venation.receipt.Digest;
import io.venation.security.NodeId;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * Verifies the frames of a network that are reachable from its roots. Each node reads the copies on its own disk, so only their digests
 * travel. A node that finds a damaged copy replaces it. One thread.
 */
final class HolderCheck {
    /** Frames that the nodes verify at a time. */
    private static final int BATCH_LENGTH = 1_024;

    /** A request to a node. */
    private record Part(Digest node, List<Digest> frames, CompletableFuture<Long> missing) {}

    private final StoreAccess access;
    private final Listener listener;
    private final Set<Digest> known = new HashSet<>();
    private final Set<Digest> damaged = new HashSet<>();
    /** By frame that the nodes have to verify next: a root that needs it. */
    private final Map<Digest, Digest> next = new LinkedHashMap<>();

    private final Map<Digest, Long> missingCounts = new TreeMap<>();
    private final Set<Digest> silent = new HashSet<>();
    /** By frame that the walk could not use: the reason. */
    private final Map<Digest, FrameFault> faults = new HashMap<>();

    private Set<Digest> roots = Set.of();
    /** Whether the caller is {@link #lookUp}. The roots are then its frames, and not those of the ledger. */
    private boolean isLookUp;

    private State state;
    /** The state at the start of the current pass. */
    private State first;
    /** Whether another pass must verify some frames again. */
    private boolean isOutdated;

    HolderCheck(final StoreAccess access, final Listener listener) {
        this.access = access;
        this.listener = listener;
    }

    /** Verifies the frames: see {@link NetworkStoreClient#verify}. */
    Result run(final NetworkStoreClient store) throws IOException {
        do {
            readLedger();
            first = state;
            isOutdated = false;
            walk(store);
            check();
        } while (isOutdated);
        final Map<NodeId, Long> missing = new LinkedHashMap<>();
        missingCounts.forEach((node, count) -> missing.put(NodeId.of(node), count));
        return new Result(
                known.size(),
                roots.size(),
                missing,
                Set.copyOf(silent.stream().map(NodeId::of).toList()));
    }

    private void walk(final NetworkStoreClient store) {
        final RootWalk walk = new RootWalk(store, Kernels.select(), DigestAlgorithm.BLAKE3);
        for (final Digest root : roots) {
            add(root, root); // a frame without references is no node
            walk.walkNodes(root, new NodeVisitor() {
                @Override
                public void onNode(final long digest, final long frame, final FrameReference node) {
                    add(Digest.read(digest), root);
                }

                @Override
                public void onChunk(final long digest, final int length) {
                    add(Digest.read(digest), root);
                }

                @Override
                public void onDamage(final Digest digest, final FrameFault fault) {
                    faults.put(digest, fault);
                    known.remove(digest);
                    add(digest, root); // the nodes tell which of them lack it
                }
            });
        }
    }

    /** Lets the holders look up some frames, without reading them. The listener gets each missing one as its own root. */
    void lookUp(final Set<Digest> frames) throws IOException {
        isLookUp = true;
        roots = frames;
        readLedger();
        first = state;
        frames.forEach(frame -> add(frame, frame));
        check();
    }

    private void readLedger() throws IOException {
        final CertifiedMap ledger = access.ledger();
        state = StoreLedger.read(ledger::get, state);
        if (!isLookUp) {
            roots = new LinkedHashSet<>(StoreLedger.roots(ledger));
        }
    }

    /** Returns whether a sweep can have freed the frames of a root, because somebody has removed it during the current pass. */
    private boolean isOutdated(final Digest root) {
        return !roots.contains(root) || state.sweep() != first.sweep() || !Objects.equals(state.marks(), first.marks());
    }

    private void report(final Digest frame, final FrameFault fault, final Digest root) {
        if (damaged.add(frame)) {
            listener.onDamage(frame, fault, root);
        }
    }

    private void add(final Digest frame, final Digest root) {
        if (known.add(frame)) {
            next.put(frame, root);
            if (next.size() == BATCH_LENGTH) {
                try {
                    check();
                } catch (final IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        }
    }

    /** Lets the nodes verify the next frames. Asks again if the holders have changed, because the old ones free their copies. */
    @SuppressWarnings("ReferenceEquality") // an unchanged map is the same object
    private void check() throws IOException {
        final Map<Digest, List<Digest>> missing = new HashMap<>();
        final Set<Digest> found = new HashSet<>();
        ShardMap map;
        do {
            map = state.map();
            missing.clear();
            found.clear();
            ask(map, missing, found);
            if (!missing.isEmpty() || !faults.isEmpty()) {
                readLedger();
            }
        } while (state.map() != map);
        next.forEach((frame, root) -> {
            final List<Digest> lacking = missing.getOrDefault(frame, List.of());
            final FrameFault fault =
                    faults.getOrDefault(frame, found.contains(frame) ? ObjectFault.NONE : ObjectFault.MISSING_FRAME);
            if ((!lacking.isEmpty() || !fault.isNone()) && isOutdated(root)) {
                isOutdated = true;
                known.remove(frame);
                return;
            }
            lacking.forEach(node -> missingCounts.merge(node, 1L, Long::sum));
            if (!fault.isNone()) {
                report(frame, fault, root);
            }
        });
        next.clear();
        faults.clear();
        listener.onProgress(known.size());
    }

    /**
     * Asks all holders of the next frames.
     *
     * @param missing receives the nodes that lack a frame.
     * @param found   receives the frames that a node has.
     */
    private void ask(final ShardMap map, final Map<Digest, List<Digest>> missing, final Set<Digest> found)
            throws IOException {
        final Map<Digest, List<Digest>> copies = new HashMap<>();
        for (final Digest frame : next.keySet()) {
            map.holders(map.shardOf(frame))
                    .forEach(node -> copies.computeIfAbsent(node, key -> new ArrayList<>())
                            .add(frame));
        }
        copies.keySet().removeAll(silent);
        final List<Part> parts = new ArrayList<>();
        copies.forEach((node, frames) -> {
            for (int from = 0; from < frames.size(); from += FrameChecks.REQUEST_LIMIT) {
                final List<Digest> part =
                        frames.subList(from, Math.min(frames.size(), from + FrameChecks.REQUEST_LIMIT));
                parts.add(new Part(node, part, access.check(node, isLookUp, part)));
            }
        });
        for (final Part part : parts) {
            final Long lacking = await(part.missing);
            if (lacking == null) {
                silent.add(part.node);
                continue;
            }
            for (int i = 0; i < part.frames.size(); i++) {
                final Digest frame = part.frames.get(i);
                if ((lacking >>> i & 1) == 0) {
                    found.add(frame);
                } else {
                    missing.computeIfAbsent(frame, key -> new ArrayList<>()).add(part.node);
                }
            }
        }
    }

    private static Long await(final CompletableFuture<Long> answer) throws IOException {
        try {
            return answer.get(StoreAccess.SILENCE_MS, TimeUnit.MILLISECONDS);
        } catch (final TimeoutException e) {
            throw new IOException("the node does not answer. Check that it runs, and try again", e);
        } catch (final ExecutionException e) {
            throw new IOException(e.getCause().getMessage(), e);
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("interrupted");
        }
    }
}
