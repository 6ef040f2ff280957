package io.venation.cli.internal.command.link;

import static io.venation.cli.internal.command.link.BridgeProcesses.awaitError;
import static io.venation.cli.internal.command.link.BridgeProcesses.messages;
import static io.venation.cli.internal.command.link.BridgeProcesses.terminate;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.aeron.Aeron;
import io.aeron.FragmentAssembler;
import io.aeron.Subscription;
import io.venation.aeron.FreePort;
import io.venation.cli.CommandRun;
import io.venation.cli.Forked;
import io.venation.cli.Polling;
import io.venation.link.LinkConsumer;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.function.IntPredicate;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests {@code link read --to-aeron}. */
final class ToAeronTest extends StockDriverTest {
    private final List<String> received = new ArrayList<>();

    private Forked bridge(final String options) throws Exception {
        return processes.start(words("read", "--consumer app --json --open --to-aeron " + options));
    }

    private void write(final List<String> messages) {
        final byte[] input = String.join("\n", messages).getBytes(StandardCharsets.US_ASCII);
        assertEquals(
                0,
                CommandRun.withInput(input, "link", "write", journal.toString(), "--lines")
                        .exitCode());
    }

    private void receive(final Subscription subscription, final int total) throws Exception {
        receive(subscription, total, _ -> true);
    }

    private void receive(final Subscription subscription, final int total, final IntPredicate sessions)
            throws Exception {
        final FragmentAssembler assembler = new FragmentAssembler((buffer, offset, length, header) -> {
            if (sessions.test(header.sessionId())) {
                received.add(buffer.getStringWithoutLengthAscii(offset, length));
            }
        });
        Polling.until(() -> {
            subscription.poll(assembler, total - received.size());
            return received.size() == total;
        });
    }

    private long committed() throws IOException {
        try (LinkConsumer consumer = LinkConsumer.open(journal, "app")) {
            return consumer.position();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("slow")
    void shouldRepeatAMessageInWhichASubscriberHasLeft(final boolean isUdp) throws Exception {
        final String channel = isUdp ? "aeron:udp?linger=0|endpoint=127.0.0.1:" + FreePort.find() : IPC;
        write(messages(0, 300));
        final Forked bridge = bridge(channel);
        final int oldSession;
        try (Subscription first = aeron.addSubscription(channel, streamId)) {
            receive(first, 9);
            oldSession = first.imageAtIndex(0).sessionId();
            Polling.until(() -> first.poll((_, _, _, _) -> {}, 1) == 1);
        }
        awaitError(bridge, "from message 9");
        try (Subscription second = aeron.addSubscription(channel, streamId)) {
            receive(second, 300, session -> session != oldSession); // the driver can still have the rest of that one
        }
        assertEquals(messages(0, 300), received);
        assertEquals(0, bridge.outcome().exitCode());
        assertEquals(300, committed());
    }

    @Test
    void shouldCommitOnlyWhatTheSlowestSubscriberHasRead() throws Exception {
        write(messages(0, 20));
        final Subscription slow = aeron.addSubscription(IPC, streamId);
        final Subscription fast = aeron.addSubscription(IPC, streamId);
        final Forked bridge = bridge(IPC + " --follow");
        receive(fast, 20);
        receive(slow, 25);
        assertTrue(terminate(bridge).out().endsWith("\"unconfirmed\":15,\"next\":5}\n"), bridge.out());
        assertEquals(5, committed());
        try (LinkConsumer consumer = LinkConsumer.open(journal, "app")) {
            consumer.messages();
            assertThrows(IllegalArgumentException.class, () -> consumer.commit(6));
        }
    }

    @Test
    void shouldNameTheUnreadMessagesIfTheJournalFails() throws Exception {
        write(messages(0, 5));
        aeron.addSubscription(IPC, streamId);
        final Subscription fast = aeron.addSubscription(IPC, streamId);
        final Forked bridge = bridge(IPC + " --follow");
        receive(fast, 5);
        Files.move(journal, folder.resolve("moved"));
        assertEquals(1, bridge.outcome().exitCode());
        assertTrue(bridge.err().contains("from 0 to 4 are published, but"), bridge.err());
    }

    @Test
    void shouldNotCommitTheWindowOfAnotherDriver() throws Exception {
        final String channel = "aeron:udp?endpoint=127.0.0.1:" + FreePort.find();
        write(messages(0, 300));
        processes.driver(folder.resolve("remote"));
        try (Aeron remote = client(folder.resolve("remote"))) {
            final Subscription subscription = remote.addSubscription(channel, streamId);
            final Forked bridge = bridge(channel);
            receive(subscription, 290);
            assertTrue(bridge.outcome().err().contains("to 299 are published, but"), bridge.err());
            assertTrue(committed() > 200 && committed() <= 290, bridge.out());
        }
    }

    @Test
    void shouldStopAtALongMessageAndNameTheTermForIt() throws Exception {
        final List<String> messages = List.of("tea", "x".repeat(8_193));
        write(messages);
        final Subscription subscription = aeron.addSubscription(IPC, streamId);
        final Forked bridge = bridge(IPC);
        receive(subscription, 1);
        assertEquals(1, bridge.outcome().exitCode());
        assertTrue(
                bridge.err().contains("Set term-length=128k in the channel, and continue at message 1"), bridge.err());
        bridge("aeron:ipc?term-length=128k");
        receive(subscription, 2);
        assertEquals(messages, received);
    }

    @Test
    void shouldExplainAChannelThatTheDriverRefuses() {
        write(List.of("tea"));
        final CommandRun run = CommandRun.of(words("read", "--to-aeron aeron:ipc?term-length=1000"));
        assertEquals(1, run.exitCode());
        assertTrue(
                run.err().contains("the media driver refuses it") && !run.err().contains("Exception"), run::toString);
    }
}
