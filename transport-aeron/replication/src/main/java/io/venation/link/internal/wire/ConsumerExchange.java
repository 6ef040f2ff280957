package io.venation.link.internal.wire;

import io.venation.codec.link.ConsumerPositionDecoder;
import io.venation.codec.link.ConsumerPositionEncoder;
import io.venation.codec.session.MessageHeaderDecoder;
import io.venation.file.FileCommitter;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.Consumers;
import io.venation.journal.internal.Fields;
import io.venation.journal.internal.Gauge;
import io.venation.journal.internal.SharedFile;
import io.venation.journal.internal.SharedPosition;
import io.venation.link.internal.Environment;
import io.venation.link.internal.Worker;
import io.venation.session.ControlText;
import io.venation.session.ControlWriter;
import io.venation.store.StoreException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;

/**
 * Exchanges the positions of the shared consumers in a streaming lane. Each end sends all its positions, and then each change. A worker
 * merges the received ones into the files, so that frames do not wait for this fsync.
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
    private final UUID streamId;
    private final Consumer<String> log;
    private final Map<String, SharedPosition> sent = new HashMap<>();
    private final SequencedMap<String, SharedPosition> unsent = new LinkedHashMap<>();

    /** The worker removes a position when it is stored. */
    private final Map<String, SharedPosition> unstored = new ConcurrentHashMap<>();

    /** Null while no positions arrive. */
    private Worker worker;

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
        streamId = control.header().streamId();
        lookedNs = env.clock().nanoTime() - LOOK_NS;
    }

    /** Takes a position of the peer. Without the permission to promote, only a source can pass on one, and only that of the original. */
    public void onMessage(
            final MessageHeaderDecoder header, final DirectBuffer buffer, final int offset, final boolean isPermitted) {
        final ConsumerPositionDecoder message =
                new ConsumerPositionDecoder().wrap(buffer, offset, header.blockLength(), header.version());
        final String name = LinkProtocol.text(message.nameLength(), message::getName);
        if (!Consumers.isName(name)) {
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
        final boolean isFromOriginal = position.origin().isFromOriginal()
                || (sender != Sender.SINK && !lane.dialect().hasIdentities());
        if ((isPermitted || (sender != Sender.SINK && isFromOriginal))
                && position.epochId().equals(control.state().epoch().id())
                && !position.equals(sent.get(name))
                && (unstored.size() < SharedFile.CONSUMER_LIMIT || unstored.containsKey(name))) {
            unstored.put(
                    name,
                    position.via(
                            isFromOriginal, isPermitted && position.origin().isPermitted()));
        }
    }

    /** Sends and stores the changed positions, and returns the work done. */
    public int doWork() {
        final long nowNs = env.clock().nanoTime();
        if (nowNs - lookedNs >= LOOK_NS && lane.dialect().hasEpochs()) {
            lookedNs = nowNs;
            readChanges();
            requestStore();
            reportFailure();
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
        return work;
    }

    private void readChanges() {
        final long changes = control.get(Gauge.CONSUMER_CHANGES);
        if (!mustRead && changes == readChanges) {
            return;
        }
        readChanges = changes;
        mustRead = false;
        try {
            Consumers.names(lane.directory()).forEach(this::read);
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
            } else if (!position.equals(sent.get(name))
                    && (position.origin().isPermitted()
                            || sender == Sender.SINK
                            || lane.dialect().hasIdentities())) {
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
        if (isStoring) {
            return;
        }
        if (unstored.isEmpty()) {
            CloseHelper.close(worker);
            worker = null;
            return;
        }
        if (worker == null) {
            worker = env.workers().apply("link-consumers");
        }
        isStoring = true;
        final Path directory = lane.directory();
        worker.execute(() -> storeAll(directory));
    }

    /** Runs in the worker. The lane's thread can close its own control file at any time. */
    private void storeAll(final Path directory) {
        try (JournalControl own = JournalControl.open(directory)) {
            if (own.header().streamId().equals(streamId)) {
                unstored.forEach(
                        (name, position) -> store(new SharedFile(directory, own, name), own.isCopy(), name, position));
            }
        } catch (final IOException e) {
            failure = e;
        } finally {
            isStoring = false;
        }
    }

    private void store(final SharedFile file, final boolean isCopy, final String name, final SharedPosition position) {
        try {
            // An original takes a position that is not permitted only in place of a damaged one.
            final boolean isIgnored =
                    !isCopy && !position.origin().isPermitted() && (!file.exists() || file.read() != null);
            if (isIgnored
                    || file.update(position, false, UUID::randomUUID, (stored, offered, _) -> merge(stored, offered))
                            != null) {
                unstored.remove(name, position);
            }
        } catch (final StoreException e) { // another attempt would fail too
            unstored.remove(name, position);
            failure = e;
        } catch (final IOException e) {
            failure = e;
        }
    }

    /** A copy that may become the original drops what has come through other sites, when the original itself sends a position. */
    private SharedPosition merge(final SharedPosition stored, final SharedPosition offered) {
        return stored == null
                        || (sender == Sender.ORIGINAL
                                && offered.origin().isPermitted()
                                && !stored.origin().isPermitted())
                ? offered
                : stored.merge(offered);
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
        CloseHelper.close(worker);
        worker = null;
    }
}
