package io.venation.cli.internal.trial;

import io.venation.cli.internal.option.StoredPath;
import io.venation.cli.internal.process.CommandFailure;
import io.venation.cli.internal.process.Signals;
import io.venation.frame.LatticeFrame;
import io.venation.hashing.DigestAlgorithm;
import io.venation.hashing.Kernels;
import io.venation.host.DistributedCAM;
import io.venation.host.NetworkCheck;
import io.venation.metrics.Metric;
import io.venation.object.FrameFault;
import io.venation.object.ObjectDamageException;
import io.venation.object.ObjectReader;
import io.venation.object.ObjectWriter;
import io.venation.receipt.Digest;
import io.venation.replica.FetchListener;
import io.venation.replica.internal.ReplicaFetch;
import io.venation.store.FrameSink;
import io.venation.store.MemoryFrameStore;
import io.venation.store.StoreOptions;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.nio.channels.Channels;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Injects faults into the nodes of {@code venation try network} while clients store, read and remove files, and sweep. Checks afterwards
 * that each node provides all files that the network has confirmed, and that two sweeps free all other frames. One thread.
 */
final class NetworkAudit {
    private static final int CLIENT_COUNT = 3;
    private static final int FILES_PER_CONNECTION = 8;
    private static final int FILES_PER_FAULT = 3;
    /** Lost frames take longer than other faults, because the nodes copy them again. */
    private static final int FAULTS_PER_LOSS = 12;

    private static final int MOST_BYTES = 100_000;
    private static final int DAMAGED_BITS = 16;
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);

    /** A client removes one of so many files, on average. It stores about half of them again. */
    private static final int FILES_PER_REMOVAL = 4;

    private static final long SWEEP_PAUSE_NS = TimeUnit.SECONDS.toNanos(3);

    /** Works with the store through any nodes, until the audit is done. */
    private abstract class Client implements Runnable {
        final Random choice = new Random(random.nextLong());

        /** The last connections. They can have left uploads open. */
        private final Queue<DistributedCAM> closed = new ArrayDeque<>();

        /** Older connections whose uploads can still begin. */
        private final List<DistributedCAM> uncertain = new ArrayList<>();

        private final long pauseNs;

        Client(final long pauseNs) {
            this.pauseNs = pauseNs;
        }

        abstract void work(DistributedCAM store) throws IOException;

        @Override
        public void run() {
            while (!isDone) {
                workingCount.incrementAndGet();
                final TriedNode node =
                        trial.nodes().get(choice.nextInt(trial.nodes().size()));
                try (DistributedCAM store = isPaused ? null : node.store()) {
                    if (store != null) {
                        endUploads(store);
                        closed.add(store);
                        work(store);
                    }
                } catch (final IOException | UncheckedIOException e) {
                    // the node is faulty, or too few others answer
                } catch (final RuntimeException e) {
                    failure = "a client has failed: " + e;
                } finally {
                    workingCount.decrementAndGet();
                }
                LockSupport.parkNanos(pauseNs);
            }
        }

        void endUploads(final DistributedCAM store) throws IOException {
            while (!closed.isEmpty()) {
                if (!store.endUploads(closed.element())) {
                    uncertain.add(closed.element());
                }
                closed.remove();
            }
        }
    }

    private final class Writer extends Client {
        /** Roots of the confirmed files of this client. */
        private final List<Digest> own = new ArrayList<>();

        /** Seeds of the files whose removal the network has confirmed. A sweep can be freeing their frames. */
        private final Deque<Long> removed = new ArrayDeque<>();

        Writer() {
            super(RETRY_NS);
        }

        @Override
        void work(final DistributedCAM store) {
            try (Arena arena = Arena.ofConfined()) {
                for (int i = 0; i < FILES_PER_CONNECTION && !isPaused && !isDone; i++) {
                    final boolean isAgain = !removed.isEmpty() && choice.nextInt(2 * FILES_PER_REMOVAL) == 0;
                    final long seed = isAgain ? removed.removeLast() : choice.nextLong();
                    final Digest root = write(store, seed);
                    if (store.pin(StoredPath.write(root, arena))) {
                        files.put(root, seed);
                        own.add(root);
                        storedCount.incrementAndGet();
                    }
                    if (!own.isEmpty() && choice.nextInt(FILES_PER_REMOVAL) == 0) {
                        remove(store, own.get(choice.nextInt(own.size())), arena);
                    }
                }
            }
        }

        /** Reads a file, and removes it. If its holders do not answer, the file stays for the check at the end. */
        private void remove(final DistributedCAM store, final Digest root, final Arena arena) {
            final long seed = files.get(root);
            if (isProvided(store, root, seed)) {
                own.remove(root);
                files.remove(root);
                if (store.unpin(StoredPath.write(root, arena))) {
                    removed.add(seed);
                }
            }
        }
    }

    private final class Sweeper extends Client {
        Sweeper() {
            super(SWEEP_PAUSE_NS);
        }

        @Override
        void work(final DistributedCAM store) throws IOException {
            store.sweep();
            sweepCount++; // no other thread writes it
        }
    }

    private final NetworkTrial trial;
    private final Random random;
    /** By root of a confirmed file: the seed that determines its contents. */
    private final Map<Digest, Long> files = new ConcurrentHashMap<>();

    private final AtomicInteger storedCount = new AtomicInteger();
    private final AtomicInteger workingCount = new AtomicInteger();
    private volatile boolean isPaused;
    private volatile boolean isDone;
    private volatile String failure;
    private volatile int sweepCount;

    NetworkAudit(final NetworkTrial trial, final long seed) {
        this.trial = trial;
        random = new Random(seed);
    }

    int fileCount() {
        return storedCount.get();
    }

    /** Returns the first failure in one line, or null. */
    String run(final Duration duration) throws IOException {
        final List<Client> clients = new ArrayList<>(List.of(new Sweeper()));
        for (int i = 0; i < CLIENT_COUNT; i++) {
            clients.add(new Writer());
        }
        final List<Thread> threads = clients.stream()
                .map(client -> Thread.ofPlatform().daemon().start(client))
                .toList();
        try {
            final long startNs = System.nanoTime();
            damageDisks(startNs, duration);
            final long endNs = DiskFaults.endOfOthersNs(startNs, duration);
            while (System.nanoTime() - endNs < 0) {
                trial.letClientsWork(random, storedCount::get, FILES_PER_FAULT);
                trial.requireAlive();
                disturb();
            }
            endFaults();
            final int count = storedCount.get();
            trial.await("clients can store files again", () -> storedCount.get() > count);
            trial.await("a sweep has found all frames while clients work", () -> sweepCount > 0);
            loseFrames(trial.nodes().get(random.nextInt(trial.nodes().size()))); // also in a short run
            isDone = true;
            trial.await("all clients have an answer", () -> threads.stream().noneMatch(Thread::isAlive));
            trial.awaitCopies();
            sweep(clients);
            awaitCount(sweep(clients));
            for (final TriedNode node : trial.nodes()) {
                awaitFiles(node);
            }
            return failure;
        } catch (final CommandFailure e) {
            Signals.require();
            return e.getMessage();
        } finally {
            isDone = true;
        }
    }

    // ---- files

    private static byte[] contents(final long seed) {
        final Random bytes = new Random(seed);
        final byte[] contents = new byte[bytes.nextInt(MOST_BYTES)];
        bytes.nextBytes(contents);
        return contents;
    }

    private static Digest write(final FrameSink store, final long seed) {
        final byte[] contents = contents(seed);
        final ObjectWriter writer = new ObjectWriter(store);
        writer.write(contents, 0, contents.length);
        return writer.finish();
    }

    // ---- faults

    /** Damages any files of one node after the other. Meanwhile, more clients write to the ledger and compare its certificates. */
    private void damageDisks(final long startNs, final Duration duration) throws IOException {
        if (!trial.diskFaults().isDue(startNs, duration)) {
            return;
        }
        try (LedgerAudit ledger = new LedgerAudit(trial, random.nextLong())) {
            do {
                isPaused = false;
                ledger.damageDisk();
                pauseUntilRepaired();
            } while (trial.diskFaults().isDue(startNs, duration));
            final String problem = ledger.finish();
            if (problem != null) {
                throw new CommandFailure(problem);
            }
        }
        isPaused = false;
    }

    /** Injects a fault, or ends all faults. Sometimes, there are several at a time. */
    private void disturb() throws IOException {
        final List<TriedNode> running =
                trial.running().stream().filter(node -> !node.isFull()).toList();
        final boolean isFaulty = trial.isCut() || running.size() < trial.nodes().size();
        if (isFaulty && (running.size() < NetworkTrial.COPY_COUNT || random.nextInt(3) > 0)) {
            endFaults();
            return;
        }
        final TriedNode node = running.get(random.nextInt(running.size()));
        if (!isFaulty && random.nextInt(FAULTS_PER_LOSS) == 0) {
            loseFrames(node);
            return;
        }
        switch (random.nextInt(4)) {
            case 0 -> {
                trial.killNow(node);
                trial.print("node " + node.number() + " is killed");
            }
            case 1 -> trial.pause(node, true);
            case 2 -> trial.cut(random);
            default -> trial.fill(node, true);
        }
    }

    private void endFaults() throws IOException {
        trial.heal();
        trial.restartAll();
    }

    /**
     * Damages some frames of a node, or deletes everything on its disk. Waits until all nodes have their frames again, because the network
     * can lose files if several disks fail together.
     */
    private void loseFrames(final TriedNode node) throws IOException {
        trial.awaitCopies();
        if (node.number() > LedgerTrial.MEMBER_COUNT) {
            trial.killNow(node);
            node.lose();
            trial.print("node " + node.number() + " has lost its disk, and starts as a new node");
            trial.start(node, trial.joinLine(trial.first()));
        } else {
            final long frameCount = NetworkTrial.frameCount(node, Metric.STORE_FRAMES);
            trial.killNow(node);
            damage(node, frameCount);
            trial.print("node " + node.number() + " has damaged frames");
            trial.restart(node);
        }
        pauseUntilRepaired();
        isPaused = false;
    }

    /** Pauses the clients, and waits until all nodes have their frames. */
    private void pauseUntilRepaired() throws IOException {
        isPaused = true;
        trial.await("all uploads have ended", () -> workingCount.get() == 0);
        trial.awaitCopies();
        trial.await("each holder has all its frames on its disk", this::hasAllCopies);
    }

    /** Changes bits in the first file with frames. */
    private void damage(final TriedNode node, final long frameCount) throws IOException {
        final int slotCount = StoreOptions.DEFAULT.segmentSlots();
        try (RandomAccessFile segment = new RandomAccessFile(
                node.directory().path().resolve("frames/segment-00000000").toFile(), "rw")) {
            final long first = segment.length() - (long) slotCount * LatticeFrame.LENGTH;
            for (int i = 0; i < DAMAGED_BITS && frameCount > 0; i++) {
                final long at = first + random.nextLong(Math.min(frameCount, slotCount) * LatticeFrame.LENGTH);
                segment.seek(at);
                final int old = segment.read();
                segment.seek(at);
                segment.write(old ^ 1 << random.nextInt(Byte.SIZE));
            }
        }
    }

    // ---- checks

    /** Lets each holder read its copies of all wanted frames from its own disk. Returns whether none is missing or damaged. */
    private boolean hasAllCopies() throws IOException {
        try (DistributedCAM store = trial.first().store()) {
            final NetworkCheck.Result result = store.verify(new NetworkCheck.Listener() {
                @Override
                public void onProgress(final long frameCount) {
                    // the audit prints only its faults
                }

                @Override
                public void onDamage(final Digest frame, final FrameFault fault, final Digest root) {
                    // the result names the holders that lack it
                }
            });
            return result.missing().isEmpty() && result.silent().isEmpty();
        }
    }

    /** Removes all files that are not confirmed, and sweeps. Returns the number of frames in the other files and in the marks. */
    private long sweep(final List<Client> clients) throws IOException {
        final long[] keptCount = {0};
        trial.await("a sweep finds all frames", () -> {
            try (DistributedCAM store = trial.first().store();
                    Arena arena = Arena.ofConfined();
                    MemoryFrameStore marks = new MemoryFrameStore(Kernels.select(), DigestAlgorithm.BLAKE3)) {
                for (final Client client : clients) {
                    client.closed.addAll(client.uncertain);
                    client.uncertain.clear();
                    client.endUploads(store);
                }
                store.roots().keySet().stream()
                        .filter(root -> !files.containsKey(root))
                        .forEach(root -> store.unpin(StoredPath.write(root, arena)));
                keptCount[0] = store.sweep();
                final Digest root = trial.storeState(true).marks();
                final boolean isComplete = new ReplicaFetch(
                                marks, Kernels.select(), DigestAlgorithm.BLAKE3, List.of(store), FetchListener.NONE)
                        .fetch(root)
                        .isComplete();
                keptCount[0] += marks.frameCount();
                return isComplete;
            } catch (final IOException | UncheckedIOException e) {
                return false; // this node may not know yet that another one runs again
            }
        });
        trial.await("each holder has all its frames on its disk", this::hasAllCopies);
        return keptCount[0];
    }

    /** Waits until the disks have only the copies of so many frames. */
    private void awaitCount(final long frameCount) throws IOException {
        trial.await("the disks have only the wanted frames", () -> {
            long count = 0;
            for (final TriedNode node : trial.nodes()) {
                count += NetworkTrial.frameCount(node, Metric.STORE_FRAMES);
            }
            return count == NetworkTrial.COPY_COUNT * frameCount;
        });
        trial.await("each holder has all its frames on its disk", this::hasAllCopies);
    }

    /** Waits until a node provides all confirmed files. Another node can still be starting. */
    private void awaitFiles(final TriedNode node) throws IOException {
        final Set<Digest> left = new HashSet<>(files.keySet());
        trial.await("node " + node.number() + " provides all files", () -> {
            try (DistributedCAM store = node.store()) {
                left.removeIf(root -> isProvided(store, root, files.get(root)));
            }
            return left.isEmpty();
        });
    }

    private static boolean isProvided(final DistributedCAM store, final Digest root, final long seed) {
        final ByteArrayOutputStream found = new ByteArrayOutputStream();
        try {
            final ObjectReader reader = ObjectReader.trusting(store); // the store has verified the frames
            reader.open(root);
            reader.transferTo(0, Long.MAX_VALUE, Channels.newChannel(found));
        } catch (final ObjectDamageException e) { // a frame is missing
            return false;
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
        return Arrays.equals(contents(seed), found.toByteArray());
    }
}
