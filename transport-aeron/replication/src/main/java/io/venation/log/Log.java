package io.venation.log;

import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.journal.JournalControl;
import io.venation.journal.RetentionHold;
import io.venation.journal.internal.SiteState;
import io.venation.journal.internal.Watermark;
import io.venation.link.Acknowledgement;
import io.venation.link.LinkConsumer;
import io.venation.link.LinkMessageReader;
import io.venation.link.StreamStatus;
import io.venation.link.internal.aeron.LinkThread;
import io.venation.link.internal.read.CatchUp;
import io.venation.link.internal.read.MessageSearch;
import io.venation.link.internal.request.Answer;
import io.venation.link.internal.scrub.Verification;
import io.venation.link.internal.site.OrderWait;
import io.venation.link.internal.site.Promotion;
import io.venation.link.internal.site.Repairs;
import io.venation.link.internal.write.Originals;
import io.venation.message.MessageAttributes.Header;
import io.venation.message.internal.StreamEnd;
import io.venation.store.StoreException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.agrona.DirectBuffer;
import org.agrona.concurrent.SystemEpochClock;

/**
 * Appends to one stream of a {@link Site}, and reads it. The handle stays valid through each switchover and failover, until its site is
 * closed.
 *
 * <p>The future of an append has one of three outcomes:
 *
 * <ul>
 *   <li>The number of the message: it is acknowledged. By default, it is then on the disks of this site and of another one.
 *   <li>{@link NotStoredException}: no site has the message, so it is safe to append it again.
 *   <li>{@link InDoubtException}: the timeout or a failover has come first. A planned switchover leaves no message in doubt.
 * </ul>
 *
 * <p>An append has copied the message when it returns. It waits, for at most the site's timeout, while the queue is full or this site is
 * about to become the original. The messages of one thread keep their order. Each callback of a future runs on a virtual thread of its own,
 * or on a thread that uses this future. So callbacks can block, and can run in any order. Cancelling a future does not withdraw its message.
 *
 * <p>Any thread. After the close of the site, an append fails, and the methods that need the journal throw an {@link IllegalStateException}.
 */
public final class Log {
    /** The site needs so long to give up on a silent original, or to find out why a promotion fails. */
    private static final long PROMOTION_NS = TimeUnit.SECONDS.toNanos(20);

    final Path directory;
    final Settings settings;
    final Keeper keeper;

    private final LinkThread link;
    private final Set<Cursor> cursors = ConcurrentHashMap.newKeySet();
    private volatile boolean isClosed;

    Log(final Path directory, final Settings settings, final LinkThread link) {
        this.directory = directory;
        this.settings = settings;
        this.link = link;
        keeper = new Keeper(directory, settings, link);
    }

    /** Returns the directory of the journal, which the commands {@code venation link} take. */
    public Path directory() {
        return directory;
    }

    /** Appends a message without a key, as {@link #append(DirectBuffer, DirectBuffer, int, int, Header...)} does. */
    public CompletableFuture<Long> append(final byte[] value) {
        return append(null, Objects.requireNonNull(value, "value"));
    }

    /** Does the same with the remaining bytes of a buffer. Its position stays as it is. */
    public CompletableFuture<Long> append(final ByteBuffer value) {
        return append(null, Objects.requireNonNull(value, "value"));
    }

    /** Does the same with a part of a buffer. */
    public CompletableFuture<Long> append(final DirectBuffer value, final int offset, final int length) {
        return append(null, Objects.requireNonNull(value, "value"), offset, length);
    }

    /** Appends a message with a key and headers, as {@link #append(DirectBuffer, DirectBuffer, int, int, Header...)} does. */
    public CompletableFuture<Long> append(final byte[] key, final byte[] value, final Header... headers) {
        return append(Draft.wrap(key), Draft.wrap(value), 0, value == null ? 0 : value.length, headers);
    }

    /** Does the same with the remaining bytes of two buffers. Their positions stay as they are. */
    public CompletableFuture<Long> append(final ByteBuffer key, final ByteBuffer value, final Header... headers) {
        return append(Draft.wrap(key), Draft.wrap(value), 0, value == null ? 0 : value.remaining(), headers);
    }

    /**
     * Appends a message. A handler finds its key and headers in {@link io.venation.message.MessageHeader#attributes()}.
     *
     * @param key     all bytes of this buffer; or null.
     * @param value   contains the value; or null, which Kafka's clients read as a tombstone.
     * @param offset  of the first byte of the value.
     * @param length  bytes of the value.
     * @param headers up to 4,096.
     * @return the future of the message's number. If the thread is interrupted while it waits, the message is not stored.
     * @throws IllegalArgumentException if the message exceeds the {@link io.venation.message.MessageLimits} of the plane.
     */
    public CompletableFuture<Long> append(
            final DirectBuffer key,
            final DirectBuffer value,
            final int offset,
            final int length,
            final Header... headers) {
        try {
            return append(Draft.of(
                    key, value, offset, length, headers, settings.limits().maxLength()));
        } catch (final NotStoredException e) {
            return CompletableFuture.failedFuture(e);
        } catch (final InterruptedException e) {
            Thread.currentThread().interrupt();
            return CompletableFuture.failedFuture(new NotStoredException(directory, "the thread was interrupted", e));
        }
    }

    private Append append(final Draft draft) throws NotStoredException, InterruptedException {
        final long deadlineNs = System.nanoTime() + settings.timeoutNs();
        while (true) {
            final long seen = keeper.turns.count();
            final String delay;
            switch (keeper.phase()) {
                case Keeper.Open(Appender appender) -> {
                    final Append append = appender.append(draft, deadlineNs);
                    if (append != null) {
                        return append;
                    }
                    delay = "its writer has stopped";
                }
                case Keeper.Starting(String reason) -> delay = reason;
                case Keeper.Refusing(String reason, Throwable cause) ->
                    throw new NotStoredException(directory, reason, cause);
            }
            if (!keeper.turns.await(seen, deadlineNs)) {
                throw new NotStoredException(directory, delay, null);
            }
        }
    }

    /** Returns the present role. */
    public Role role() {
        return keeper.roles.role();
    }

    /**
     * Adds a listener, which gets the present role and then each new one, in order, on a virtual thread. It may block, append, or close the
     * site. The plane's error handler gets its exceptions.
     */
    public void onRole(final Consumer<Role> listener) {
        keeper.roles.add(Objects.requireNonNull(listener, "listener"));
    }

    /**
     * Opens a cursor that delivers only acknowledged messages. It needs no peer, and waits if this site does not have the stream yet.
     *
     * @param start {@link Position#START}, or a position from any site of this log.
     * @throws RewoundException if a failover has removed messages before the position.
     * @throws IOException      if the position belongs to another stream, the stream has bytes instead of messages, or the disk fails.
     */
    public Cursor read(final Position start) throws IOException {
        return open(start, true);
    }

    /** Does the same as {@link #read} for all messages that are on this site's disk. Each failover can remove the last of them. */
    public Cursor readUnacknowledged(final Position start) throws IOException {
        return open(start, false);
    }

    private Cursor open(final Position start, final boolean readsOnlyAcknowledged) throws IOException {
        requireOpen();
        final Cursor cursor = new Cursor(this, Objects.requireNonNull(start, "start"), readsOnlyAcknowledged);
        cursors.add(cursor);
        if (isClosed) {
            cursor.close();
        }
        return cursor;
    }

    void onClosed(final Cursor cursor) {
        cursors.remove(cursor);
        keeper.wakeCursors();
    }

    /** Returns the position in the site's present epoch, or null if this copy can still learn the epoch of the position. */
    Position check(final Position position, final JournalControl control) throws IOException {
        final SiteState state = control.state();
        if (!position.isOfStream(state)) {
            throw new StoreException(
                    directory, "the position " + position + " belongs to another stream. Check the name of the log");
        }
        final long fork = position.forkAt(state);
        if (fork < 0
                && !state.role().leads()
                && position.epoch() > state.epoch().number()) {
            return null;
        }
        if (fork < position.number()) {
            throw new RewoundException(
                    directory,
                    fork < 0
                            ? "this site does not know the epoch of the position " + position
                            : "a failover has removed the messages from " + fork + " to " + (position.number() - 1),
                    Position.of(state, Math.max(0, fork)));
        }
        if (state.role().leads() && control.expectedEnd() <= control.durable()) {
            final long durable = control.durable();
            final StreamEnd end = MessageSearch.endBefore(directory, control, durable);
            if (end.sequence() == durable && end.number() < position.number()) {
                throw new RewoundException(
                        directory,
                        "this original ends before the position " + position + ", as a restored backup would",
                        Position.of(state, end.number()));
            }
        }
        return Position.of(state, position.number());
    }

    /**
     * Returns the position of the oldest message that this site keeps. At a new site, it waits until a peer has sent that message.
     *
     * @throws IOException if the disk fails, the thread is interrupted, or nothing arrives within the site's timeout.
     */
    public Position first() throws IOException {
        final JournalControl control = awaitJournal();
        final Position first = firstKept();
        if (first.number() > 0 || control.first() == 0) {
            return first;
        }
        CatchUp.await(directory, control, settings.timeoutNs(), this::requireOpen); // only a frame tells the number
        return firstKept();
    }

    private Position firstKept() throws IOException {
        try (LinkMessageReader reader = LinkMessageReader.open(directory, settings.limits())) {
            return Position.of(reader.control().state(), reader.next());
        }
    }

    /**
     * Returns the position after the last acknowledged message at this site. A new site first waits for the stream, and a copy waits for the
     * messages that its source has announced. So a cursor from this position does not get the backlog of a copy.
     *
     * @throws IOException if the disk fails, the thread is interrupted, or nothing arrives within the site's timeout.
     */
    public Position end() throws IOException {
        final JournalControl control = awaitJournal();
        CatchUp.await(directory, control, settings.timeoutNs(), this::requireOpen);
        while (true) {
            final Position end = Position.of(control.state(), 0)
                    .at(MessageSearch.endBefore(directory, control, Watermark.of(control))
                            .number());
            if (end.isInEpoch(control.state())) {
                return end;
            }
        }
    }

    private JournalControl awaitJournal() throws IOException {
        final long deadlineNs = System.nanoTime() + settings.timeoutNs();
        try {
            long seen = keeper.changes.count();
            while (!isClosed && keeper.findControl() == null && keeper.changes.await(seen, deadlineNs)) {
                requireRunning();
                seen = keeper.changes.count();
            }
        } catch (final InterruptedException _) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException(directory + ": interrupted while this site waited for the stream");
        }
        return requireJournal();
    }

    /**
     * Makes this site's retention keep all messages from a position on, durably. Call it after each snapshot. The position is that of a
     * {@link LinkConsumer} in the site's {@link RetentionHold}, so {@code venation link status} shows it, and {@code link retain} ends it.
     *
     * @param name of the snapshot's owner, see {@link LinkConsumer#requireName}.
     * @throws RewoundException if a failover has removed messages before the position.
     * @throws IOException      if this site does not have the stream yet, has deleted the message at the position, or the disk fails.
     */
    public synchronized void keepFrom(final String name, final Position position) throws IOException {
        final JournalControl control = requireJournal();
        check(position, control);
        final long first = first().number();
        if (position.number() < first) {
            throw new StoreException(
                    directory,
                    "the retention has deleted the messages before " + first + ", so it cannot keep those from "
                            + position.number());
        }
        try (LinkConsumer consumer = LinkConsumer.open(directory, name)) {
            consumer.moveTo(position.number());
        }
        final SiteState.Hold hold = control.state().hold;
        if (!hold.consumers().contains(name)) {
            final List<String> names = new ArrayList<>(hold.consumers());
            names.add(name);
            new RetentionHold(hold.sites(), names, hold.bytes()).store(directory);
        }
    }

    /**
     * Makes this site the original in a planned switchover, which loses nothing. It does nothing at the original.
     *
     * @throws IOException          if the original is unreachable or refuses, or the site's timeout is over.
     * @throws InterruptedException if the thread is interrupted. The switchover can still happen.
     */
    public void promote() throws IOException, InterruptedException {
        promote(false);
    }

    /**
     * Makes this site the original, even if the present one is unreachable. The messages that only that site has are given up.
     *
     * @return one line for the messages that are known to be given up, and one for each warning, such as a site that has not answered.
     * @throws IOException          if the disk fails, the site is closed meanwhile, or its timeout is over.
     * @throws InterruptedException if the thread is interrupted. The failover can still happen.
     */
    public String failOver() throws IOException, InterruptedException {
        return promote(true);
    }

    private String promote(final boolean isForced) throws IOException, InterruptedException {
        requireJournal();
        final String outcome = promote(directory, isForced, settings);
        keeper.awaitTurn();
        return outcome;
    }

    static String promote(final Path directory, final boolean isForced, final Settings settings)
            throws IOException, InterruptedException {
        final Answer.Promoted result;
        try (Promotion promotion = new Promotion(directory, isForced)) {
            promotion.requireService();
            result = promotion.await(Duration.ofNanos(Math.max(PROMOTION_NS, settings.timeoutNs())));
        }
        return Stream.concat(Stream.of(result.missing()), result.warnings().stream())
                .filter(line -> !line.isEmpty())
                .collect(Collectors.joining("\n"));
    }

    /**
     * Lets this original acknowledge each message that is on its own disk, until another site has caught up. Meanwhile, the loss of this
     * site loses such messages. With an arbiter, this lasts until the in-sync set can acknowledge again.
     *
     * @throws IllegalStateException if the {@link Site.Builder} has set a number of other sites. It never becomes weaker.
     * @throws IOException          if this site is not the original, a working arbiter requires more sites, or the disk fails.
     * @throws InterruptedException if the thread is interrupted.
     */
    public void continueAlone() throws IOException, InterruptedException {
        if (settings.acknowledgement() instanceof Acknowledgement.Replicated
                && !Originals.followsSet(settings.acknowledgement())) {
            throw new IllegalStateException(
                    directory + ": cannot continue alone, because the builder's acknowledgement needs another site");
        }
        requireJournal();
        OrderWait.continueAlone(directory);
        keeper.awaitTurn();
    }

    /**
     * Verifies all frames at this site, and waits while other sites repair the damaged ones.
     *
     * @return the first frame of each segment that is still damaged; an empty list if all is well.
     * @throws IOException          if this site does not have the stream yet, or the disk fails.
     * @throws InterruptedException if the thread is interrupted. The repair continues.
     */
    public List<Long> verify() throws IOException, InterruptedException {
        requireJournal();
        final FrameKernels kernels = Kernels.select();
        return new Repairs<InterruptedException>(directory, kernels, _ -> {}, TimeUnit.NANOSECONDS::sleep)
                .await(Verification.run(directory, kernels, SystemEpochClock.INSTANCE))
                .damaged();
    }

    /**
     * Returns the epoch, the lag of each site and the warnings, as {@code venation link status} shows them.
     *
     * @throws IOException if this site does not have the stream yet, or the disk fails.
     */
    public StreamStatus status() throws IOException {
        return StreamStatus.of(directory, requireJournal(), SystemEpochClock.INSTANCE.time());
    }

    private JournalControl requireJournal() throws IOException {
        requireOpen();
        final JournalControl control = keeper.findControl();
        if (control == null) {
            throw new StoreException(
                    directory, "has no stream yet. Wait until a peer has sent it, or this site has created it");
        }
        return control;
    }

    private void requireOpen() {
        if (isClosed) {
            throw new IllegalStateException(directory + ": the site is closed");
        }
    }

    void requireRunning() throws IOException {
        link.requireOpen();
    }

    /** Closes the cursors, and begins to close the writer. */
    void stop() {
        isClosed = true;
        cursors.forEach(Cursor::close);
        keeper.stop();
    }
}
