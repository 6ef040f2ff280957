package io.venation.link.internal.request;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.journal.internal.Fields;
import io.venation.journal.internal.Lineage;
import io.venation.store.internal.StoreLock;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Timeout(60)
final class UnixSocketsTest {
    private static final Request FORCE = Request.Promote.of(true);

    private final Requests sockets = new UnixSockets();
    private final BlockingQueue<Call> calls = new LinkedBlockingQueue<>();

    @TempDir
    private Path folder;

    private Path stream(final String name) throws IOException {
        final Path run = Files.createDirectories(folder.resolve(name).resolve("run"));
        StoreLock.createPrivate(run);
        return run.getParent();
    }

    private static Answer await(final Reply reply) throws IOException {
        Optional<Answer> answer = reply.poll();
        while (answer.isEmpty()) {
            Thread.onSpinWait();
            answer = reply.poll();
        }
        return answer.get();
    }

    /** A topic can have a name of 249 characters, which is more than the address of a socket holds. */
    @ParameterizedTest
    @ValueSource(ints = {1, 249})
    void shouldCarryEachRequestAndEachAnswer(final int nameLength) throws Exception {
        final Path stream = stream("s".repeat(nameLength));
        final List<Request> requests = List.of(
                new Request.Promote(true, false, true),
                new Request.ContinueAlone(),
                new Request.Allow(Order.DELETE, 7));
        final List<Answer> answers = List.of(
                new Answer.Promoted(
                        Lineage.of(new UUID(1, 2)).last(), true, "3 frames", List.of("é".repeat(2_000), "b"), "alone"),
                new Answer.Done("two\nlines"),
                new Answer.Refused("no"));
        try (Requests.Listener _ = sockets.listen(stream, calls::add)) {
            for (int i = 0; i < requests.size(); i++) {
                try (Reply reply = sockets.trySend(stream, requests.get(i)).orElseThrow();
                        Call call = calls.take()) {
                    assertEquals(requests.get(i), call.request());
                    assertEquals(Optional.empty(), reply.poll());
                    call.answer(answers.get(i));
                    assertEquals(answers.get(i), await(reply));
                    assertFalse(call.isWithdrawn());
                }
            }
        }
        assertEquals(Optional.empty(), sockets.trySend(stream, FORCE));
    }

    /** A suspended site reads the request only after its command was killed. */
    @Test
    void shouldShowAtOnceThatACommandHasEnded() throws Exception {
        final Path stream = stream("s");
        try (Requests.Listener _ = sockets.listen(stream, calls::add)) {
            sockets.trySend(stream, FORCE).orElseThrow().close();
            try (Call call = calls.take()) {
                assertTrue(call.isWithdrawn());
            }
        }
    }

    @Test
    void shouldTakeARequestThatComesAsSoonAsItsSocketAppears() throws Exception {
        final Path stream = stream("s");
        for (int i = 0; i < 200; i++) {
            final FutureTask<Requests.Listener> start = new FutureTask<>(() -> sockets.listen(stream, call -> {
                call.answer(new Answer.Done("taken"));
                call.close();
            }));
            Thread.ofPlatform().start(start);
            Optional<Reply> sent = Optional.empty();
            while (sent.isEmpty()) {
                sent = sockets.trySend(stream, FORCE);
            }
            try (Requests.Listener _ = start.get();
                    Reply reply = sent.get()) {
                assertEquals(new Answer.Done("taken"), await(reply));
            }
        }
    }

    @Test
    void shouldFailIfTheSiteEndsWithoutAnAnswer() throws Exception {
        final Path stream = stream("s");
        try (Requests.Listener _ = sockets.listen(stream, calls::add);
                Reply reply = sockets.trySend(stream, FORCE).orElseThrow()) {
            calls.take().close();
            assertThrows(IOException.class, () -> await(reply));
        }
    }

    @Test
    void shouldReplaceTheSocketOfAKilledSite() throws Exception {
        final Path stream = stream("s");
        try (ServerSocketChannel killed = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            killed.bind(UnixDomainSocketAddress.of(UnixSockets.socketOf(stream)));
        }
        assertEquals(Optional.empty(), sockets.trySend(stream, FORCE));
        try (Requests.Listener listener = sockets.listen(stream, calls::add)) {
            assertTrue(listener.isInPlace());
            Files.delete(UnixSockets.socketOf(stream));
            assertFalse(listener.isInPlace());
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"rw-------", "rw-r-----", "rw-rw----"})
    void shouldLetOnlyTheWritersOfTheJournalConnect(final String mode) throws Exception {
        final Path stream = stream("s");
        Files.setPosixFilePermissions(stream.resolve("run/venation.lock"), PosixFilePermissions.fromString(mode));
        try (Requests.Listener _ = sockets.listen(stream, calls::add)) {
            assertEquals(
                    mode, PosixFilePermissions.toString(Files.getPosixFilePermissions(UnixSockets.socketOf(stream))));
        }
    }

    @Test
    void shouldRefuseAnotherVersionAndOutlastASilentCommand() throws Exception {
        final Path stream = stream("s");
        final UnixDomainSocketAddress address = UnixDomainSocketAddress.of(UnixSockets.socketOf(stream));
        try (Requests.Listener _ = sockets.listen(stream, calls::add);
                SocketChannel _ = SocketChannel.open(address);
                SocketChannel later = SocketChannel.open(address)) {
            later.write(ByteBuffer.wrap(new byte[] {Request.VERSION + 1, 'P', 1, 0, 0}));
            final Answer answer =
                    Answer.read(Fields.decoder(Channels.newInputStream(later).readAllBytes()));

            assertTrue(assertInstanceOf(Answer.Refused.class, answer).reason().contains("another release"));
            assertTrue(calls.isEmpty());
        }
    }
}
