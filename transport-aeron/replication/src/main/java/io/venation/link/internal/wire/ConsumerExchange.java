package io.venation.link.internal.wire;

import io.venation.file.internal.target.FileCommitter;
import io.venation.internal.codec.link.ConsumerCheckDecoder;
import io.venation.internal.codec.link.ConsumerCheckEncoder;
import io.venation.internal.codec.link.ConsumerPositionDecoder;
import io.venation.internal.codec.link.ConsumerPositionEncoder;
import io.venation.internal.codec.session.MessageHeaderDecoder;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.Consumers;
import io.venation.journal.internal.Fields;
import io.venation.journal.internal.Gauge;
import io.venation.journal.internal.SharedFile;
import io.venation.journal.internal.SharedPosition;
import io.venation.link.internal.Environment;
import io.venation.session.ControlWriter;
import io.venation.session.SessionException;
import io.venation.session.internal.ControlText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.DirectBuffer;

/**
 * Exchanges the positions of the shared consumers in a streaming lane. Each end sends all its positions, and then each change. A worker
 * stores the received ones, so that frames do not wait for this fsync. For each ticket of the {@link PositionChecks}, the source sends a check
 * after its positions, and the sink returns it when they are durable.
 *
 * <p>One thread: that of the session. Allocates nothing while no position changes.
 */
public final class ConsumerExchange implements AutoCloseable {
    private static final long LOOK_NS = TimeUnit.MILLISECONDS.toNanos(200);

    /** Names the other end of the lane. */
    public enum Sender {
        SINK,
        COPY,
        ORIGINAL
    }

    private final Sender sender;
    private final Lane lane;
    private final Environment env;
    private final JournalControl control;
    private final Consumer<String> log;
    private final PositionStore store;
    private final Map<String, SharedPosition> sent = new HashMap<>();
    private final SequencedMap<String, SharedPosition> unsent = new LinkedHashMap<>();

    /** Both are null at a sink. */
    private PositionChecks checks;

    private PositionChecks.Sink sink;

    /** At a source: the last ticket for which it has read the files. At a sink: the last one that it has received. */
    private long takenTicket;

    /** The positions of this ticket are read at a source, or stored at a sink. So it is the next one to send. */
    private volatile long readyTicket;

    private long sentTicket;
    private long triedTicket;
    private volatile boolean isStoring;
    private volatile IOException failure;
    private boolean hasReported;
    private boolean mustRead = true;
    private long readChanges;
    private long lookedNs;

    public ConsumerExchange(
            final Lane lane,
            final Sender sender,
            final Environment env,
            final JournalControl control,
            final Consumer<String> log) {
        this.sender = sender;
        this.lane = lane;
        this.env = env;
        this.control = control;
        this.log = log;
        store = new PositionStore(sender, control.header().streamId());
        lookedNs = env.clock().nanoTime() - LOOK_NS;
    }

    /** Lets a source check its sink from now on. */
    public void check(final PositionChecks.Sink peer) {
        sink = peer;
        checks = PositionChecks.of(control);
        checks.add(sink);
    }

    /** Takes a position or a check. Without the permission to promote, only a source can pass on a position, and only that of the original. */
    public void onMessage(
            final MessageHeaderDecoder header, final DirectBuffer buffer, final int offset, final boolean isPermitted) {
        if (header.templateId() == ConsumerCheckDecoder.TEMPLATE_ID) {
            onCheck(new ConsumerCheckDecoder()
                    .wrap(buffer, offset, header.blockLength(), header.version())
                    .ticket());
            return;
        }
        final ConsumerPositionDecoder message =
                new ConsumerPositionDecoder().wrap(buffer, offset, header.blockLength(), header.version());
        final String name = LinkProtocol.text(message.nameLength(), message::getName);
        if (!isExchanged(name)) {
            throw LinkProtocol.violation("the name of a consumer is malformed");
        }
        final SharedPosition position;
        try {
            position = SharedPosition.read(
                    Fields.decoder(ControlText.bytes(
                            message.positionLength(), ControlWriter.MESSAGE_LIMIT, message::getPosition)),
                    control.generation());
        } catch (final IOException _) {
            throw LinkProtocol.violation("the position of a consumer is malformed");
        }
        final boolean isFromOriginal = position.origin().isFromOriginal();
        if ((isPermitted || (sender != Sender.SINK && isFromOriginal))
                && position.epochId().equals(control.state().epoch().id())
                && (sender != Sender.SINK || !position.equals(sent.get(name)))
                && !store.add(
                        name,
                        position.via(
                                isFromOriginal, isPermitted && position.origin().isPermitted()))
                && sender != Sender.SINK) {
            throw new SessionException("too many positions of consumers wait for the disk");
        }
    }

    private static boolean isExchanged(final String name) {
        return Consumers.isName(name) || Consumers.isReserved(name);
    }

    private void onCheck(final long ticket) {
        if (sender != Sender.SINK) {
            takenTicket = ticket;
        } else if (sink == null || ticket > sentTicket) {
            throw LinkProtocol.violation("the sink returns a check that was not sent");
        } else {
            sink.confirmed = ticket;
        }
    }

    /** Returns whether a check needs a turn. */
    public boolean hasNews() {
        return readyTicket != sentTicket || isCheckDue();
    }

    private boolean isCheckDue() {
        return triedTicket != (checks == null ? takenTicket : checks.lastTicket()) && (checks != null || !isStoring);
    }

    /** Sends and stores the changed positions, and returns the work done. */
    public int doWork() {
        final long nowNs = env.clock().nanoTime();
        if (nowNs - lookedNs >= LOOK_NS || isCheckDue()) {
            lookedNs = nowNs;
            look();
        }
        int work = 0;
        for (; !unsent.isEmpty() && lane.canSend(); work++) {
            final Map.Entry<String, SharedPosition> next = unsent.pollFirstEntry();
            final byte[] name = LinkProtocol.bytes(next.getKey());
            final byte[] position = Fields.encode(next.getValue()::write);
            lane.begin(new ConsumerPositionEncoder())
                    .putName(name, 0, name.length)
                    .putPosition(position, 0, position.length);
            lane.send();
            sent.put(next.getKey(), next.getValue());
        }
        return unsent.isEmpty() && readyTicket != sentTicket ? work + sendCheck() : work;
    }

    private void look() {
        if (checks != null) {
            takenTicket = checks.lastTicket(); // before the files
            triedTicket = takenTicket;
            mustRead |= takenTicket != readyTicket;
        }
        readChanges();
        requestStore();
        reportFailure();
        if (checks != null && !mustRead) {
            readyTicket = takenTicket;
        }
    }

    private int sendCheck() {
        if (!lane.canSend()) {
            return 0;
        }
        sentTicket = readyTicket;
        lane.begin(new ConsumerCheckEncoder()).ticket(sentTicket);
        lane.send();
        return 1;
    }

    private void readChanges() {
        final long changes = control.get(Gauge.CONSUMER_CHANGES);
        if (!mustRead && changes == readChanges) {
            return;
        }
        readChanges = changes;
        mustRead = false;
        try {
            final List<String> names = Consumers.names(lane.directory(), ConsumerExchange::isExchanged);
            sent.keySet().retainAll(Set.copyOf(names));
            names.forEach(this::read);
        } catch (final IOException e) {
            onReadFailure(e);
        }
    }

    private void read(final String name) {
        try {
            final SharedFile file = new SharedFile(lane.directory(), control, name);
            final SharedPosition stored = file.exists() ? file.read() : null;
            final SharedPosition position = stored == null || control.isCopy() ? stored : stored.via(true, true);
            if (position == null) {
                sent.remove(name); // the peer's next position heals the file
            } else if (!position.equals(sent.get(name))) {
                unsent.put(name, position);
            }
        } catch (final IOException e) {
            onReadFailure(e);
        }
    }

    private void onReadFailure(final IOException error) {
        failure = error;
        mustRead = true;
    }

    private void requestStore() {
        final boolean answers = sender != Sender.SINK;
        if (isStoring || (store.isEmpty() && (!answers || takenTicket == readyTicket))) {
            return;
        }
        isStoring = true;
        triedTicket = takenTicket;
        final long ticket = takenTicket;
        final Path directory = lane.directory();
        lane.storer().execute(() -> {
            try {
                if (store.storeAll(directory) && answers) {
                    readyTicket = ticket;
                }
            } catch (final IOException e) {
                failure = e;
            } finally {
                isStoring = false;
                env.turns().wake();
            }
        });
    }

    private void reportFailure() {
        if (failure != null && !hasReported) {
            hasReported = true;
            log.accept("the position of a shared consumer is not replicated: " + FileCommitter.reason(failure));
        }
    }

    /** Drops the positions that are not stored yet. The next lane gets them again. */
    @Override
    public void close() {
        store.close();
        if (checks != null) {
            checks.remove(sink);
        }
    }
}
