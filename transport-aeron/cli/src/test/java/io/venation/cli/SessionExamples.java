package io.venation.cli;

import io.venation.Halves;
import io.venation.aeron.EmbeddedDriver;
import io.venation.codec.link.DurableDecoder;
import io.venation.codec.link.FollowRequestDecoder;
import io.venation.codec.link.MessageHeaderDecoder;
import io.venation.hashing.Kernels;
import io.venation.journal.Retention;
import io.venation.link.internal.aeron.LinkAgent;
import io.venation.peer.ServeAgent;
import io.venation.peer.ServeOptions;
import io.venation.peer.StoreClient;
import io.venation.receipt.Digest;
import io.venation.receipt.ReceiptLayout;
import io.venation.receipt.Suite;
import io.venation.session.SessionContext;
import io.venation.session.SessionEndpoint;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.lang.foreign.Arena;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.agrona.concurrent.AgentRunner;
import org.agrona.concurrent.SleepingMillisIdleStrategy;
import org.agrona.concurrent.UnsafeBuffer;

/**
 * Lets real clients and servers talk over IPC, and returns the control messages that docs/internals/protocols shows. They lack the handshake
 * and the running digests, which depend on the random ids of Aeron's sessions.
 */
final class SessionExamples implements AutoCloseable {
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
                    () -> !bodies(session.replies).isEmpty()
                            && bodies(session.requests).stream().anyMatch(SessionExamples::reportsAll),
                    source,
                    sink,
                    session.requests,
                    session.replies);
            final List<byte[]> sent = bodies(session.requests);
            return List.of(
                    withoutRandomIds(sent.getFirst()), bodies(session.replies).getFirst(), sent.getLast());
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
