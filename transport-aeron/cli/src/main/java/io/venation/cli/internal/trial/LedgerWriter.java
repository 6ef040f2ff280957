package io.venation.cli.internal.trial;

import io.venation.cli.internal.process.RawText;
import io.venation.cli.internal.trial.MapHistory.Event;
import io.venation.host.NodeClient;
import io.venation.ledger.CertifiedMap;
import io.venation.ledger.OrderedMap;
import io.venation.ledger.Outcome;
import io.venation.ledger.StateProof;
import io.venation.tree.TreeDamageException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Changes and reads the map of a ledger through one node, one command after the other, and records the answers. If the node ends, the
 * writer connects again. One thread.
 */
final class LedgerWriter implements Runnable {
    private static final long RETRY_NS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long SLOW_NS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final int KEY_COUNT = 8;
    /**
     * After so many commands, the writers use other keys. A command without an answer makes all later results of its key less
     * certain.
     */
    private static final int KEY_LIFE = 256;

    private static final int READ_INTERVAL = 16;

    /** Shared by all writers of a ledger. */
    static final class Work {
        private final AtomicInteger commandCount = new AtomicInteger();
        private final AtomicInteger answerCount = new AtomicInteger();
        /** By key: about the latest value. */
        private final Map<String, String> values = new ConcurrentHashMap<>();

        private final CertificateChain chain = new CertificateChain();
        private volatile boolean needsReceipts = true;
        private volatile boolean isSlow;
        private volatile boolean isDone;

        /** Lets the writers pause after each command, so that a node that starts gets the processors. */
        void slow(final boolean slows) {
            isSlow = slows;
        }

        /** Returns the certificates that the writers have received. */
        CertificateChain chain() {
            return chain;
        }

        /** Lets the writers accept answers without receipts. Those need not survive a damaged disk. */
        void omitReceipts() {
            needsReceipts = false;
        }

        /** Lets all writers end after their current command. */
        void end() {
            isDone = true;
        }

        int answerCount() {
            return answerCount.get();
        }

        int commandCount() {
            return commandCount.get();
        }
    }

    private final TriedNode node;
    private final Work work;
    private final Random random;
    private final List<Event> events = new ArrayList<>();

    LedgerWriter(final TriedNode node, final Work work, final long seed) {
        this.node = node;
        this.work = work;
        random = new Random(seed);
    }

    /** Returns what has happened. Call this method only after the end of the thread. */
    List<Event> events() {
        return events;
    }

    @Override
    public void run() {
        while (!work.isDone) {
            try (NodeClient client = node.connect()) {
                while (!work.isDone) {
                    final int id = work.commandCount.incrementAndGet();
                    final String key = id / KEY_LIFE + "-" + random.nextInt(KEY_COUNT);
                    if (random.nextInt(READ_INTERVAL) == 0) {
                        read(client, key);
                    } else {
                        write(client, key, "v" + id);
                    }
                    if (work.isSlow) {
                        LockSupport.parkNanos(SLOW_NS);
                    }
                }
            } catch (final IOException
                    | UncheckedIOException
                    | TreeDamageException e) { // the node was killed, or waits
                LockSupport.parkNanos(RETRY_NS);
            }
        }
    }

    private void read(final NodeClient client, final String key) throws IOException {
        final long startNs = System.nanoTime();
        final StateProof state = client.state(true);
        final long endNs = System.nanoTime();
        work.chain.add(state.state());
        final byte[] value = new CertifiedMap(state.state(), client::frame).get(RawText.encode(key));
        events.add(readOf(key, value, state.state().height(), startNs, endNs));
    }

    /** Describes a read of a state that contains all commands up to a height. */
    static Event readOf(final String key, final byte[] value, final long height, final long startNs, final long endNs) {
        return new Event(
                key,
                null,
                true,
                value == null ? null : RawText.decode(value),
                startNs,
                endNs,
                height,
                MapHistory.READ,
                true);
    }

    private void write(final NodeClient client, final String key, final String value) throws IOException {
        final byte[] keyBytes = RawText.encode(key);
        final byte[] valueBytes = RawText.encode(value);
        final boolean isConditional = random.nextBoolean();
        final String expected = random.nextInt(4) == 0 ? null : work.values.get(key);
        final byte[] command;
        if (!isConditional) {
            command = OrderedMap.put(keyBytes, valueBytes);
        } else if (expected == null) {
            command = OrderedMap.putIfAbsent(keyBytes, valueBytes);
        } else {
            command = OrderedMap.putIfValue(keyBytes, valueBytes, RawText.encode(expected));
        }
        final long startNs = System.nanoTime();
        Outcome outcome = null;
        try {
            outcome = (work.needsReceipts ? client.submitCertified(command) : client.submit(command)).outcome();
            if (outcome.receipt() != null) {
                work.chain.add(outcome.receipt().state());
                work.chain.add(outcome.receipt().frameProof());
            }
        } finally {
            final boolean isMet = outcome == null || outcome.result()[0] == OrderedMap.DONE;
            events.add(new Event(
                    key,
                    value,
                    isConditional,
                    expected,
                    startNs,
                    System.nanoTime(),
                    outcome == null ? 0 : outcome.height(),
                    outcome == null ? 0 : outcome.index(),
                    isMet));
            if (outcome != null) {
                work.answerCount.incrementAndGet();
                if (isMet) {
                    work.values.put(key, value);
                }
            }
        }
    }
}
