package io.venation.cli;

import static org.junit.jupiter.api.Assertions.assertNull;

import io.venation.Halves;
import io.venation.aeron.EmbeddedDriver;
import io.venation.hashing.Kernels;
import io.venation.internal.codec.link.DurableDecoder;
import io.venation.internal.codec.link.FollowRequestDecoder;
import io.venation.internal.codec.link.MessageHeaderDecoder;
import io.venation.internal.codec.session.OpenReplyEncoder;
import io.venation.internal.codec.session.OpenRequestEncoder;
import io.venation.internal.codec.transfer.FileEndEncoder;
import io.venation.internal.codec.transfer.TransferRequestEncoder;
import io.venation.journal.Retention;
import io.venation.link.internal.aeron.LinkAgent;
import io.venation.peer.ServeAgent;
import io.venation.peer.ServeOptions;
import io.venation.peer.StoreClient;
import io.venation.receipt.Digest;
import io.venation.receipt.Suite;
import io.venation.receipt.internal.ReceiptLayout;
import io.venation.session.ControlWriter;
import io.venation.session.SessionContext;
import io.venation.session.SessionEndpoint;
import io.venation.store.MemoryFrameStore;
import io.venation.transfer.ReceiveAgent;
import io.venation.transfer.ReceiveOptions;
import io.venation.transfer.SendAgent;
import io.venation.transfer.TransferSource;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.SleepingMillisIdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Lets real clients and servers talk over IPC, and returns the control messages that docs/internals/protocols shows. They lack the handshake
 * and the running digests, which depend on the random ids of Aeron's sessions.
 */
final class SessionExamples implements AutoCloseable {
    private static final int TRANSFER_STREAM_ID = 12_322;
    private static final int SERVED_STREAM_ID = 12_324;
    private static final int LINK_STREAM_ID = 12_326;
    private static final int MTU = 12_480;
    private static final long SEED = 1;

    private final EmbeddedDriver driver = EmbeddedDriver.launch();
    private final Tap requests;
    private final Tap replies;

    private SessionExamples(final int controlStreamId) throws IOException {
        requests = new Tap(driver.aeron(), controlStreamId);
        replies = new Tap(driver.aeron(), (int) new Random(SEED).nextLong()); // as the client does
    }

    /** The control messages of a client, and those of its server. */
    private record Messages(List<byte[]> requests, List<byte[]> replies) {}

    /** Returns the examples of the handshake and of transfers by their names. Writes to a folder. */
    static Map<String, List<byte[]>> transfers(final Path folder) throws Exception {
        final Path file = Files.writeString(folder.resolve("hello.txt"), "hello");
        Files.setAttribute(file, "unix:mode", 0644);
        Files.setLastModifiedTime(file, FileTime.from(Recording.TIME));
        final Messages files = transfer(file, new ReceiveOptions.Inbox(folder.resolve("inbox")));
        try (MemoryFrameStore store = new MemoryFrameStore(Kernels.select(), Suite.DEFAULT.digestAlgorithm())) {
            final Messages object = transfer(file, new ReceiveOptions.Store(store, Suite.DEFAULT));
            final List<byte[]> offer = List.of(object.requests.get(1), object.replies.get(1), object.requests.get(2));
            return Map.of(
                    "handshake",
                    handshake(),
                    "requests",
                    files.requests,
                    "replies",
                    files.replies,
                    "object-transfer",
                    offer);
        }
    }

    /** Returns the first message of a sender and of its receiver, with invented ids and with their running digests. */
    private static List<byte[]> handshake() throws Exception {
        try (SessionExamples session = new SessionExamples(TRANSFER_STREAM_ID);
                ControlWriter client = session.writer(TRANSFER_STREAM_ID);
                ControlWriter server = session.writer((int) new Random(SEED).nextLong())) {
            client.begin(new OpenRequestEncoder())
                    .protocol(TransferRequestEncoder.SCHEMA_ID)
                    .lowestVersion(TransferRequestEncoder.SCHEMA_VERSION)
                    .highestVersion(TransferRequestEncoder.SCHEMA_VERSION)
                    .sessionId(7)
                    .replyStreamId(8)
                    .framesSessionId(9);
            client.end();
            server.begin(new OpenReplyEncoder()).sessionId(7).version(TransferRequestEncoder.SCHEMA_VERSION);
            server.end();
            Turns.until(() -> client.flush() == 1 && server.flush() == 1);
            session.await(1, 1);
            return List.of(
                    session.requests.messages().getFirst(),
                    session.replies.messages().getFirst());
        }
    }

    private ControlWriter writer(final int streamId) {
        return new ControlWriter(driver.aeron().addExclusivePublication("aeron:ipc", streamId), Kernels.select());
    }

    private void await(final int requestCount, final int replyCount) throws Exception {
        Turns.until(
                () -> requests.messages().size() >= requestCount
                        && replies.messages().size() >= replyCount,
                requests,
                replies);
    }

    /** Returns the messages of the transfer of a short file. */
    private static Messages transfer(final Path file, final ReceiveOptions.Target target) throws Exception {
        final ReceiveOptions options = new ReceiveOptions(target, _ -> true, "all", null, _ -> {});
        try (SessionExamples session = new SessionExamples(TRANSFER_STREAM_ID);
                ReceiveAgent receiver = new ReceiveAgent(session.context(), SessionEndpoint.ipc(), options, null);
                SendAgent sender = new SendAgent(
                        session.context(), SessionEndpoint.ipc(), new TransferSource.Files(file), Suite.DEFAULT)) {
            Turns.until(() -> sender.summary() != null, sender, receiver, session.requests, session.replies);
            assertNull(sender.summary().failure());
            final boolean isObject = target instanceof ReceiveOptions.Store;
            session.await(isObject ? 4 : 5, isObject ? 4 : 3);
            final List<byte[]> requests = bodies(session.requests);
            requests.forEach(SessionExamples::clearSource);
            return new Messages(requests, bodies(session.replies));
        }
    }

    /** Clears the fields that depend on the host, the path and the inode of a file. */
    private static void clearSource(final byte[] message) {
        final UnsafeBuffer buffer = new UnsafeBuffer(message);
        final int templateId = new MessageHeaderDecoder().wrap(buffer, 0).templateId();
        if (templateId == TransferRequestEncoder.TEMPLATE_ID) {
            new TransferRequestEncoder()
                    .wrap(buffer, MessageHeaderDecoder.ENCODED_LENGTH)
                    .putSource(new byte[ReceiptLayout.DIGEST_LENGTH], 0, ReceiptLayout.DIGEST_LENGTH);
        } else if (templateId == FileEndEncoder.TEMPLATE_ID) {
            new FileEndEncoder()
                    .wrap(buffer, MessageHeaderDecoder.ENCODED_LENGTH)
                    .stamp(0);
        }
    }

    /** Returns the requests for the position, the roots and a frame of a store, each followed by its reply. */
    static List<byte[]> servedStore(final Path store) throws Exception {
        final ServeOptions options = new ServeOptions(store, Suite.DEFAULT, MTU, 1, digest -> {}, summary -> {});
        try (SessionExamples session = new SessionExamples(SERVED_STREAM_ID);
                AgentRunner server = new AgentRunner(
                        new SleepingMillisIdleStrategy(1),
                        Throwable::printStackTrace,
                        null,
                        new ServeAgent(session.context(), SessionEndpoint.ipc(), options));
                Arena arena = Arena.ofConfined()) {
            AgentRunner.startOnThread(server);
            try (StoreClient client =
                    new StoreClient(session.context(), SessionEndpoint.ipc(), new SleepingMillisIdleStrategy(1))) {
                client.position();
                final Digest root = client.roots().getFirst();
                final long digest =
                        arena.allocate(ReceiptLayout.DIGEST_LENGTH, Long.BYTES).address();
                root.write(digest);
                client.get(digest);
                Turns.until(
                        () -> bodies(session.requests).size() == 3
                                && bodies(session.replies).size() == 3,
                        session.requests,
                        session.replies);
            }
            final List<byte[]> asked = bodies(session.requests);
            final List<byte[]> answered = bodies(session.replies);
            return List.of(asked.get(0), answered.get(0), asked.get(1), answered.get(1), asked.get(2), answered.get(2));
        }
    }

    /** Returns the request of a new sink, the reply, and the report that the sink has all frames of a journal. */
    static List<byte[]> link(final Path journal, final Path copy) throws Exception {
        try (SessionExamples session = new SessionExamples(LINK_STREAM_ID);
                LinkAgent source = Halves.source(
                        session.context(),
                        SessionEndpoint.ipc(),
                        new Halves.Served(journal, Retention.ALL, MTU, publication -> null, line -> {}));
                LinkAgent sink = Halves.sink(
                        session.context(),
                        SessionEndpoint::ipc,
                        new Halves.Copied(copy, "site-b", false, false, Retention.ALL, line -> {}))) {
            Turns.until(
                    () -> bodies(session.replies).size() > 1
                            && bodies(session.requests).stream().anyMatch(SessionExamples::reportsAll),
                    source,
                    sink,
                    session.requests,
                    session.replies);
            final List<byte[]> sent = bodies(session.requests);
            // Each direction begins with a LaneSwitch.
            return List.of(
                    withoutRandomIds(sent.get(1)), bodies(session.replies).get(1), sent.getLast());
        }
    }

    /** Clears the ids of the process and of the directory. The second begins the last field, which has 41 bytes. */
    private static byte[] withoutRandomIds(final byte[] request) {
        final UnsafeBuffer buffer = new UnsafeBuffer(request);
        buffer.putLong(MessageHeaderDecoder.ENCODED_LENGTH + FollowRequestDecoder.processEncodingOffset(), 0);
        buffer.setMemory(request.length - 41, 2 * Long.BYTES, (byte) 0);
        return request;
    }

    private static boolean reportsAll(final byte... message) {
        final UnsafeBuffer buffer = new UnsafeBuffer(message);
        final MessageHeaderDecoder header = new MessageHeaderDecoder().wrap(buffer, 0);
        return header.templateId() == DurableDecoder.TEMPLATE_ID
                && new DurableDecoder().wrapAndApplyHeader(buffer, 0, header).next() == Recording.ORDER_COUNT;
    }

    /** Returns the messages after the handshake, without their running digests. */
    private static List<byte[]> bodies(final Tap tap) {
        return tap.messages().stream()
                .skip(1)
                .map(message -> Arrays.copyOf(message, message.length - ReceiptLayout.DIGEST_LENGTH))
                .toList();
    }

    /** Returns a context whose clock stands still, so that no message depends on the time. */
    private SessionContext context() {
        return new SessionContext(driver.aeron(), Kernels.select(), () -> 0, new Random(SEED), null, false);
    }

    @Override
    public void close() {
        driver.close();
    }
}
