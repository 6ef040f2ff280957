package io.venation.host.internal.store;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.venation.cam.DeduplicationNetwork.Result.Stored;
import io.venation.cam.ShardMap;
import io.venation.cam.internal.StoreCodec;
import io.venation.host.DiskUsage;
import io.venation.host.internal.connection.AnswerSender;
import io.venation.host.internal.connection.DigestCodec;
import io.venation.host.internal.connection.NodeCounters;
import io.venation.host.internal.connection.RequestCodec;
import io.venation.host.internal.runtime.Inbox;
import io.venation.host.internal.runtime.NodeThread;
import io.venation.internal.codec.cam.MessageHeaderDecoder;
import io.venation.internal.codec.node.BooleanType;
import io.venation.internal.codec.node.CheckFramesDecoder;
import io.venation.internal.codec.node.DiskUsageDecoder;
import io.venation.internal.codec.node.DiskUsageEncoder;
import io.venation.internal.codec.node.FramesCheckedDecoder;
import io.venation.internal.codec.node.FramesPutEncoder;
import io.venation.internal.codec.node.FramesReadDecoder;
import io.venation.internal.codec.node.GetDiskUsageDecoder;
import io.venation.internal.codec.node.PutFramesDecoder;
import io.venation.internal.codec.node.ReadFramesDecoder;
import io.venation.node.internal.Message;
import io.venation.receipt.Digest;
import io.venation.security.Permission;
import io.venation.security.internal.MessageOutput;
import io.venation.session.internal.ControlText;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.LongBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.stream.LongStream;
import org.agrona.DirectBuffer;

/** Decodes the messages of nodes and users about the store of the network, and answers them. Thread-safe. A test plants a bug in a subclass. */
public class FrameMessages {
    /** Most answers that wait for one connection. An honest user has at most half as many puts. */
    static final int UNSENT_LIMIT = 2 * OfferedFrames.LIMIT;

    /** Most frames that are on their way to one user. */
    private static final int ANSWER_LIMIT = 1_024;
    /** Most frames that nodes verify for one user. A {@link HolderCheck} sends 1,024 digests to up to 7 nodes, of which some may not answer. */
    private static final int CHECK_LIMIT = 8_192;

    /** A process that stores frames over a connection. */
    private record Uploader(MessageOutput output, FrameTransfers transfers) implements FrameUploads.User {
        @Override
        public void fetch(final Digest frame, final Consumer<byte[]> then) {
            transfers.fetch(output, frame, then);
        }
    }

    /** Sends the frames of a request as soon as they are there. One virtual thread is enough, because a connection has one writer at a time. */
    private final class Answers {
        private final MessageOutput output;
        private final Semaphore room;
        private List<FrameAnswer> waiting = new ArrayList<>();
        private boolean isSending;

        Answers(final MessageOutput output, final Semaphore room) {
            this.output = output;
            this.room = room;
        }

        synchronized void add(final Digest frame, final byte... bytes) {
            waiting.add(new FrameAnswer(frame, bytes));
            if (!isSending) {
                isSending = true;
                thread.run(() -> Thread.startVirtualThread(this::sendAll)); // the current action can add more frames
            }
        }

        private synchronized List<FrameAnswer> take() {
            final List<FrameAnswer> taken = waiting;
            waiting = new ArrayList<>();
            isSending = !taken.isEmpty();
            return taken;
        }

        private void sendAll() {
            for (List<FrameAnswer> next = take(); !next.isEmpty(); next = take()) {
                FrameAnswer.send(output, next);
                counters.sentFrames.add(
                        next.stream().filter(answer -> answer.frame() != null).count());
                room.release(next.size());
            }
        }
    }

    /** By connection: the number of answers that are not sent yet. */
    private final Map<MessageOutput, Integer> unsentCounts = new ConcurrentHashMap<>();

    private final NetworkStore store;
    private final NodeThread thread;
    private final FrameTransfers transfers;
    private final FrameUploads uploads;
    private final NodeCounters counters;
    private final Inbox inbox;
    private final StoreCodec codec = new StoreCodec();
    /** By user: space for more answers. */
    private final Map<Digest, Semaphore> answerRooms = new ConcurrentHashMap<>();
    /**
     * By user: space for more frames that nodes verify. Their answers can arrive on the connection that waits for {@link #answerRooms}, if
     * the user has the key of a node.
     */
    private final Map<Digest, Semaphore> checkRooms = new ConcurrentHashMap<>();

    /**
     * Creates a decoder.
     *
     * @param store     handles the messages on its thread.
     * @param thread    of the store.
     * @param transfers receives frames from other nodes.
     * @param uploads   receives frames from users.
     * @param counters  of the node.
     */
    FrameMessages(
            final NetworkStore store,
            final NodeThread thread,
            final FrameTransfers transfers,
            final FrameUploads uploads,
            final NodeCounters counters) {
        this.counters = counters;
        this.store = store;
        this.thread = thread;
        this.transfers = transfers;
        this.uploads = uploads;
        inbox = new Inbox(thread, Inbox.LIMIT);
    }

    /** Returns whether a message is about the store of the network. */
    public static boolean isFor(final DirectBuffer message) {
        final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(message, 0);
        return header.schemaId() == MessageHeaderDecoder.SCHEMA_ID
                || RequestCodec.isRequest(message)
                        && (needsNoStart(header.templateId())
                                || header.templateId() == ReadFramesDecoder.TEMPLATE_ID
                                || header.templateId() == CheckFramesDecoder.TEMPLATE_ID
                                || header.templateId() == PutFramesDecoder.TEMPLATE_ID);
    }

    /** Returns whether a message about the store is only valid from a member of the network. */
    public static boolean isOfMember(final DirectBuffer message) {
        return !RequestCodec.isRequest(message)
                || isAboutDisks(new MessageHeaderDecoder().wrap(message, 0).templateId());
    }

    private static boolean isAboutDisks(final int templateId) {
        return templateId == GetDiskUsageDecoder.TEMPLATE_ID || templateId == DiskUsageDecoder.TEMPLATE_ID;
    }

    private static boolean needsNoStart(final int templateId) {
        return templateId == FramesReadDecoder.TEMPLATE_ID
                || templateId == FramesCheckedDecoder.TEMPLATE_ID
                || isAboutDisks(templateId);
    }

    /** Returns the permission that a user needs for a request. */
    public static Permission.Kind permission(final DirectBuffer message) {
        final io.venation.internal.codec.node.MessageHeaderDecoder header =
                new io.venation.internal.codec.node.MessageHeaderDecoder().wrap(message, 0);
        if (header.templateId() != PutFramesDecoder.TEMPLATE_ID) {
            return Permission.Kind.STORE_READ;
        }
        return new PutFramesDecoder().wrapAndApplyHeader(message, 0, header).isMarksRaw() == BooleanType.F.value()
                ? Permission.Kind.STORE_WRITE
                : Permission.Kind.OPERATE; // marks may use the reserve of the disks
    }

    /** Returns whether a message requests something. The others are answers, or messages between members. */
    public static boolean isRequest(final DirectBuffer message) {
        return RequestCodec.isRequest(message)
                && !needsNoStart(new MessageHeaderDecoder().wrap(message, 0).templateId());
    }

    /** Passes a message of another node or of a user on to the store. Can wait if a user does not read the answers. */
    public void receive(final Digest from, final MessageOutput output, final DirectBuffer message, final int length) {
        try {
            if (!RequestCodec.isRequest(message)) {
                final Message decoded = codec.decode(message, 0, length);
                inbox.add(from, length, () -> store.onMessage(from, decoded));
                return;
            }
            final io.venation.internal.codec.node.MessageHeaderDecoder header =
                    new io.venation.internal.codec.node.MessageHeaderDecoder().wrap(message, 0);
            switch (header.templateId()) {
                case FramesReadDecoder.TEMPLATE_ID -> {
                    final List<FrameAnswer> answers = frames(message, length);
                    if (FrameAnswer.hasFrames(answers.size(), length)) {
                        answers.forEach(answer -> counters.onFrame(answer.frame() != null));
                    }
                    receive(from, output, answers, length);
                }
                case GetDiskUsageDecoder.TEMPLATE_ID -> inbox.add(from, length, () -> send(output, store.diskUsage()));
                case DiskUsageDecoder.TEMPLATE_ID -> {
                    final DiskUsage usage = usage(new DiskUsageDecoder().wrapAndApplyHeader(message, 0, header));
                    inbox.add(from, length, () -> store.onDiskUsage(from, usage));
                }
                case ReadFramesDecoder.TEMPLATE_ID ->
                    provide(from, output, new ReadFramesDecoder().wrapAndApplyHeader(message, 0, header));
                case CheckFramesDecoder.TEMPLATE_ID -> {
                    final CheckFramesDecoder request = new CheckFramesDecoder().wrapAndApplyHeader(message, 0, header);
                    final long id = request.id();
                    final Digest node = DigestCodec.digest(request::getNode);
                    final boolean isQuick = request.isQuick() == BooleanType.T;
                    final List<Digest> wanted = FrameChecks.frames(request);
                    final Semaphore room = checkRooms.computeIfAbsent(from, key -> new Semaphore(CHECK_LIMIT));
                    if (!wanted.isEmpty() && OfferedFrames.acquire(room, wanted.size())) {
                        store.check(node, isQuick, wanted)
                                .thenAccept(missing -> Thread.startVirtualThread(() -> {
                                    FrameChecks.answer(output, id, missing);
                                    room.release(wanted.size());
                                }));
                    }
                }
                case FramesCheckedDecoder.TEMPLATE_ID -> {
                    final FramesCheckedDecoder answer =
                            new FramesCheckedDecoder().wrapAndApplyHeader(message, 0, header);
                    final long id = answer.id();
                    final Long missing = FrameChecks.missing(answer);
                    inbox.add(from, length, () -> store.onChecked(from, id, missing));
                }
                default -> put(output, new PutFramesDecoder().wrapAndApplyHeader(message, 0, header), length);
            }
        } catch (final IllegalArgumentException | IndexOutOfBoundsException e) {
            // of a newer version, or of a faulty node
        }
    }

    /** Receives requested frames from a guest. The metrics omit them, so that no stranger can raise an alert. */
    public void receiveFromGuest(
            final Digest from, final MessageOutput output, final DirectBuffer message, final int length) {
        receive(from, output, frames(message, length), length);
    }

    /** Returns the frames of a message that the cache and the disk may receive. */
    List<FrameAnswer> frames(final DirectBuffer message, final int length) {
        return FrameAnswer.verified(message, length);
    }

    /** Receives frames that this node has requested. */
    private void receive(
            final Digest from, final MessageOutput output, final List<FrameAnswer> answers, final int length) {
        final Runnable action = () -> {
            for (final FrameAnswer answer : answers) {
                transfers.onFrame(from, answer.digest(), answer.frame());
                transfers.onFrame(output, answer.digest(), answer.frame());
            }
        };
        inbox.add(output, length, action); // it has space for all requested frames
    }

    /** Sends frames to another node or to a user. */
    private void provide(final Digest from, final MessageOutput output, final ReadFramesDecoder request) {
        final boolean isLocal = request.isLocal() == BooleanType.T;
        final List<Digest> wanted = wanted(request);
        final Semaphore room = answerRooms.computeIfAbsent(from, key -> new Semaphore(ANSWER_LIMIT));
        if (wanted.isEmpty() || !OfferedFrames.acquire(room, wanted.size())) {
            return;
        }
        final Answers answers = new Answers(output, room);
        if (isLocal) {
            thread.run(() -> wanted.forEach(frame -> store.provide(from, frame, bytes -> answers.add(frame, bytes))));
        } else {
            store.read(wanted, answers::add);
        }
    }

    /** Stores the frames that a user offers. */
    private void put(final MessageOutput output, final PutFramesDecoder put, final int length) {
        final long id = put.id();
        final long sweep = put.sweep();
        final boolean isMarks = put.isMarks() == BooleanType.T;
        final List<Digest> frames = DigestCodec.digests(put.digestsLength(), StoreAccess.PUT_LIMIT, put::getDigests);
        if (sweep >= 1 && !frames.isEmpty()) { // otherwise it is of a faulty client
            final CompletableFuture<Stored> result = new CompletableFuture<>();
            result.whenComplete((stored, error) -> send(output, id, stored, error));
            final Set<Digest> offered = Set.copyOf(frames);
            inbox.add(
                    output,
                    length,
                    () -> uploads.put(new Uploader(output, transfers), sweep, isMarks, offered, result));
        }
    }

    private static DiskUsage usage(final DiskUsageDecoder answer) {
        final long totalBytes = answer.totalBytes();
        final long freeBytes = answer.freeBytes();
        final List<Long> frames = counts(answer.frameCountsLength(), answer::getFrameCounts);
        return new DiskUsage(totalBytes, freeBytes, frames, counts(answer.readCountsLength(), answer::getReadCounts));
    }

    private static List<Long> counts(final int length, final ControlText.Getter getter) {
        final byte[] counts = new byte[Math.clamp(length, 0, ShardMap.SHARD_LIMIT * Long.BYTES)];
        getter.get(counts, 0, counts.length);
        final LongBuffer shards = ByteBuffer.wrap(counts).asLongBuffer();
        return LongStream.generate(shards::get)
                .limit(shards.remaining())
                .boxed()
                .toList();
    }

    private static byte[] bytes(final List<Long> counts) {
        final ByteBuffer bytes = ByteBuffer.allocate(counts.size() * Long.BYTES);
        counts.forEach(bytes::putLong);
        return bytes.array();
    }

    private void send(final MessageOutput output, final DiskUsage usage) {
        if (unsentCounts.getOrDefault(output, 0) >= UNSENT_LIMIT) {
            return;
        }
        final byte[] frames = bytes(usage.frameCounts());
        final byte[] reads = bytes(usage.readCounts());
        sendLater(
                output,
                () -> AnswerSender.send(
                        output,
                        (to, header) -> new DiskUsageEncoder()
                                .wrapAndApplyHeader(to, 0, header)
                                .totalBytes(usage.totalBytes())
                                .freeBytes(usage.freeBytes())
                                .putFrameCounts(frames, 0, frames.length)
                                .putReadCounts(reads, 0, reads.length)));
    }

    /** Reads the digests of the frames that a request asks for. */
    public static List<Digest> wanted(final ReadFramesDecoder request) {
        return DigestCodec.digests(request.digestsLength(), FrameTransfers.REQUEST_LIMIT, request::getDigests);
    }

    /** Fails if a user does not read the answers to its puts. They would fill the memory. */
    public void requireReader(final MessageOutput output) throws IOException {
        if (unsentCounts.getOrDefault(output, 0) >= UNSENT_LIMIT) {
            throw new IOException("the user does not read the answers to its puts");
        }
    }

    private void send(final MessageOutput output, final long id, final Stored stored, final Throwable error) {
        final byte[] problem = error == null ? new byte[0] : error.getMessage().getBytes(UTF_8);
        sendLater(
                output,
                () -> AnswerSender.send(
                        output,
                        (to, header) -> new FramesPutEncoder()
                                .wrapAndApplyHeader(to, 0, header)
                                .id(id)
                                .copies((short) (stored == null ? 0 : stored.copies()))
                                .holders((short) (stored == null ? 0 : stored.holders()))
                                .putProblem(problem, 0, problem.length)));
    }

    /** Sends an answer on another thread, and counts it until then. */
    private void sendLater(final MessageOutput output, final Runnable send) {
        unsentCounts.merge(output, 1, Integer::sum);
        Thread.startVirtualThread(() -> {
            send.run();
            unsentCounts.computeIfPresent(output, (_, count) -> count == 1 ? null : count - 1);
        });
    }
}
