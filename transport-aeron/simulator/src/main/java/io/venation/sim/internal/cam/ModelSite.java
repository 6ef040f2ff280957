package io.venation.sim.internal.cam;

import io.venation.cam.DeduplicationNetwork.Result;
import io.venation.cam.internal.FrameHost;
import io.venation.cam.internal.StoreCommand;
import io.venation.cam.internal.StoreLedger;
import io.venation.cam.internal.StoreMessage;
import io.venation.cam.internal.StoreMessage.State;
import io.venation.cam.internal.StoreNode;
import io.venation.ledger.CertifiedMap;
import io.venation.ledger.LedgerState;
import io.venation.ledger.internal.LedgerNode;
import io.venation.node.internal.Host;
import io.venation.node.internal.HostDecorator;
import io.venation.node.internal.Message;
import io.venation.node.internal.Protocol;
import io.venation.receipt.Digest;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.IntPredicate;
import java.util.stream.Collectors;

/**
 * A node of the {@link NetworkScenario}, from its start to its end. It runs a ledger and a store. This class replaces the disk, and the
 * connections on which frames travel: a frame is only its digest.
 */
final class ModelSite extends HostDecorator implements Protocol, FrameHost {
    private static final long READ_MS = 500;
    private static final long FETCH_MS = 2_000;
    private static final long LONGEST_MARK_MS = 3_000;

    /** The disk of a node. It survives crashes. */
    static final class Disk {
        final long capacity;
        final NavigableSet<Digest> frames = new TreeSet<>();
        private Message state;
        /** Whether the disk is lost for good. It then still tells which frames it had. */
        boolean isLost;

        /** Whether the disk has only space for the marks of sweeps. */
        boolean isFull;

        Disk(final long capacity) {
            this.capacity = capacity;
        }
    }

    /** Asks another node for frames. */
    record Request(long fetch, List<Digest> frames) implements Message {}

    /** Contains the frames that the other node has. */
    record Contents(long fetch, List<Digest> frames) implements Message {}

    private record Fetch(List<Digest> wanted, Runnable then) {}

    private final NetworkScenario scenario;
    private final LedgerNode ledger;
    private final Disk disk;
    private final StoreNode store;
    /** Frames that this node uploads. */
    final Set<Digest> sources = new HashSet<>();

    private final Map<Long, Fetch> fetches = new HashMap<>();
    /** The first one is on its way to the disk. */
    private final Queue<Runnable> writes = new ArrayDeque<>();

    private LedgerState read;
    private Map<Digest, Long> capacities = Map.of();
    private List<Digest> roots = List.of();

    ModelSite(final NetworkScenario scenario, final Host host, final LedgerNode ledger, final Disk disk) {
        super(host);
        this.scenario = scenario;
        this.ledger = ledger;
        this.disk = disk;
        store = scenario.node(this, ledger, this);
    }

    /** Returns the store, or null if its disk is lost. */
    StoreNode store() {
        return disk.isLost ? null : store;
    }

    LedgerNode ledger() {
        return ledger;
    }

    /** Returns how much each node can store. */
    Map<Digest, Long> capacities() {
        return capacities;
    }

    @Override
    public void onStart(final Message persisted) {
        ledger.onStart(persisted);
        if (!disk.isLost) {
            store.onStart(disk.state);
        }
        readLedger();
    }

    private void readLedger() {
        super.after(READ_MS, this::readLedger);
        final LedgerState local = ledger.localState();
        if (local != null && !local.equals(read)) {
            read = local;
            final CertifiedMap entries = scenario.entries(self(), local);
            roots = StoreLedger.roots(entries);
            scenario.onState(local, entries);
            if (!disk.isLost) {
                store.onLedger(entries::get);
                capacities = StoreLedger.capacities(entries);
                if (!capacities.containsKey(self())) {
                    store.submit(StoreCommand.capacity(self(), disk.capacity), result -> {});
                }
            }
        }
    }

    @Override
    public void onMessage(final Digest from, final Message message) {
        switch (message) {
            case final Request request -> {
                final List<Digest> found = request.frames.stream()
                        .filter(frame -> !disk.isLost && disk.frames.contains(frame) || sources.contains(frame))
                        .toList();
                send(from, new Contents(request.fetch, found));
            }
            case final Contents contents -> finish(contents.fetch, contents.frames);
            case final StoreMessage storeMessage -> {
                if (!disk.isLost) {
                    store.onMessage(from, storeMessage);
                }
            }
            default -> ledger.onMessage(from, message);
        }
    }

    @Override
    public void fetch(final Digest source, final List<Digest> frames, final Runnable then) {
        final long id = random().nextLong();
        fetches.put(id, new Fetch(frames, then));
        send(source, new Request(id, frames));
        super.after(FETCH_MS, () -> finish(id, List.of()));
    }

    private void finish(final long id, final List<Digest> frames) {
        final Fetch fetch = fetches.remove(id);
        if (fetch != null) {
            final List<Digest> verified =
                    frames.stream().filter(fetch.wanted::contains).toList();
            super.after(scenario.forceMs(), () -> {
                if (!disk.isLost) {
                    disk.frames.addAll(verified);
                    fetch.then.run();
                }
            });
        }
    }

    @Override
    public boolean contains(final Digest frame) {
        return disk.frames.contains(frame);
    }

    @Override
    public boolean hasRoom(final int count) {
        return !disk.isFull;
    }

    @Override
    public long count() {
        return disk.frames.size();
    }

    @Override
    public List<Digest> frames(final IntPredicate slots) {
        return disk.frames.stream()
                .filter(frame -> slots.test(frame.placementSlot()))
                .toList();
    }

    @Override
    public Set<Digest> damaged() {
        return Set.of();
    }

    @Override
    public void free(final Collection<Digest> frames) {
        frames.forEach(disk.frames::remove);
    }

    @Override
    public void mark(final State state, final Consumer<Digest> then) {
        final Set<Digest> reachable =
                roots.stream().flatMap(root -> scenario.framesOf(root).stream()).collect(Collectors.toSet());
        super.after(random().nextLong(LONGEST_MARK_MS), () -> {
            if (!reachable.stream().allMatch(scenario::isReadable)) {
                then.accept(null);
                return;
            }
            final Digest marks = scenario.newMarks(
                    reachable.stream().collect(Collectors.groupingBy(state.map()::shardOf, Collectors.toSet())));
            sources.add(marks);
            store.puts()
                    .put(
                            state.sweep(),
                            true,
                            List.of(marks),
                            result -> then.accept(result instanceof Result.Failed ? null : marks));
        });
    }

    @Override
    public void marked(final Digest marks, final int shard, final Consumer<Set<Digest>> then) {
        super.after(random().nextLong(READ_MS), () -> {
            if (!disk.isLost && scenario.isReadable(marks)) {
                then.accept(scenario.marked(marks).getOrDefault(shard, Set.of()));
            }
        });
    }

    @Override
    public void after(final long delayMs, final Runnable action) {
        super.after(delayMs, () -> {
            if (!disk.isLost) {
                action.run();
            }
        });
    }

    /** Writes the state of the store, one after the other. The host has that of the ledger. */
    @Override
    public void persist(final Message state, final Runnable onDurable) {
        writes.add(() -> {
            disk.state = state;
            onDurable.run();
        });
        if (writes.size() == 1) {
            writeNext();
        }
    }

    private void writeNext() {
        after(scenario.forceMs(), () -> {
            writes.element().run();
            writes.remove();
            if (!writes.isEmpty()) {
                writeNext();
            }
        });
    }
}
