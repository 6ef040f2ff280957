package io.venation.host.internal.guest;

import io.venation.frame.LatticeFrame;
import io.venation.frame.internal.OffHeap;
import io.venation.hashing.Kernels;
import io.venation.host.Invitation;
import io.venation.host.internal.connection.DigestCodec;
import io.venation.host.internal.connection.Peers;
import io.venation.host.internal.connection.RequestCodec;
import io.venation.host.internal.runtime.Inbox;
import io.venation.host.internal.runtime.NodeFiles;
import io.venation.host.internal.runtime.NodeThread;
import io.venation.host.internal.store.FrameAnswer;
import io.venation.host.internal.store.FrameMessages;
import io.venation.host.internal.store.FrameTransfers;
import io.venation.internal.codec.node.FrameListDecoder;
import io.venation.internal.codec.node.FramesReadDecoder;
import io.venation.internal.codec.node.ListFramesEncoder;
import io.venation.internal.codec.node.MessageHeaderDecoder;
import io.venation.internal.codec.node.ReadFramesDecoder;
import io.venation.internal.codec.node.ReadFramesEncoder;
import io.venation.receipt.Digest;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.security.internal.ConnectionHandler;
import io.venation.security.internal.MessageOutput;
import io.venation.security.internal.SecureClient;
import io.venation.store.MappedFrameStore;
import io.venation.store.StoreListener;
import io.venation.store.StoreOptions;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import org.agrona.CloseHelper;
import org.agrona.DirectBuffer;
import org.agrona.ErrorHandler;
import org.agrona.concurrent.SystemNanoClock;

/**
 * Extra copies of the frames of a public network, on the disk of a guest: those in the page of the guest that the node of the network stores.
 * That node can get a frame back if all required copies are damaged.
 *
 * <pre>
 *   ListFrames ─► FrameList ─► free the others, ReadFrames ─► FramesRead ─► disk      again after a minute
 * </pre>
 *
 * <p>Thread-safe. A thread of its own does all work.
 */
final class ExtraCopies implements ConnectionHandler, AutoCloseable {
    /** Most frames, 1.6 GB. */
    private static final int FRAME_LIMIT = 1 << 17;

    /** Time between two lists. */
    static final long LIST_MS = 60_000;
    /** Stands before all frames. */
    private static final Digest START = new Digest(0, 0, 0, 0);

    private final NodeThread thread;
    private final long listMs;
    private final MappedFrameStore disk;
    private final Arena arena = Arena.ofShared();
    private final long frame = arena.allocate(LatticeFrame.LENGTH, 64).address();
    private final long digest =
            arena.allocate(ReceiptLayout.DIGEST_LENGTH, Long.BYTES).address();
    private final Inbox inbox;
    private volatile SecureClient client;
    private volatile int count;
    /** Also true before the first connection. */
    private volatile boolean hasEnded = true;
    /** Frames on the disk. Only the thread of this object uses this field and the next ones. */
    private final NavigableSet<Digest> held = new TreeSet<>();

    private MessageOutput output;
    /** Whether the other node must send a part of the list. With others, a hostile node could fill this disk. */
    private boolean isListing;
    /** The last frame of the previous part of the list. */
    private Digest after = START;
    /** The last frame of this part, or null if there are no more. */
    private Digest end;

    private final Deque<Digest> missing = new ArrayDeque<>();
    private final Set<Digest> requested = new HashSet<>();

    /**
     * Opens the copies.
     *
     * @param listMs time between two lists, also after an error of the disk.
     * @param errors receives errors after which this object continues.
     */
    ExtraCopies(final NodeFiles directory, final long listMs, final ErrorHandler errors) throws IOException {
        this.listMs = listMs;
        disk = MappedFrameStore.open(directory.copies(), Kernels.select(), StoreOptions.DEFAULT, StoreListener.NONE);
        disk.forEach((address, receipt, stored) -> held.add(Digest.read(address)));
        count = held.size();
        thread = new NodeThread("copies", () -> count = held.size(), errors);
        inbox = new Inbox(thread, Inbox.LIMIT);
    }

    /** Connects to a node that has admitted this one, unless there is a connection. */
    void connect(final Invitation entry, final NodeFiles directory) throws IOException {
        if (hasEnded) {
            disconnect();
            hasEnded = false;
            client = Peers.connect(
                    null,
                    entry.address(),
                    directory.entryName(entry),
                    directory.keys(),
                    this,
                    SystemNanoClock.INSTANCE);
        }
    }

    /** Ends the connection, if there is one. */
    void disconnect() {
        CloseHelper.quietClose(client);
        hasEnded = true;
    }

    /** Returns the number of copies. */
    int count() {
        return count;
    }

    private void send(final byte... message) {
        try {
            output.send(message);
        } catch (final IOException e) {
            // the client connects again
        }
    }

    /** Requests a part of the list. */
    private void list(final MessageOutput current, final Digest previous) {
        if (current != output) {
            return; // a later connection has begun again
        }
        isListing = true;
        after = previous;
        final byte[] bytes = DigestCodec.encode(List.of(after));
        send(RequestCodec.encode((buffer, header) ->
                new ListFramesEncoder().wrapAndApplyHeader(buffer, 0, header).putAfter(bytes, 0, bytes.length)));
    }

    private void onList(final List<Digest> frames) {
        if (!isListing) {
            return;
        }
        isListing = false;
        end = frames.size() < GuestAdmission.LIST_LIMIT ? null : frames.getLast();
        final Set<Digest> old =
                new HashSet<>(end == null ? held.tailSet(after, false) : held.subSet(after, false, end, true));
        old.removeAll(Set.copyOf(frames));
        disk.free(old);
        held.removeAll(old);
        frames.stream()
                .filter(each -> !held.contains(each))
                .limit(Math.max(0, FRAME_LIMIT - held.size()))
                .forEach(missing::add);
        copyNext();
    }

    private void copyNext() {
        if (!requested.isEmpty()) {
            return;
        }
        while (!missing.isEmpty() && requested.size() < FrameTransfers.REQUEST_LIMIT) {
            requested.add(missing.remove());
        }
        if (requested.isEmpty()) {
            disk.force();
            listAfter(end == null ? listMs : 0, end == null ? START : end);
            return;
        }
        final byte[] digests = DigestCodec.encode(requested);
        send(RequestCodec.encode((buffer, header) ->
                new ReadFramesEncoder().wrapAndApplyHeader(buffer, 0, header).putDigests(digests, 0, digests.length)));
    }

    private void listAfter(final long delayMs, final Digest previous) {
        final MessageOutput current = output;
        thread.after(delayMs, () -> list(current, previous));
    }

    /** Runs an action. If the disk fails, begins again later. */
    private void useDisk(final Runnable action) {
        try {
            action.run();
        } catch (final RuntimeException | InternalError e) { // a full disk can cause both
            missing.clear();
            requested.clear();
            listAfter(listMs, START);
            throw e;
        }
    }

    private void onFrame(final Digest wanted, final byte... bytes) {
        if (!requested.remove(wanted)) {
            return;
        }
        if (bytes != null) {
            OffHeap.put(frame, bytes, 0, bytes.length);
            disk.put(frame, LatticeFrame.LENGTH, 1, digest);
            held.add(wanted);
        }
        copyNext();
    }

    private void provide(final List<Digest> frames) {
        for (final Digest wanted : frames) {
            wanted.write(digest);
            byte[] found = null;
            if (disk.copy(digest, frame)) {
                found = new byte[LatticeFrame.LENGTH];
                OffHeap.get(frame, found, 0, found.length);
            }
            FrameAnswer.send(output, List.of(new FrameAnswer(wanted, found)));
        }
    }

    @Override
    public void onOpen(final MessageOutput opened) {
        thread.run(() -> {
            output = opened;
            missing.clear();
            requested.clear();
            list(opened, START);
        });
    }

    @Override
    public void onMessage(final DirectBuffer message, final int length) {
        final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(message, 0);
        switch (header.templateId()) {
            case FrameListDecoder.TEMPLATE_ID -> {
                final FrameListDecoder answer = new FrameListDecoder().wrapAndApplyHeader(message, 0, header);
                final List<Digest> frames =
                        DigestCodec.digests(answer.digestsLength(), GuestAdmission.LIST_LIMIT, answer::getDigests);
                inbox.add(this, length, () -> useDisk(() -> onList(frames)));
            }
            case FramesReadDecoder.TEMPLATE_ID -> {
                final List<FrameAnswer> answers = FrameAnswer.verified(message, length);
                inbox.add(
                        this,
                        length,
                        () -> useDisk(() -> answers.forEach(answer -> onFrame(answer.digest(), answer.frame()))));
            }
            case ReadFramesDecoder.TEMPLATE_ID -> {
                final ReadFramesDecoder request = new ReadFramesDecoder().wrapAndApplyHeader(message, 0, header);
                final List<Digest> frames = FrameMessages.wanted(request);
                inbox.add(this, length, () -> provide(frames));
            }
            default -> {
                // for example, the other node does not use the store
            }
        }
    }

    @Override
    public void onEnd(final String reason, final boolean isTemporary) {
        hasEnded = true; // the next visit connects again
    }

    @Override
    public void close() {
        CloseHelper.quietClose(client);
        thread.call(() -> {
                    CloseHelper.quietClose(disk);
                    thread.end();
                    return true;
                })
                .exceptionally(closed -> true)
                .join(); // the actions use the memory
        CloseHelper.quietCloseAll(thread, arena);
    }
}
