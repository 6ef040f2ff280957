package io.venation.host.internal.cluster;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import io.aeron.cluster.service.ClientSession;
import io.aeron.logbuffer.Header;
import io.aeron.protocol.DataHeaderFlyweight;
import io.venation.host.internal.runtime.NodeThread;
import io.venation.ledger.Epoch;
import io.venation.receipt.Digest;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.agrona.concurrent.UnsafeBuffer;
import org.junit.jupiter.api.Test;

final class LedgerServiceTest {
    private final Epoch epoch = new Epoch(1, 0, List.of(new Digest(1, 2, 3, 4)));

    /** Without a ledger, so any reaction of the service fails. */
    private void receive(final int responseStreamId) {
        final ClientSession session = (ClientSession) Proxy.newProxyInstance(
                ClientSession.class.getClassLoader(),
                new Class<?>[] {ClientSession.class},
                (proxy, method, arguments) -> {
                    if (method.getName().equals("responseStreamId")) {
                        return responseStreamId;
                    }
                    throw new IllegalStateException(method.getName());
                });
        final UnsafeBuffer buffer = new UnsafeBuffer(new byte[DataHeaderFlyweight.HEADER_LENGTH]);
        final Header header = new Header(0, Integer.SIZE);
        header.buffer(buffer);
        new LedgerService(null, null, ClusterStreams.MAIN, epoch).onSessionMessage(session, 0, buffer, 0, 1, header);
    }

    @Test
    void shouldHoldTheLastActionDuringAnElection() {
        final List<Integer> done = new ArrayList<>();
        try (NodeThread thread = new NodeThread("ledger", () -> {}, Throwable::printStackTrace)) {
            final LedgerService service = new LedgerService(null, thread, ClusterStreams.MAIN, epoch);
            final Supplier<List<Integer>> soon =
                    () -> thread.call(() -> List.copyOf(done)).join();
            thread.run(() -> service.afterElection(() -> done.add(0)));
            thread.run(() -> service.afterElection(() -> done.add(1)));
            assertEquals(List.of(), soon.get());

            service.onElection(false);
            assertEquals(List.of(1), soon.get());
            thread.run(() -> service.afterElection(() -> done.add(2)));
            assertEquals(List.of(1, 2), soon.get());

            service.onElection(true);
            thread.run(() -> service.afterElection(() -> done.add(3)));
            assertEquals(List.of(1, 2), soon.get());
        }
    }

    /** A hostile node can tell the leader to send the answers to the stream on which it receives commands. */
    @Test
    void shouldNotAnswerItself() {
        assertDoesNotThrow(() ->
                receive(EpochMember.client("any", ClusterStreams.MAIN, epoch).ingressStreamId()));
        assertThrows(
                IllegalStateException.class,
                () -> receive(
                        EpochMember.client("any", ClusterStreams.MAIN, epoch).egressStreamId()));
    }
}
