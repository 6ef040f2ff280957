package io.venation.ledger.internal;

import io.venation.ledger.Epoch;
import io.venation.ledger.Ledger;
import io.venation.ledger.LedgerState;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.Outcome;
import io.venation.node.internal.Host;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.store.LocalStore;
import io.venation.tree.internal.TreeNodeLayout;
import java.lang.foreign.Arena;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.IntConsumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Changes the {@link OrderedMap} of the ledger without a majority, for example while the lines to the other nodes are cut.
 *
 * <pre>
 *   put ─► force, record ─► Known ─► neighbours ─► Want ─► Writes ─► force, record ─► Known ─► their neighbours …
 *                        └► the ledger, as soon as a majority is reachable: see MergedWrites
 * </pre>
 *
 * <p>All nodes that can reach each other soon have the same writes, and see the same values. The writer sends its writes to the ledger at
 * once. The other nodes try once a second, because the writer can be down or cut off. A node stops if the ledger already has a write, so
 * most of the time only one does the work.
 *
 * <p>The writes are in an ordered map of their own, in the store of the ledger. Its keys are the id of the writer, the number of the
 * write, and the number of a part of its bytes.
 *
 * <p>One thread, that of the ledger. Tests plant bugs in subclasses.
 */
public class ProvisionalWrites {
    /** Longest key in bytes. */
    public static final int KEY_LIMIT = ProvisionalWrite.KEY_LIMIT;

    /** Most writes that can wait for the ledger. */
    public static final int LIMIT = 50_000;
    /** Time for the neighbours to confirm a write. */
    private static final long CONFIRM_MS = 250;
    /** Most bytes of the writes in a message, except the last one. */
    private static final int MESSAGE_LENGTH = 1 << 15;
    /**
     * Writes that a node sends to the ledger at a time. The last one requests a receipt, so the members make a state soon. If one state
     * contained all the changes, the commands of others would wait for it.
     */
    private static final int WINDOW = 160;

    /** The ledger counts as merging for this time after its last progress. */
    private static final long MERGING_NS = TimeUnit.SECONDS.toNanos(1);

    private static final int ID_LENGTH = ReceiptLayout.DIGEST_LENGTH + Long.BYTES;
    private static final int PART_LENGTH = TreeNodeLayout.MAX_VALUE_LENGTH;

    /** A write of this node whose caller waits. Its number counts all writes since the start of the node. */
    private record Waiting(long number, ProvisionalWrite write, IntConsumer then) {}

    private final Host host;
    private final LocalStore store;
    private final LedgerProtocol protocol;
    private final LocalStates states;
    private final Consumer<Runnable> force;
    private final Supplier<List<Digest>> neighbours;
    private final Ledger ledger;

    /** Contains the writes on the disk of this node. Others see only these. */
    private final Branch branch = new Branch();
    /** Also contains the later ones. */
    private final Branch latest = new Branch();
    /** Contains the same, in the store. */
    private final OrderedMap entries;

    private final MemorySegment digest = Arena.ofAuto().allocate(ReceiptLayout.DIGEST_LENGTH, Long.BYTES);
    private final List<ProvisionalWrite> unsaved = new ArrayList<>();
    /** The recorded root of the entries, and the one that the protocol is recording. Null if there is none. */
    private Digest saved;

    private Digest saving;
    private boolean isChanged;

    /** The map in the latest certified state that this node has. */
    private final OrderedMap certified;

    private LedgerState base;
    /** By writer: number of its last write that this state contains. */
    private final Map<Digest, Long> merged = new HashMap<>();

    /** By writer: when a state last contained newly merged writes. */
    private final Map<Digest, Long> mergedNs = new HashMap<>();

    /** Null before the first write since the start of this node. */
    private Digest writer;

    /** Counts the writes of the {@link #writer}. */
    private long counter;

    /** Counts the writes since the start of this node, over all its writers. */
    private long writeCount;
    /** Number of the last write of this node that is on its disk. */
    private long durable;

    private final Deque<Waiting> waiting = new ArrayDeque<>();
    /** Callers do not wait longer for the writes up to this one. */
    private long overdue;

    /** By node: the writes that it has announced. */
    private final Map<Digest, VectorClock> known = new HashMap<>();
    /** The nodes that should send writes soon. */
    private final Set<Digest> requested = new HashSet<>();

    /** The nodes that have requested writes since the branch was last empty. */
    private final Set<Digest> requesters = new HashSet<>();

    /** The nodes that get a request after the current save. */
    private final Set<Digest> postponed = new HashSet<>();

    /** Writes for the ledger, in their order. */
    private final Deque<ProvisionalWrite> unsent = new ArrayDeque<>();

    /** Writes that the ledger has not answered yet, without those that request a receipt. */
    private int sentCount;
    /** The writes that the ledger has merged for this node. */
    private VectorClock sent = VectorClock.EMPTY;
    /** When the ledger last merged a write that this node sent. */
    private long sentNs;

    /** Creates an object without writes. The arguments are those of the {@link LedgerNode}. */
    public ProvisionalWrites(
            final Host host,
            final LocalStore store,
            final LedgerProtocol protocol,
            final LocalStates states,
            final Consumer<Runnable> force,
            final Supplier<List<Digest>> neighbours,
            final Ledger ledger) {
        this.host = host;
        this.store = store;
        this.protocol = protocol;
        this.states = states;
        this.force = force;
        this.neighbours = neighbours;
        this.ledger = ledger;
        entries = new OrderedMap(store);
        certified = new OrderedMap(store);
        sentNs = host.nanoTime() - MERGING_NS;
    }

    /** Reads the writes of the run before. Call this method after the start of the protocol. */
    void start() {
        final Digest root = protocol.branch();
        if (root == null || !store.isPinned(address(root))) { // or the node has lost its store
            return;
        }
        saved = root;
        entries.open(root);
        final Map<ByteBuffer, byte[]> writes = new HashMap<>();
        entries.scan(new byte[0], Integer.MAX_VALUE)
                .forEach((key, part) -> writes.merge(ByteBuffer.wrap(key, 0, ID_LENGTH), part, Bytes::concat));
        writes.values().stream()
                .map(bytes -> ProvisionalWrite.parse(new UnsafeBuffer(bytes)))
                .forEach(write -> {
                    latest.add(write);
                    branch.add(write);
                });
    }

    private long address(final Digest root) {
        root.write(digest.address());
        return digest.address();
    }

    /** Returns the roots that must stay in the store. */
    Collection<Digest> roots() {
        return Stream.of(saved, saving).filter(root -> root != null).toList();
    }

    /** Makes the id of this node as a writer. */
    Digest newWriter() {
        final Digest self = host.self();
        return new Digest(
                self.word0(),
                self.word1(),
                host.random().nextLong(),
                host.random().nextLong());
    }

    /**
     * Changes the map of this node and of all that it can reach. When a majority of the members is reachable, the ledger merges the change.
     *
     * @param key   up to 152 bytes. It must not be {@linkplain OrderedMap#isReserved reserved}.
     * @param value up to 1,024 bytes; null to delete the key.
     * @param then  receives the number of nodes that have the change on disk: when all neighbours have it, or after 250 ms. During a large
     *              merge, this can be 1, because the neighbours then get the change from the ledger.
     * @return false if the members of the ledger do not trust each other, or if too many changes wait for it.
     * @throws IllegalArgumentException if the key or the value is too long, or the key is reserved.
     */
    public boolean put(final byte[] key, final byte[] value, final IntConsumer then) {
        return write(key, value, then) != null;
    }

    /** Does the same, and returns the write, or null. */
    public ProvisionalWrite write(final byte[] key, final byte[] value, final IntConsumer then) {
        if (OrderedMap.isReserved(key)) {
            throw new IllegalArgumentException("key: is reserved");
        }
        read();
        if (isRefused()
                || latest.size() >= LIMIT
                || latest.clock().counters().size() >= ProvisionalWrite.WRITER_LIMIT) {
            return null;
        }
        if (writer == null || last(writer) < counter) { // a recovery has lost writes, and others would wait for them
            writer = newWriter();
            counter = 0;
        }
        final ProvisionalWrite write = new ProvisionalWrite(
                writer, latest.clock().with(writer, counter + 1), key, value, latest.value(key, certified.get(key)));
        counter++;
        writeCount++;
        waiting.add(new Waiting(writeCount, write, then));
        add(write);
        save();
        return write;
    }

    private boolean isRefused() {
        return protocol.history().latest().trust() == Epoch.Trust.NOBODY;
    }

    /**
     * Returns the entries of the map that differ from the latest certified state of this node.
     *
     * @param prefix of their keys.
     * @return the values by key; null for a deleted key.
     */
    public NavigableMap<byte[], byte[]> changes(final byte... prefix) {
        read();
        final NavigableMap<byte[], byte[]> changes = new TreeMap<>(Arrays::compareUnsigned);
        for (final byte[] key : branch.keys(prefix)) {
            final byte[] inLedger = certified.get(key);
            final byte[] value = branch.value(key, inLedger);
            if (!Arrays.equals(value, inLedger)) {
                changes.put(key, value);
            }
        }
        return changes;
    }

    /** Returns how many writes wait for the ledger, as far as this node knows. */
    public int waitingCount() {
        read();
        return latest.size();
    }

    /** Uses the latest certified state that this node has. */
    private void read() {
        final LedgerMessage.Head head = states.readable();
        if (head == null || head.state().equals(base)) {
            return;
        }
        if (base != null && base.epoch() != head.state().epoch()) {
            sent = VectorClock.EMPTY; // a recovery can have lost them
        }
        base = head.state();
        certified.open(ReplicatedStateMachine.applicationRoot(store, base));
        final long nowNs = host.nanoTime();
        mergedNs.values().removeIf(timeNs -> nowNs - timeNs >= MERGING_NS);
        merged.forEach((id, last) -> {
            if (MergedWrites.last(certified::get, id) > last) {
                mergedNs.put(id, nowNs);
            }
        });
        merged.clear();
        branch.removeMerged(this::merged);
        if (branch.size() == 0) {
            requesters.clear();
        }
        for (final ProvisionalWrite write : latest.removeMerged(this::merged)) {
            store(write, false);
            isChanged = true;
        }
    }

    private long merged(final Digest id) {
        return merged.computeIfAbsent(id, key -> MergedWrites.last(certified::get, key));
    }

    /** Returns the last write of a writer that this node or the ledger has. */
    private long last(final Digest id) {
        return Math.max(merged(id), latest.clock().get(id));
    }

    private void add(final ProvisionalWrite write) {
        latest.add(write);
        unsaved.add(write);
        store(write, true);
        isChanged = true;
    }

    /** Adds a write to the entries, or removes it. */
    private void store(final ProvisionalWrite write, final boolean isAdded) {
        final byte[] bytes = write.toBytes();
        for (int from = 0; from < bytes.length; from += PART_LENGTH) {
            final byte[] key = new byte[ID_LENGTH + 1];
            write.writer().write(key, 0);
            ByteBuffer.wrap(key).putLong(ReceiptLayout.DIGEST_LENGTH, write.counter());
            key[ID_LENGTH] = (byte) (from / PART_LENGTH);
            entries.set(
                    key, isAdded ? Arrays.copyOfRange(bytes, from, Math.min(bytes.length, from + PART_LENGTH)) : null);
        }
    }

    /** Makes all changes durable, unless this is in progress. Then the next ones wait, and follow together. */
    private void save() {
        if (!isChanged || saving != null) {
            return;
        }
        // Record the states first, because this can fail on a full disk. If the new root existed already,
        // the node would free it before the next attempt.
        states.record(); // the writes replace its values, so a restart needs both
        final Digest root = entries.root();
        store.pin(address(root));
        states.update(); // otherwise the frames of a short-lived root would stay until the next start
        saving = root;
        isChanged = false;
        final List<ProvisionalWrite> added = List.copyOf(unsaved);
        final long last = writeCount;
        unsaved.clear();
        force.accept(() -> protocol.keepBranch(root, () -> {
            saved = root;
            saving = null;
            onSaved(added, last);
            save();
        }));
    }

    private void onSaved(final List<ProvisionalWrite> added, final long last) {
        added.stream().filter(write -> write.counter() > merged(write.writer())).forEach(branch::add);
        final boolean hasOwn = last > durable;
        if (hasOwn) {
            durable = last;
            host.after(CONFIRM_MS, () -> {
                overdue = Math.max(overdue, last);
                confirm();
            });
        }
        announce();
        postponed.forEach(this::request);
        postponed.clear();
        if (hasOwn || isMerging()) { // otherwise their writer sends them, or repeat() does
            merge();
        }
    }

    private void announce() {
        if (branch.size() > 0) {
            final BranchMessage message = new BranchMessage.Known(branch.clock());
            neighbours.get().forEach(node -> host.send(node, message));
        }
    }

    /** Calls the callers whose writes all neighbours have, or that have waited long enough. */
    private void confirm() {
        final List<Digest> others = neighbours.get();
        while (!waiting.isEmpty()) {
            final long next = waiting.element().number;
            final ProvisionalWrite write = waiting.element().write;
            final int count = (int) others.stream()
                    .filter(node -> known.getOrDefault(node, VectorClock.EMPTY).get(write.writer()) >= write.counter())
                    .count();
            if (next > durable || next > overdue && count < others.size()) {
                return;
            }
            waiting.remove().then.accept(1 + count);
        }
    }

    /** Continues after lost messages. Call this method once a second. */
    void repeat() {
        requested.clear();
        if (latest.size() > 0 || isChanged) {
            read();
            try {
                save();
            } finally { // the earlier writes must reach the ledger even if the disk is full
                announce();
                merge();
            }
        }
    }

    /** Handles a message of another node. */
    void onMessage(final Digest from, final BranchMessage message) {
        if (isRefused()) {
            return;
        }
        read();
        switch (message) {
            case final BranchMessage.Known announced -> {
                known.put(from, announced.clock());
                requestAfterSave(from);
                confirm();
            }
            case final BranchMessage.Want request -> onWant(from, request.clock());
            case final BranchMessage.Writes sentWrites -> {
                requested.remove(from);
                final int count = latest.size();
                sentWrites.writes().forEach(this::addNext);
                if (latest.size() > count) {
                    save();
                    requestAfterSave(from);
                }
            }
        }
    }

    /** Adds a write if this node has all that its writer had seen. */
    private void addNext(final ProvisionalWrite write) {
        final boolean isNext = write.clock().counters().entrySet().stream()
                .allMatch(seen -> seen.getKey().equals(write.writer())
                        ? last(seen.getKey()) == seen.getValue() - 1
                        : last(seen.getKey()) >= seen.getValue());
        if (isNext && !OrderedMap.isReserved(write.key())) { // the ledger would refuse it, and later writes would wait
            add(write);
        }
    }

    /** Requests writes when the current save has ended. So the disk limits the rate. */
    private void requestAfterSave(final Digest from) {
        if (saving == null) {
            request(from);
        } else {
            postponed.add(from);
        }
    }

    /** Requests the writes that another node has announced, and this one lacks. */
    private void request(final Digest from) {
        final VectorClock announced = known.getOrDefault(from, VectorClock.EMPTY);
        VectorClock own = VectorClock.EMPTY;
        for (final Digest id : announced.counters().keySet()) {
            own = last(id) == 0 ? own : own.with(id, last(id));
        }
        if (!own.covers(announced) && !isOvertaken(announced) && requested.add(from)) {
            host.send(from, new BranchMessage.Want(own));
        }
    }

    /**
     * Returns whether the missing writes will arrive sooner through the ledger, because another node is merging them. If that stops, the next
     * announcement causes a request.
     */
    private boolean isOvertaken(final VectorClock announced) {
        final long nowNs = host.nanoTime();
        return !isMerging()
                && announced.counters().keySet().stream()
                        .filter(id -> announced.get(id) > last(id))
                        .allMatch(id -> announced.get(id) - last(id) > WINDOW
                                && mergedNs.containsKey(id)
                                && nowNs - mergedNs.get(id) < MERGING_NS);
    }

    /**
     * Answers a request, unless many writes will arrive sooner through the ledger. This holds while this node is merging them. The first
     * request of a node usually means that a cut has ended, and the merge will begin. If not, that node asks again after a second.
     */
    private void onWant(final Digest from, final VectorClock has) {
        final boolean isFirst = requesters.add(from);
        final boolean isMergeLikely = isFirst || isMerging();
        if (!isMergeLikely || !isSendingMany()) {
            send(from, has);
        }
    }

    private void send(final Digest to, final VectorClock has) {
        final List<ProvisionalWrite> next = new ArrayList<>();
        int length = 0;
        for (final ProvisionalWrite write : (Iterable<ProvisionalWrite>) branch.after(has)::iterator) {
            next.add(write);
            length += write.toBytes().length;
            if (length >= MESSAGE_LENGTH) {
                break;
            }
        }
        if (!next.isEmpty()) {
            host.send(to, new BranchMessage.Writes(next));
        }
    }

    /** Returns whether the ledger is merging writes that this node sends. */
    private boolean isMerging() {
        return host.nanoTime() - sentNs < MERGING_NS;
    }

    /** Returns whether this node is sending writes to the ledger, or trying to, and more than {@link #WINDOW} remain. */
    boolean isSendingMany() {
        // While the first write waits, the queue lacks later writes, and can contain merged ones.
        return sentCount > 0
                && (isMerging()
                        ? unsent.size() > WINDOW
                        : unmerged().skip(WINDOW).findAny().isPresent());
    }

    /** Returns the writes for the ledger, in their order. */
    Stream<ProvisionalWrite> unmerged() {
        return branch.after(sent);
    }

    /** Sends the writes to the ledger, unless this is in progress. The first one waits until a majority is reachable. */
    private void merge() {
        if (sentCount == 0) {
            unsent.clear();
            unmerged().forEach(unsent::add);
            submit(1);
        }
    }

    private void submit(final int limit) {
        for (int i = Math.min(limit, unsent.size()); i > 0; i--) {
            final ProvisionalWrite next = unsent.element();
            final byte[] command = next.toBytes();
            final boolean withReceipt = i == 1 && limit > 1;
            if (ledger.submit(new UnsafeBuffer(command), 0, command.length, withReceipt, outcome -> {
                        sentCount -= withReceipt ? 0 : 1;
                        onOutcome(next, outcome);
                    })
                    == Ledger.BACK_PRESSURED) {
                return; // the next repetition continues
            }
            unsent.remove();
            sentCount += withReceipt ? 0 : 1;
        }
    }

    private void onOutcome(final ProvisionalWrite write, final Outcome outcome) {
        if (outcome.result().length > 0 && outcome.result()[0] == OrderedMap.DONE) {
            sent = sent.with(write.writer(), write.counter());
            sentNs = host.nanoTime();
        } else { // another node has sent it before, or its key is locked
            unsent.clear();
            return;
        }
        if (sentCount == 0 && unsent.isEmpty()) {
            merge(); // the writes since then
        } else if (sentCount == 0) {
            submit(WINDOW);
        }
    }
}
