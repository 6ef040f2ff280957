package io.venation.link.internal.sim;

import io.venation.journal.internal.Expiry;
import io.venation.journal.internal.Watermark;
import io.venation.link.GapNote;
import io.venation.link.LinkConsumer;
import io.venation.link.LinkMessageReader;
import io.venation.link.internal.sim.Messages.Message;
import io.venation.message.MessageHeader;
import io.venation.message.MessageLimits;
import io.venation.store.StoreException;
import java.io.IOException;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.agrona.DirectBuffer;

/** An application that reads messages, and checks that it misses none without an error, and gets none that has expired. */
final class ReaderProgram extends Program {
    static final String CONSUMER = "app";

    private static final MessageLimits LIMITS = MessageLimits.of(WriterProgram.LONGEST);

    /** What an application remembers. That of a consumer outlasts its processes. */
    static final class Memory {
        final BitSet received = new BitSet();

        /** The ids after which it has continued with a warning. A fork can replace the messages that follow them. */
        private final BitSet skipped = new BitSet();

        /** The numbers at which it has stood with such a warning. Its stored position can be one of them, before it gets a message. */
        private final Set<Long> starts = new HashSet<>();

        /** Whether it has been told that it misses messages before the next one. */
        private boolean isWarned;

        boolean hasSkipped;
        private final boolean isShared;

        Memory(final boolean isShared) {
            this.isShared = isShared;
        }

        /** Continues where the consumer of a copied directory was. */
        void inherit(final Memory other) {
            received.or(other.received);
            skipped.or(other.skipped);
            starts.addAll(other.starts);
            isWarned = other.isWarned;
            hasSkipped = other.hasSkipped;
        }
    }

    final Memory memory;

    private final boolean isConsumer;

    private boolean readsUnacknowledged;

    private LinkConsumer consumer;
    private LinkMessageReader reader;
    private Message last;

    /** The notes since the last message. */
    private final List<GapNote> notes = new ArrayList<>();

    /** Whether the reader has skipped an error since the last message. */
    private boolean isAfterError;

    private int obstacleCount;
    private boolean isAtEnd;

    /** Creates a consumer if the memory of its earlier processes is given, otherwise a reader. */
    ReaderProgram(final LinkWorld world, final Host host, final Memory consumed) {
        super(world, host, consumed == null ? "reader" : consumed.isShared ? "shared consumer" : "consumer");
        isConsumer = consumed != null;
        memory = isConsumer ? consumed : new Memory(false);
        readsUnacknowledged = world.nowMs() % 2 == 0; // both kinds of readers, without a random number
    }

    @Override
    void open() throws IOException {
        final List<Object> before = truth();
        openReader();
        if (!before.equals(truth())) {
            world.fail(this + " has changed the state or a segment");
        }
    }

    /** Returns the commits of the state files, and the names and lengths of the segments. */
    private List<Object> truth() {
        return host.disk.files(Host.DIRECTORY).stream()
                .filter(file ->
                        Holdings.isSegment(file) || Holdings.isPending(file) || StoredState.FILES.contains(file))
                .<Object>map(file -> List.of(
                        file,
                        StoredState.FILES.contains(file)
                                ? StoredState.commit(host.disk, file)
                                : host.disk.length(file)))
                .toList();
    }

    private void openReader() throws IOException {
        if (isConsumer) {
            consumer = own(LinkConsumer.open(directory, memory.isShared ? "shared" : CONSUMER));
            memory.isWarned |= consumer.position() < 0 && mayStartLate();
            try {
                if (memory.isShared) {
                    if (consumer.position() < 0) {
                        world.consumerAudit.onCreation(host);
                    }
                    consumer.share();
                    if (!mount.isKilled()) {
                        world.consumerAudit.onStart(host, consumer.position());
                    }
                }
                reader = consumer.messages(LIMITS);
            } catch (final StoreException e) {
                if (e.getMessage().contains("--to NUMBER")) {
                    consumer.moveTo(0);
                }
                throw e;
            }
        } else {
            reader = own(LinkMessageReader.open(directory, LIMITS));
            memory.isWarned = mayStartLate();
        }
        reader.onGap(this::onGap);
        if (readsUnacknowledged) {
            reader.readUnacknowledged();
        }
    }

    /** A new reader begins at the first kept message. */
    private boolean mayStartLate() {
        return world.has(LinkFault.RETENTION) || world.audit.hasGap;
    }

    @Override
    int turn() throws IOException {
        if (memory.isWarned) {
            memory.starts.add(reader.next());
        }
        final int count = poll();
        isAtEnd = count == 0;
        if (isAtEnd && reader.control().refresh()) { // the reader does that once in a real second
            isAtEnd = false;
            return 1;
        }
        final Holdings site = host.holdings;
        if (count < 0) {
            final long stuck = reader.next();
            isAtEnd = reader.skip() == stuck && ++obstacleCount > 1;
            log((count == LinkMessageReader.DAMAGED ? "damaged: " : "not kept: ") + stuck + " to " + reader.next());
            memory.isWarned = true;
            memory.hasSkipped = true;
            isAfterError = true;
            return isAtEnd ? -1 : 1;
        }
        if (count == 0
                && (last != null || !memory.isWarned)
                && obstacleCount == 0
                && !mount.isKilled()
                && world.nowMs() >= site.hiddenUntilMs
                && site.exceeds(reader.next())
                && (readsUnacknowledged
                        || Watermark.of(reader.control()) >= reader.control().readable())) {
            world.fail(this + " ends at " + reader.next() + " of " + site.count() + " messages, without an error");
        }
        if (isConsumer && count > 0 && world.chance(world.isOperated ? 70 : 30)) {
            commit();
        }
        return count;
    }

    private void commit() throws IOException {
        if (memory.isShared) {
            world.consumerAudit.beforeCommit(host, reader.next());
        }
        consumer.commit();
        if (memory.isShared && !mount.isKilled() && last != null && consumer.position() == last.number + 1) {
            world.consumerAudit.onCommitted(host, last);
        }
    }

    /** After a rollback, a repair can join two histories. The reader reports that, and the application continues at the end. */
    private int poll() throws IOException {
        try {
            return reader.poll(this::onMessage, 1 + world.random.nextInt(100));
        } catch (final StoreException e) {
            if (!world.roles.isRolledBack() || !e.getMessage().contains("does not continue the messages")) {
                throw e;
            }
            reader.seek(Math.max(reader.next() + 1, reader.end() - 1));
            memory.isWarned = true;
            memory.hasSkipped = true;
            isAfterError = true;
            return 1;
        }
    }

    private void onGap(final GapNote note) {
        if (note.isCertain() && world.messages.notes.getOrDefault(note.text(), -1L) != note.number()) {
            world.fail(this + " receives a note that no writer has offered there: " + note);
        }
        notes.add(note);
    }

    /** A possible gap stands for a note that the site has lost. */
    private void checkNote(final Message message) {
        if (message.note != null
                && !isAfterError
                && notes.stream()
                        .noneMatch(note -> note.number() == message.number
                                && (!note.isCertain() || note.text().equals(message.note)))) {
            world.fail(this + " receives " + message + " without its " + message.note);
        }
        notes.clear();
        isAfterError = false;
    }

    private void onMessage(final DirectBuffer buffer, final int offset, final int length, final MessageHeader header) {
        final Message message = world.messages.identify(buffer, offset, length);
        if (message == null || message.number != header.number()) {
            world.fail(this + " receives other data as number " + header.number() + ": " + message);
            return;
        }
        if (header.number() < Expiry.end(reader.control())) {
            world.fail(this + " receives " + message + " after its expiry");
        }
        final boolean isSuccessor = (last == null || memory.isShared)
                ? message.previous == null
                        || memory.received.get(message.id)
                        || memory.received.get(message.previous.id)
                        || memory.skipped.get(message.previous.id)
                        || (last == null && memory.starts.contains(message.number))
                : last.equals(message.previous);
        // Another site can continue a shared consumer at any position.
        final boolean maySkip = memory.isWarned || (memory.isShared && (memory.hasSkipped || mayStartLate()));
        if (!isSuccessor && !maySkip && !world.roles.isRolledBack() && host.holdings.staleSegment == null) {
            world.fail(this + " receives " + message + " without its predecessor, after " + last);
        }
        if (memory.isShared) {
            world.consumerAudit.onMessage(host, message, maySkip);
        }
        if (memory.isWarned && message.previous != null) {
            memory.skipped.set(message.previous.id);
        }
        checkNote(message);
        if (!readsUnacknowledged || header.receipt().sequence() < Watermark.of(reader.control())) {
            world.audit.onBelowWatermark(host, message);
        }
        world.audit.expose(message);
        memory.received.set(message.id);
        last = message;
        memory.isWarned = false;
        obstacleCount = 0;
    }

    /** Reads all stored messages until the end or an error, and ends the process. */
    void readAll() {
        readsUnacknowledged = true;
        start();
        while (!isEnded() && !isAtEnd) {
            step();
        }
        stop();
    }
}
