package io.venation.session;

import io.aeron.Aeron;
import io.aeron.ExclusivePublication;
import io.aeron.FragmentAssembler;
import io.aeron.Subscription;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import io.aeron.logbuffer.FragmentHandler;
import io.venation.Halves;
import io.venation.aeron.internal.ChannelProfile;
import io.venation.file.FileTreeImporter;
import io.venation.hashing.FrameKernels;
import io.venation.hashing.Kernels;
import io.venation.internal.codec.link.FollowRequestEncoder;
import io.venation.internal.codec.peer.FramesRequestEncoder;
import io.venation.internal.codec.session.MessageHeaderEncoder;
import io.venation.internal.codec.session.OpenReplyEncoder;
import io.venation.internal.codec.session.OpenRequestEncoder;
import io.venation.internal.codec.transfer.TransferRequestEncoder;
import io.venation.journal.FrameJournal;
import io.venation.journal.Retention;
import io.venation.journal.internal.SegmentHeader;
import io.venation.link.Acknowledgement;
import io.venation.link.LinkWriter;
import io.venation.peer.PeerStore;
import io.venation.peer.ServeAgent;
import io.venation.peer.ServeOptions;
import io.venation.peer.StoreClient;
import io.venation.receipt.Digest;
import io.venation.receipt.Suite;
import io.venation.replica.FetchListener;
import io.venation.replica.internal.MalformedMessageException;
import io.venation.replica.internal.StoreReconciliation;
import io.venation.session.internal.Protocol;
import io.venation.store.LogLimit;
import io.venation.store.MappedFrameStore;
import io.venation.store.MemoryFrameStore;
import io.venation.store.RootedStore;
import io.venation.store.StoreListener;
import io.venation.store.StoreOptions;
import io.venation.transfer.ReceiveAgent;
import io.venation.transfer.ReceiveOptions;
import io.venation.transfer.SendAgent;
import io.venation.transfer.TransferSource;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.foreign.Arena;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.agrona.CloseHelper;
import org.agrona.MutableDirectBuffer;
import org.agrona.concurrent.Agent;
import org.agrona.concurrent.AgentTerminationException;
import org.agrona.concurrent.IdleStrategy;
import org.agrona.concurrent.SystemEpochClock;
import org.agrona.concurrent.UnsafeBuffer;
import org.agrona.sbe.MessageEncoderFlyweight;

/**
 * Talks to each end of each protocol like a trusted machine that was taken over: it has the keys, and can send any control
 * message. The end must refuse invalid messages with a reason for the user, and write only into its own directory.
 *
 * <p>An input starts with the ordinal of an {@link End}. Then each message follows its length, a uint16. All agents and the
 * media driver run on the calling thread, and their time stands still, so an input always has the same effect.
 */
final class HostilePeer implements FuzzTest.Target {
    /** The end of a protocol that receives the messages. */
    enum End {
        RECEIVE_FILES(new TransferRequestEncoder(), Protocol.Frames.TO_SERVER, true),
        SEND_FILES(new TransferRequestEncoder(), Protocol.Frames.TO_SERVER, false),
        RECEIVE_OBJECT(new TransferRequestEncoder(), Protocol.Frames.TO_SERVER, true),
        SEND_OBJECT(new TransferRequestEncoder(), Protocol.Frames.TO_SERVER, false),
        SERVE_STORE(new FramesRequestEncoder(), Protocol.Frames.TO_CLIENT, true),
        READ_STORE(new FramesRequestEncoder(), Protocol.Frames.TO_CLIENT, false),
        LINK_SOURCE(new FollowRequestEncoder(), Protocol.Frames.TO_CLIENT, true),
        LINK_SINK(new FollowRequestEncoder(), Protocol.Frames.TO_CLIENT, false);

        private final Protocol protocol;
        private final boolean isServer;

        End(final MessageEncoderFlyweight message, final Protocol.Frames frames, final boolean isServer) {
            protocol = new Protocol(message.sbeSchemaId(), message.sbeSchemaVersion(), frames, "", "", "");
            this.isServer = isServer;
        }

        private int streamId(final boolean isToServer) {
            return isToServer ? protocol.controlStreamId() : REPLY_STREAM_ID;
        }

        private int framesStreamId() {
            return protocol.frames() == Protocol.Frames.TO_SERVER ? protocol.framesStreamId() : ~REPLY_STREAM_ID;
        }

        private boolean receivesFrames() {
            return (protocol.frames() == Protocol.Frames.TO_SERVER) == isServer;
        }
    }

    private static final long SEED = 14;
    /** The stream that an honest client chooses with this seed. */
    private static final int REPLY_STREAM_ID = (int) new Random(SEED).nextLong();

    /** Stands for the Aeron session of the attacker's frames in an input. */
    private static final int FRAMES_SESSION_ID = 8;

    private static final String CONTROL_CHANNEL = "aeron:ipc?term-length=128k";
    private static final String FRAMES_CHANNEL = "aeron:ipc?term-length=512k|mtu=" + ChannelProfile.IPC_MTU;
    /** No work in so many turns means that all ends wait for each other. */
    private static final int IDLE_TURNS = 30;
    /** A store answers some requests in another thread. */
    private static final int IDLE_TURNS_OF_STORE = 1_000;

    private static final int IDLE_TURNS_OF_RECORDING = 100_000;
    /** Then the end has probably answered the last message. */
    private static final int IDLE_TURNS_BEFORE_MESSAGE = 3;

    private static final int TURN_LIMIT = 1_000_000;
    private static final int HEADER_LENGTH = MessageHeaderEncoder.ENCODED_LENGTH;
    private static final int BODY_LIMIT = ControlWriter.MESSAGE_LIMIT - ControlWriter.DIGEST_LENGTH - HEADER_LENGTH;
    /** An error that no code has foreseen appears with the name of its class. */
    private static final Pattern INTERNAL_ERROR = Pattern.compile("\\b[a-z]+\\.[\\w.$]+(Exception|Error)\\b");

    private final FrameKernels kernels = Kernels.select();
    private final Path folder;
    /** Contains the directory {@code own} of the current end. */
    private Path work;

    private final Set<Path> fixture;
    private final MemoryFrameStore frames = new MemoryFrameStore(kernels, Suite.DEFAULT.digestAlgorithm());
    private final Digest root;
    private final MediaDriver driver;
    private final Aeron aeron;
    private final SessionEndpoint endpoint =
            new SessionEndpoint("ipc", null, null, FRAMES_CHANNEL, CONTROL_CHANNEL, CONTROL_CHANNEL);
    private final List<Agent> agents = new ArrayList<>();
    private long nowNs = TimeUnit.HOURS.toNanos(1);
    private long stepNs;
    private int idleTurns;
    private int idleLimit;
    private int turnCount;
    private int runCount;
    private String internalError;

    /** Creates a file tree, a store and a journal for the honest ends. */
    HostilePeer(final Path folder) throws IOException {
        this.folder = folder;
        work = folder.resolve("work/0");
        final Path source =
                Files.createDirectories(folder.resolve("source/directory")).getParent();
        Files.createFile(source.resolve("empty"));
        Files.createSymbolicLink(source.resolve("link"), Path.of("empty"));
        Files.writeString(source.resolve("text"), "text");
        root = put(frames);
        try (MappedFrameStore store = MappedFrameStore.open(
                folder.resolve("store"), kernels, StoreOptions.DEFAULT.withSegmentSlots(64), StoreListener.NONE)) {
            put(store);
        }
        final Path journal = folder.resolve("journal");
        FrameJournal.create(
                        journal,
                        new SegmentHeader(new UUID(1, 2), Suite.DEFAULT, 16, 0, SegmentHeader.NO_HEAD),
                        kernels,
                        SystemEpochClock.INSTANCE,
                        false)
                .close();
        try (LinkWriter writer = LinkWriter.open(journal, kernels, new Acknowledgement.Durable(), Retention.ALL)) {
            final UnsafeBuffer payload = new UnsafeBuffer(new byte[100]);
            for (int i = 0; i < 4; i++) {
                writer.offer(payload, 0, i < 3 ? i : 2); // the last frame repeats another one
            }
        }
        driver = MediaDriver.launch(new MediaDriver.Context()
                .aeronDirectoryName(folder.resolve("aeron").toString())
                .threadingMode(ThreadingMode.INVOKER)
                .termBufferSparseFile(true)
                .publicationLingerTimeoutNs(TimeUnit.MILLISECONDS.toNanos(1))
                .imageLivenessTimeoutNs(TimeUnit.MILLISECONDS.toNanos(1))
                .counterFreeToReuseTimeoutNs(0) // a fast run would otherwise use all counters within that time
                .timerIntervalNs(TimeUnit.MILLISECONDS.toNanos(1)));
        aeron = Aeron.connect(new Aeron.Context()
                .aeronDirectoryName(driver.aeronDirectoryName())
                .useConductorAgentInvoker(true)
                .driverAgentInvoker(driver.sharedAgentInvoker())
                .resourceLingerDurationNs(0)
                .closeLingerDurationNs(0));
        fixture = contents();
    }

    private Digest put(final RootedStore store) throws IOException {
        return new FileTreeImporter(store, bytes -> {})
                .put(folder.resolve("source").toRealPath())
                .root();
    }

    private Set<Path> contents() throws IOException {
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(file -> !file.endsWith("work")).collect(Collectors.toSet());
        }
    }

    private SessionContext context() {
        return new SessionContext(aeron, kernels, () -> nowNs += stepNs, new Random(SEED), null, false);
    }

    private Agent open(final End end) throws IOException {
        return switch (end) {
            case RECEIVE_FILES -> receiver(new ReceiveOptions.Inbox(work.resolve("own")));
            case RECEIVE_OBJECT -> receiver(new ReceiveOptions.Store(frames, Suite.DEFAULT));
            case SEND_FILES -> sender(new TransferSource.Files(folder.resolve("source")));
            case SEND_OBJECT -> sender(new TransferSource.StoredObject(frames, root));
            case SERVE_STORE ->
                new ServeAgent(
                        context(),
                        endpoint,
                        new ServeOptions(
                                folder.resolve("store"),
                                Suite.DEFAULT,
                                0,
                                1,
                                damaged -> {},
                                summary -> failed(summary.failure())));
            case LINK_SOURCE ->
                Halves.source(
                        context(),
                        endpoint,
                        new Halves.Served(
                                folder.resolve("journal"), Retention.ALL, 0, publication -> null, this::failed));
            case LINK_SINK ->
                Halves.sink(
                        context(),
                        () -> endpoint,
                        new Halves.Copied(work.resolve("own"), "sink", true, true, Retention.ALL, this::failed));
            case READ_STORE -> throw new IllegalArgumentException("a store is read by calls");
        };
    }

    private ReceiveAgent receiver(final ReceiveOptions.Target target) {
        return new ReceiveAgent(
                context(),
                endpoint,
                new ReceiveOptions(target, suite -> true, "all", null, summary -> failed(summary.failure())),
                null);
    }

    private Agent sender(final TransferSource source) {
        final SendAgent sender = new SendAgent(context(), endpoint, source, Suite.DEFAULT);
        return new Agent() {
            @Override
            public int doWork() {
                return sender.doWork();
            }

            @Override
            public void onClose() {
                sender.close();
                failed(sender.summary().failure());
            }

            @Override
            public String roleName() {
                return sender.roleName();
            }
        };
    }

    /** Thrown out of a call to a store that does not answer. */
    private static final class QuietException extends RuntimeException {
        private static final long serialVersionUID = 1L;
    }

    private void readStore() {
        final IdleStrategy idle = new IdleStrategy() {
            @Override
            public void idle(final int workCount) {
                if (!turn(workCount)) {
                    throw new QuietException();
                }
            }

            @Override
            public void idle() {
                idle(0);
            }

            @Override
            public void reset() {}
        };
        try (Arena arena = Arena.ofConfined();
                StoreClient client = new StoreClient(context(), endpoint, idle)) {
            try {
                client.position();
                client.roots();
                new PeerStore(client).log(LogLimit.PUBLISHED).position();
                new PeerStore(client).roots();
                StoreReconciliation.run(
                        frames, client, List.of(client), kernels, Suite.DEFAULT.digestAlgorithm(), FetchListener.NONE);
                final long digest =
                        arena.allocate(FrameKernels.DIGEST_LENGTH, Long.BYTES).address();
                root.write(digest);
                client.get(digest);
            } finally {
                stepNs = TimeUnit.SECONDS.toNanos(1); // close() waits for the store
            }
        } catch (final SessionException | MalformedMessageException e) {
            failed(e.getMessage());
        } catch (final QuietException e) {
            // the store has sent all its messages
        } finally {
            stepNs = 0;
        }
    }

    private void failed(final String reason) {
        if (reason != null && INTERNAL_ERROR.matcher(reason).find()) {
            internalError = reason;
        }
    }

    /** Runs a turn of everything. Returns false if all ends wait for each other. */
    private boolean turn(final int workCount) {
        int work = workCount;
        driver.sharedAgentInvoker().invoke();
        aeron.conductorAgentInvoker().invoke();
        for (final Agent agent : agents) {
            try {
                work += agent.doWork();
            } catch (final AgentTerminationException e) { // the agent has ended for a reason that the user must know
                failed(e.getMessage());
            } catch (final Exception e) {
                throw new AssertionError(e);
            }
        }
        idleTurns = work == 0 ? idleTurns + 1 : 0;
        if (++turnCount == TURN_LIMIT) {
            throw new AssertionError("the end works without an end");
        }
        return idleTurns < idleLimit;
    }

    private void run(final End end) throws IOException {
        internalError = null;
        idleTurns = 0;
        turnCount = 0;
        if (end == End.READ_STORE) {
            readStore();
            return;
        }
        final Agent agent = open(end);
        agents.add(agent);
        try {
            while (turn(0)) {
                // goes on
            }
        } finally {
            agents.remove(agent);
            agent.onClose();
        }
    }

    /** A message as it is in the input. */
    private static final class RawMessage implements MessageEncoderFlyweight {
        private final UnsafeBuffer message = new UnsafeBuffer(new byte[0]);
        private MutableDirectBuffer buffer;
        private int offset;

        RawMessage with(final byte[] bytes) {
            message.wrap(bytes);
            return this;
        }

        private int field(final int fieldOffset) {
            return Short.toUnsignedInt(message.getShort(fieldOffset, ByteOrder.LITTLE_ENDIAN));
        }

        /** If this is a handshake with a frame stream, replaces the session of that stream. */
        void replaceFramesSession(final IntPredicate old, final int replacement) {
            final int fieldOffset = handshakeOffset(
                    OpenRequestEncoder.framesSessionIdEncodingOffset(),
                    OpenReplyEncoder.framesSessionIdEncodingOffset());
            if (fieldOffset + Integer.BYTES <= message.capacity()
                    && old.test(message.getInt(fieldOffset, ByteOrder.LITTLE_ENDIAN))) {
                message.putInt(fieldOffset, replacement, ByteOrder.LITTLE_ENDIAN);
            }
        }

        /** If this is a handshake with an earlier version, replaces that. Otherwise each new version would void the corpus. */
        void raiseVersion(final int current) {
            final int fieldOffset = handshakeOffset(
                    OpenRequestEncoder.highestVersionEncodingOffset(), OpenReplyEncoder.versionEncodingOffset());
            if (fieldOffset + Short.BYTES <= message.capacity() && field(fieldOffset) < current) {
                message.putShort(fieldOffset, (short) current, ByteOrder.LITTLE_ENDIAN);
            }
        }

        /** Returns the offset of a field of the handshake, or one beyond the end if this is another message. */
        private int handshakeOffset(final int inRequest, final int inReply) {
            return HEADER_LENGTH
                    + switch (sbeSchemaId() << Short.SIZE | sbeTemplateId()) {
                        case OpenRequestEncoder.SCHEMA_ID << Short.SIZE | OpenRequestEncoder.TEMPLATE_ID -> inRequest;
                        case OpenReplyEncoder.SCHEMA_ID << Short.SIZE | OpenReplyEncoder.TEMPLATE_ID -> inReply;
                        default -> message.capacity();
                    };
        }

        @Override
        public RawMessage wrap(final MutableDirectBuffer target, final int targetOffset) {
            buffer = target;
            offset = targetOffset;
            target.putBytes(targetOffset, message, HEADER_LENGTH, encodedLength());
            return this;
        }

        @Override
        public int encodedLength() {
            return Math.min(message.capacity() - HEADER_LENGTH, BODY_LIMIT);
        }

        @Override
        public int sbeBlockLength() {
            return field(MessageHeaderEncoder.blockLengthEncodingOffset());
        }

        @Override
        public int sbeTemplateId() {
            return field(MessageHeaderEncoder.templateIdEncodingOffset());
        }

        @Override
        public int sbeSchemaId() {
            return field(MessageHeaderEncoder.schemaIdEncodingOffset());
        }

        @Override
        public int sbeSchemaVersion() {
            return field(MessageHeaderEncoder.versionEncodingOffset());
        }

        @Override
        public String sbeSemanticType() {
            return "";
        }

        @Override
        public MutableDirectBuffer buffer() {
            return buffer;
        }

        @Override
        public int offset() {
            return offset;
        }

        @Override
        public int limit() {
            return offset + encodedLength();
        }

        @Override
        public void limit(final int limit) {
            throw new UnsupportedOperationException();
        }
    }

    /** Sends the messages of an input, one at a time, and ignores everything that the end sends. */
    private final class Attacker implements Agent {
        private static final FragmentHandler IGNORE = (buffer, offset, length, header) -> {};

        private final List<byte[]> messages;
        private final int version;
        private final ControlWriter control;
        private final Subscription replies;
        /** A publication without frames, or a subscription. */
        private final AutoCloseable frameStream;

        private final RawMessage message = new RawMessage();
        private int sentCount;

        Attacker(final End end, final List<byte[]> messages) {
            this.messages = messages;
            version = end.protocol.version();
            control = new ControlWriter(
                    aeron.addExclusivePublication(CONTROL_CHANNEL, end.streamId(end.isServer)), kernels);
            replies = aeron.addSubscription("aeron:ipc", end.streamId(!end.isServer));
            frameStream = end.receivesFrames()
                    ? aeron.addExclusivePublication(FRAMES_CHANNEL, end.framesStreamId())
                    : aeron.addSubscription("aeron:ipc", end.framesStreamId());
        }

        @Override
        public int doWork() {
            int work = replies.poll(IGNORE, 64);
            if (frameStream instanceof final Subscription received) {
                work += received.poll(IGNORE, 64);
            }
            if (sentCount < messages.size()
                    && idleTurns >= IDLE_TURNS_BEFORE_MESSAGE
                    && control.isConnected()
                    && control.flush() == 1) {
                message.with(messages.get(sentCount++).clone()).raiseVersion(version);
                if (frameStream instanceof final ExclusivePublication sent) {
                    message.replaceFramesSession(session -> session == FRAMES_SESSION_ID, sent.sessionId());
                }
                control.begin(message);
                control.end();
                work++;
            }
            control.flush();
            return work;
        }

        @Override
        public void onClose() {
            CloseHelper.closeAll(control, replies, frameStream);
        }

        @Override
        public String roleName() {
            return "attacker";
        }
    }

    /**
     * Sends the messages of an input to an end.
     *
     * @throws AssertionError if the end fails in a way that no code has foreseen, or writes elsewhere.
     */
    @Override
    public void accept(final byte[] input) throws IOException {
        if (input.length == 0) {
            return;
        }
        final End end = End.values()[Byte.toUnsignedInt(input[0]) % End.values().length];
        final Agent attacker = new Attacker(end, messages(input));
        idleLimit = end == End.SERVE_STORE ? IDLE_TURNS_OF_STORE : IDLE_TURNS;
        agents.add(attacker);
        try {
            run(end);
        } finally {
            agents.remove(attacker);
            attacker.onClose();
        }
        if (internalError != null) {
            throw new AssertionError(end + ": " + internalError);
        }
        if (!contents().equals(fixture)) {
            throw new AssertionError(end + " has written elsewhere: " + contents());
        }
        if (Files.exists(work)) {
            try (Stream<Path> files = Files.list(work)) {
                files.filter(file -> !file.endsWith("own")).findAny().ifPresent(file -> {
                    throw new AssertionError(end + " has written " + file);
                });
            }
        }
        nextDirectory();
    }

    private void nextDirectory() {
        try (Stream<Path> files = Files.walk(work)) {
            for (final Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(file);
            }
        } catch (final IOException | UncheckedIOException e) {
            // there is none, or a message has set a mode that prevents this; JUnit deletes it
        }
        work = work.resolveSibling(String.valueOf(++runCount));
    }

    /** Splits an input. The last message can be shorter than its length. */
    static List<byte[]> messages(final byte[] input) {
        final List<byte[]> messages = new ArrayList<>();
        final ByteBuffer rest =
                ByteBuffer.wrap(input).order(ByteOrder.LITTLE_ENDIAN).position(1);
        while (rest.remaining() >= Short.BYTES + HEADER_LENGTH) {
            final int length = Math.max(HEADER_LENGTH, Short.toUnsignedInt(rest.getShort()));
            final byte[] message = new byte[Math.min(length, rest.remaining())];
            rest.get(message);
            messages.add(message);
        }
        return messages;
    }

    static byte[] input(final End end, final List<byte[]> messages) {
        final ByteArrayOutputStream input = new ByteArrayOutputStream();
        input.write(end.ordinal());
        for (final byte[] message : messages) {
            input.write(message.length);
            input.write(message.length >> Byte.SIZE);
            input.writeBytes(message);
        }
        return input.toByteArray();
    }

    /** Lets two honest ends work together, and returns the input for each of them. */
    List<byte[]> record(final End server, final End client) throws IOException {
        final List<byte[]> toServer = new ArrayList<>();
        final List<byte[]> toClient = new ArrayList<>();
        final Agent honest = open(server);
        try (Subscription requests = aeron.addSubscription("aeron:ipc", server.streamId(true));
                Subscription replies = aeron.addSubscription("aeron:ipc", server.streamId(false))) {
            final Agent recorder = new Agent() {
                private final FragmentAssembler request = new FragmentAssembler(recorded(toServer));
                private final FragmentAssembler reply = new FragmentAssembler(recorded(toClient));

                @Override
                public int doWork() {
                    return requests.poll(request, 1) + replies.poll(reply, 1);
                }

                @Override
                public String roleName() {
                    return "recorder";
                }
            };
            idleLimit = IDLE_TURNS_OF_RECORDING;
            agents.addAll(List.of(recorder, honest));
            run(client);
        } finally {
            agents.clear();
            honest.onClose();
            nextDirectory();
        }
        if (internalError != null) {
            throw new AssertionError(internalError);
        }
        return List.of(input(server, toServer), input(client, toClient));
    }

    /** Stores messages without their digests. */
    private static FragmentHandler recorded(final List<byte[]> messages) {
        return (buffer, offset, length, header) -> {
            final byte[] message = new byte[length - ControlWriter.DIGEST_LENGTH];
            buffer.getBytes(offset, message);
            new RawMessage().with(message).replaceFramesSession(session -> session != 0, FRAMES_SESSION_ID);
            messages.add(message);
        };
    }

    @Override
    public void close() {
        CloseHelper.closeAll(aeron, driver, frames);
    }
}
