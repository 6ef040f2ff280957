package io.venation.link.internal.sim;

import io.venation.journal.JournalControl;
import io.venation.journal.internal.Watermark;
import io.venation.link.Acknowledgement;
import io.venation.link.Compression;
import io.venation.link.internal.batch.BatchWriter;
import io.venation.link.internal.batch.ProducerBatch;
import io.venation.link.internal.sim.Messages.Message;
import io.venation.link.internal.write.CommitTracker.Goal;
import io.venation.link.internal.write.CommitTracker.Outcome;
import io.venation.link.internal.write.MessageWriter;
import io.venation.link.internal.write.WriterListener;
import io.venation.link.internal.write.WriterOptions;
import io.venation.link.internal.write.WriterOptions.Owner;
import io.venation.link.internal.write.WriterOptions.Threading;
import io.venation.message.internal.BatchEntries;
import io.venation.message.internal.MessageSender;
import io.venation.seal.ResultCode;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import org.agrona.ExpandableArrayBuffer;
import org.agrona.concurrent.UnsafeBuffer;

/** An application that writes messages, and passes each acknowledgement to the audit. */
final class WriterProgram extends Program implements WriterListener {
    static final int LONGEST = 40_000;

    /** Stands for the number of sites of a writer that waits for the in-sync set. */
    static final int IN_SYNC = -1;

    private static final int QUEUE_LENGTH = 1 << 17;
    private static final long SWITCHOVER_MS = 2_000;

    /** A batch that waits for its outcome, as with Kafka's acks=1 or acks=all. */
    private record Request(long first, long end, long ticket, Goal goal) {}

    private final int siteCount;
    private final boolean isDefault;
    private final boolean followsSet;
    private final Queue<Message> unwritten = new ArrayDeque<>();
    private final List<Request> requests = new ArrayList<>();

    private MessageWriter writer;
    /** Null unless the world has producers. */
    private BatchWriter batches;

    private Reign reign;
    private int remaining;
    private long offerMs;
    private long runningMs;
    private boolean hasStopped;
    private long next;
    private long acknowledged;
    private long watermark;
    private Message last;
    private String note;

    /**
     * Creates a writer that waits for a number of other sites, and offers a number of messages. Without sites, every second one has the
     * default acknowledgement.
     */
    WriterProgram(final LinkWorld world, final Host host, final int siteCount, final int messageCount) {
        final boolean isDefault = siteCount == 0 && messageCount % 2 == 0;
        super(
                world,
                host,
                siteCount == IN_SYNC
                        ? "in-sync writer"
                        : isDefault
                                ? "default writer"
                                : siteCount == 0 ? "writer" : "writer with replicated=" + siteCount);
        this.isDefault = isDefault;
        followsSet = siteCount == IN_SYNC || isDefault;
        this.siteCount = Math.max(0, siteCount);
        remaining = messageCount;
    }

    @Override
    void open() throws IOException {
        if (host.running(ServiceProgram.class).stream().anyMatch(ServiceProgram::awaitsPeers)) {
            throw new IOException("it would wait for its site"); // in real time
        }
        world.roles.observe(host);
        if (host.holdings.isOriginal()) { // a writer that fails to start can still lower the watermark's requirement
            host.holdings.reign.leastSiteCount = Math.min(host.holdings.reign.leastSiteCount, siteCount);
        }
        final Acknowledgement acknowledgement = followsSet
                ? (isDefault ? Acknowledgement.DEFAULT : Acknowledgement.IN_SYNC)
                : siteCount == 0 ? new Acknowledgement.Durable() : new Acknowledgement.Replicated(siteCount);
        final Owner owner = world.producers.isEmpty() ? Owner.PROGRAM : Owner.TOPIC;
        writer = own(new MessageWriter(
                directory,
                new WriterOptions(owner, acknowledgement, host.retention, Threading.NONE),
                compression(),
                new MessageSender.Options(LONGEST, QUEUE_LENGTH, false, env.clock(), env.epochClock())));
        writer.start(this);
        writer.agent.logTo(this::log);
        runningMs = world.nowMs();
        batches = world.producers.isEmpty() ? null : new BatchWriter(writer, env.clock(), null);
        world.producers.forEach(Producer::reconnect);
        next = writer.recovered.number();
        last = world.messages.get(writer.recovered.position());
        log("continues at " + next + ", frame " + writer.journal.next());
        if (!mount.isKilled()) {
            reign = world.audit.onWriter(host, next, last);
        }
    }

    /** Null keeps the choice of the stream. So a stream can begin without blocks, and can store them without compression later. */
    private Compression compression() {
        return switch (world.compresses && world.producers.isEmpty() ? world.blockRandom.nextInt(5) : -1) {
            case 0, 1 -> Compression.ZSTD;
            case 2 -> Compression.NONE;
            default -> null;
        };
    }

    @Override
    public void onError(final Throwable error) {
        if (!mount.isKilled()) {
            world.fail(error);
        }
    }

    @Override
    int turn() {
        if (remaining > 0 && world.nowMs() >= offerMs) {
            offerMs = world.soon(world.chance(70) ? 20 : 500);
            for (int count = 1 + world.random.nextInt(3); count > 0 && remaining > 0; count--) {
                if (batches == null) {
                    offer();
                } else {
                    offerBatch();
                }
            }
        }
        final int work = writer.write();
        noteWritten();
        if (world.chance(60)) {
            writer.commit();
        }
        noteWritten();
        if (!mount.isKilled()) {
            checkAcknowledgements();
            checkAlone();
            checkWatermark();
            checkRequests();
            checkSwitchover();
        }
        if (writer.failure() != null && !lastWords.equals(writer.failure().getMessage())) {
            log(writer.failure().getMessage());
        }
        return writer.sender.isClosed() && !writer.isHolding() && world.chance(5) ? -1 : work;
    }

    /** A writer that a switchover stops has a reason, and leaves a message in doubt only after it has waited for the other sites. */
    private void checkSwitchover() {
        if (!writer.sender.isClosed()) {
            runningMs = world.nowMs();
        } else if (writer.failure() == null) {
            world.fail(this + " refuses messages without a reason");
        } else if (writer.isStopped() && !hasStopped) {
            hasStopped = true;
            if (writer.journal.control().state().role().successor() != null
                    && writer.failure().getMessage().contains("link promote")
                    && world.nowMs() - runningMs < SWITCHOVER_MS
                    && acknowledged < writer.tracker.writtenCount()
                    && writer.diskState() != ResultCode.DISK_FULL // a part of a batch has no ticket
                    && writer.tracker.writtenCount() > writer.recovered.number()) {
                world.fail(this + " leaves message " + acknowledged + " in doubt in a switchover");
            }
        }
    }

    /** The last producer is rare, so the retention deletes its batches. */
    private void offerBatch() {
        final Producer producer = world.producers.get(world.chance(5) ? 2 : world.random.nextInt(2));
        final ProducerBatch batch = producer.choose(remaining > 1);
        final BatchEntries entries = new BatchEntries(new ExpandableArrayBuffer());
        final List<Message> drafts = new ArrayList<>();
        for (int i = 0; i < batch.count(); i++) {
            final int length = Messages.SHORTEST + world.random.nextInt(200);
            drafts.add(
                    new Message(world.messages.count() + i, next + i, length, reign, i == 0 ? last : drafts.getLast()));
            entries.begin(world.nowMs(), null, 0, -1, 0);
            entries.end(new UnsafeBuffer(drafts.getLast().content()), 0, length);
        }
        final long answer = batches.append(batch, producer.line.before(batch) != null, entries, drafts.getLast().id);
        producer.onAnswer(batch, answer, last, next);
        if (answer >= 0) {
            requests.add(new Request(answer, answer + batch.count(), batches.ticket(), Goal.DURABLE));
            requests.add(new Request(answer, answer + batch.count(), batches.ticket(), Goal.ACKNOWLEDGED));
        }
        if (answer == next) {
            drafts.getFirst().begins = batch;
            drafts.forEach(this::add);
            unwritten.addAll(drafts);
            last = drafts.getLast();
            next += drafts.size();
            remaining--;
        }
    }

    private void noteWritten() {
        while (!unwritten.isEmpty() && unwritten.element().number < writer.tracker.writtenCount()) {
            unwritten.remove().frameEnd = writer.journal.next();
        }
    }

    private void offer() {
        if (world.chance(5)) {
            final String text = "note " + world.messages.notes.size();
            if (writer.sender.offerNote(true, text) > 0) {
                world.messages.notes.put(text, next);
                note = text;
            }
        }
        final int length =
                Messages.SHORTEST + world.random.nextInt(world.chance(2) ? LONGEST - Messages.SHORTEST : 200);
        final Message message = world.messages.draft(next, length, reign, last);
        if (writer.sender.offer(new UnsafeBuffer(message.content()), 0, length, message.id) > 0) {
            add(message);
            message.note = note;
            note = null;
            unwritten.add(message);
            last = message;
            next++;
            remaining--;
        }
    }

    private void add(final Message message) {
        message.needsCopy = reign != null && world.audit.needsCopy(host, reign);
        world.messages.add(message);
    }

    /** Checks the last message below the watermark, whenever that has risen. */
    private void checkWatermark() {
        final long former = watermark;
        watermark = writer.isStopped() ? former : Watermark.of(writer.journal.control());
        Message message = watermark > former ? last : null;
        while (message != null && message.frameEnd > watermark) {
            message = message.previous;
        }
        if (message != null) {
            world.audit.onBelowWatermark(host, message);
        }
    }

    private void checkAcknowledgements() {
        final long count = writer.tracker.acknowledgedCount();
        if (count > next) {
            world.fail(this + " acknowledges " + count + " of " + next + " messages");
        } else if (count > acknowledged) {
            world.trace(this + " acknowledges " + count + " messages");
            for (Message message = last;
                    message != null && message.number >= acknowledged;
                    message = message.previous) {
                if (message.number < count && isChecked(message, message.number == count - 1)) {
                    final boolean waitsForCopy =
                            isDefault && message.needsCopy && message.number >= writer.recovered.number();
                    final boolean isAlone = isAlone(message) && (followsSet || batches != null);
                    world.audit.onAcknowledged(host, reign, message, isAlone ? 0 : waitsForCopy ? 1 : siteCount);
                    auditSet(message, !isAlone && (followsSet || siteCount > 0));
                }
            }
            acknowledged = count;
        }
    }

    private boolean isAlone(final Message message) {
        return reign.beginsDrill || world.aloneAudit.covers(reign, message);
    }

    /** An original that is alone acknowledges each durable message, unless its writer has named a number of sites. */
    private void checkAlone() {
        final JournalControl control = writer.journal.control();
        if (followsSet
                && !writer.isClosed()
                && writer.failure() == null
                && writer.diskState() == 0
                && reign.equals(host.holdings.reign)
                && Watermark.isAlone(host.holdings.state)
                && Watermark.isAlone(control.state())
                && control.durable() == control.written()
                && acknowledged < writer.tracker.writtenCount()) {
            world.fail(this + " does not acknowledge message " + acknowledged + ", although its site is alone");
        }
    }

    private void auditSet(final Message message, final boolean waitsForSet) {
        if (waitsForSet
                && world.arbiter != null
                && message.number >= writer.recovered.number()
                && writer.journal.control().state().members != null) {
            world.setAudit.onAcknowledged(message);
        }
    }

    /** A site that joins later begins with the first kept message. */
    private boolean isChecked(final Message message, final boolean isKept) {
        return message.number >= writer.recovered.number()
                || (!world.audit.hasGap && (isKept || !world.has(LinkFault.RETENTION)));
    }

    private void checkRequests() {
        requests.removeIf(request -> {
            final Outcome outcome = writer.tracker.outcome(request.goal, request.ticket);
            if (outcome == Outcome.ACKNOWLEDGED) {
                audit(request);
            }
            return outcome != Outcome.PENDING;
        });
    }

    /** An earlier or later writer can raise the watermark with fewer sites. */
    private void audit(final Request request) {
        final boolean needsWatermark = request.goal == Goal.ACKNOWLEDGED;
        final boolean hasOwnSites = request.first >= writer.recovered.number() && !writer.isStopped();
        for (Message message = last; message != null && message.number >= request.first; message = message.previous) {
            if (message.number < request.end && isChecked(message, false)) {
                world.audit.onAcknowledged(
                        host, reign, message, needsWatermark && hasOwnSites && !isAlone(message) ? siteCount : 0);
                if (needsWatermark) {
                    world.audit.checkSiteCount(host, message);
                    auditSet(message, hasOwnSites && !isAlone(message));
                }
            }
        }
    }

    /** Returns the last message if all messages are written and acknowledged, otherwise null. */
    Message result() {
        return remaining == 0 && acknowledged == next && requests.isEmpty() ? last : null;
    }
}
