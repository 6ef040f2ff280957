package io.venation.link;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.Halves;
import io.venation.aeron.EmbeddedDriver;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.Consumers;
import io.venation.journal.internal.ReadPosition;
import io.venation.journal.internal.SharedFile;
import io.venation.journal.internal.StreamContent;
import io.venation.link.internal.aeron.LinkAgent;
import io.venation.message.MessageHandler;
import io.venation.security.KeyDirectory;
import io.venation.security.TrustedNode;
import io.venation.session.NodeConnections;
import io.venation.store.StoreException;
import io.venation.transfer.Turns;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Test;

/** Moves a shared consumer between sites that a source and a sink connect. */
final class SharedConsumerTest extends LinkSites {
    private static final String NAME = "billing";

    private LinkConsumer open(final String site) throws IOException {
        return LinkConsumer.open(folder.resolve(site), NAME);
    }

    private void shareAt(final String site, final long next) throws IOException {
        try (LinkConsumer consumer = open(site)) {
            consumer.moveTo(next);
            consumer.share();
        }
    }

    private List<ConsumerStatus> statuses(final String site) {
        try (JournalControl control = JournalControl.open(folder.resolve(site))) {
            return ConsumerStatus.list(folder.resolve(site), control, 0);
        } catch (final IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    /** Returns -1 if the site has no valid position. */
    private long position(final String site) {
        return statuses(site).stream()
                .filter(status -> status.name().equals(NAME))
                .mapToLong(ConsumerStatus::next)
                .findAny()
                .orElse(-1);
    }

    private void connect(final String from, final String to, final BooleanSupplier condition) throws Exception {
        try (LinkAgent source = source(from);
                LinkAgent sink = sink(new Halves.Copy("", true, copy("", to).options()))) {
            sinkLog.clear();
            Turns.until(() -> logged("connected to") > 0 && areCopied(from) && condition.getAsBoolean(), source, sink);
        }
    }

    private void agree(final String from, final String to, final long next) throws Exception {
        connect(from, to, () -> position(from) == next && position(to) == next);
    }

    private void takeOver(final String site) throws IOException {
        Halves.failOver(folder.resolve(site));
    }

    private static List<String> drain(final LinkReader reader) throws IOException {
        final List<String> texts = new ArrayList<>();
        int count;
        do {
            count = reader.poll(
                    (_, buffer, offset, length) -> texts.add(buffer.getStringWithoutLengthAscii(offset, length)));
        } while (count > 0);
        assertEquals(0, count);
        return texts;
    }

    private Path file(final String site) {
        return Consumers.directoryOf(folder.resolve(site), NAME).resolve(SharedFile.NAME);
    }

    @Test
    void shouldContinueAtTheNewOriginalAndLeaveOtherConsumersLocal() throws Exception {
        write("a", texts("m", 5));
        try (LinkConsumer local = LinkConsumer.open(folder.resolve("a"), "audit")) {
            local.moveTo(1);
        }
        shareAt("a", 3);
        agree("a", "b", 3);
        assertEquals(
                List.of(false, true),
                statuses("a").stream().map(ConsumerStatus::isShared).toList());
        assertEquals(List.of(new ConsumerStatus(NAME, 3, 2, 0, "", true)), statuses("b"));
        takeOver("b");
        try (LinkConsumer consumer = open("b")) {
            assertEquals(List.of("m3", "m4"), drain(consumer.frames()));
            consumer.commit();
        }
        agree("b", "a", 5);
    }

    @Test
    void shouldPassMovesAndRemovalsAlongAChainInBothDirections() throws Exception {
        write("a", texts("m", 9));
        shareAt("a", 7);
        agree("a", "b", 7);
        try (LinkAgent first = source("a");
                LinkAgent second = sink(copy("", "b"));
                LinkAgent relay = source("b");
                LinkAgent third = sink(copy("", "c"))) {
            Turns.until(() -> areCopied("b") && position("c") == 7, first, second, relay, third);
            shareAt("c", 2);
            Turns.until(() -> position("a") == 2, first, second, relay, third);
            assertTrue(LinkConsumer.remove(folder.resolve("a"), NAME));
            Turns.until(() -> statuses("c").isEmpty(), first, second, relay, third);
            assertFalse(LinkConsumer.remove(folder.resolve("c"), NAME));
            shareAt("b", 8);
            Turns.until(() -> position("a") == 8 && position("c") == 8, first, second, relay, third);
        }
    }

    @Test
    void shouldReturnARunningReaderToTheForkOfARewind() throws Exception {
        write("a", texts("common", 3));
        shareAt("a", 0);
        agree("a", "b", 0);
        write("a", texts("lost", 4));
        try (LinkConsumer consumer = open("a")) {
            final LinkReader reader = consumer.frames().readUnacknowledged();
            assertEquals(7, drain(reader).size());
            consumer.commit();
            takeOver("b");
            write("b", texts("later", 6));
            agree("b", "a", 3);
            assertEquals(texts("later", 6), drain(reader));
            consumer.commit(6); // can mean a lost frame
            assertEquals(3, consumer.position());
            consumer.commit();
        }
        agree("b", "a", 9);
    }

    @Test
    void shouldReturnAReaderOfMessagesThatWaitsBeyondTheEndOfAPromotedCopy() throws Exception {
        writeMessage("a", 1);
        connect("a", "b", () -> true);
        shareAt("a", 3);
        agree("a", "b", 3);
        try (LinkConsumer consumer = open("b")) {
            final LinkMessageReader reader = consumer.messages().readUnacknowledged();
            final List<Long> numbers = new ArrayList<>();
            final MessageHandler handler = (_, _, _, header) -> numbers.add(header.number());
            assertEquals(0, reader.poll(handler, 10));
            takeOver("b");
            for (int i = 0; i < 3; i++) {
                writeMessage("b", 2);
            }
            consumer.commit();
            assertEquals(1, consumer.position());
            reader.poll(handler, 10);
            assertEquals(List.of(1L, 2L, 3L), numbers);
        }
    }

    @Test
    void shouldSupersedeOnlyAPositionFromWhichTheReaderHasDelivered() throws Exception {
        write("a", texts("m", 6));
        shareAt("a", 4);
        agree("a", "b", 4);
        try (LinkConsumer consumer = open("a")) {
            final LinkReader reader = consumer.frames();
            shareAt("b", 2);
            agree("a", "b", 2);
            assertEquals(List.of("m4", "m5"), drain(reader));
            consumer.commit();
            assertEquals(2, consumer.position());
            assertEquals(List.of("m2", "m3", "m4", "m5"), drain(reader));
            consumer.commit();
        }
        agree("a", "b", 6);
    }

    @Test
    void shouldMergeConcurrentCommitsToTheLower() throws Exception {
        write("a", texts("m", 9));
        shareAt("a", 1);
        agree("a", "b", 1);
        shareAt("a", 8);
        shareAt("b", 5);
        agree("a", "b", 5);
    }

    private static void trust(
            final KeyDirectory own, final String name, final KeyDirectory other, final String permissions)
            throws IOException {
        final TrustedNode node = new TrustedNode(name, other.key().id(), TrustedNode.parsePermissions(permissions), "");
        own.changeTrusted(nodes -> nodes.with(node));
    }

    @Test
    void shouldTakePositionsOnlyFromASinkThatMayPromote() throws Exception {
        final KeyDirectory sourceKeys = new KeyDirectory(folder.resolve("source keys"), new char[0]);
        final KeyDirectory sinkKeys = new KeyDirectory(folder.resolve("sink keys"), new char[0]);
        trust(sourceKeys, "sink", sinkKeys, "read:drill,read:a,promote:a");
        trust(sinkKeys, "source", sourceKeys, "read:a");
        for (final String stream : List.of("drill", "a")) {
            write(stream, texts("m", 5));
            shareAt(stream, 1);
        }
        try (EmbeddedDriver second = EmbeddedDriver.launch();
                NodeConnections sourceNodes = new NodeConnections(driver, sourceKeys, System::nanoTime);
                NodeConnections sinkNodes = new NodeConnections(second, sinkKeys, System::nanoTime);
                LinkAgent source = source(context(driver, sourceNodes), "drill", "a");
                LinkAgent sink = sink(context(second, sinkNodes), copy("drill", "drill2"), copy("a", "a2"))) {
            Turns.until(() -> areCopied("drill", "a") && position("drill2") == 1 && position("a2") == 1, source, sink);
            shareAt("drill2", 5);
            for (long next = 2; next <= 4; next++) { // these round trips would let the other position arrive
                final long expected = next;
                shareAt("a2", expected);
                Turns.until(() -> position("a") == expected, source, sink);
            }
            assertEquals(1, position("drill"));
        }
    }

    @Test
    void shouldKeepALocalConsumerOfTheSameNameUntilItIsShared() throws Exception {
        write("a", texts("m", 9));
        connect("a", "b", () -> true);
        try (LinkConsumer local = open("b")) {
            local.moveTo(2);
        }
        shareAt("a", 7);
        connect("a", "b", () -> Files.exists(file("b")));
        try (LinkConsumer local = open("b");
                JournalControl control = JournalControl.open(folder.resolve("b"))) {
            assertFalse(local.isShared());
            final List<String> warnings = StreamStatus.of(folder.resolve("b"), control, System.currentTimeMillis())
                    .warnings();
            assertTrue(warnings.toString().contains("is local here, but another site shares it"), warnings::toString);
            local.share();
        }
        agree("a", "b", 2);
    }

    @Test
    void shouldRepeatOrFailAfterDamageAndHealFromAnotherSite() throws Exception {
        write("a", texts("m", 9));
        shareAt("a", 8);
        shareAt("a", 4);
        agree("a", "b", 4);
        for (int page = 0; page < 2; page++) {
            MessageJournal.flipBit(file("a"), page * 4_096L + 50);
            assertEquals(4, position("a"));
            MessageJournal.flipBit(file("a"), page * 4_096L + 50);
        }
        Files.delete(file("a"));
        try (LinkConsumer consumer = open("a")) {
            assertTrue(assertThrows(StoreException.class, consumer::frames)
                    .getMessage()
                    .contains("damaged"));
        }
        agree("a", "b", 4);
    }

    @Test
    void shouldRefuseTooManySharedConsumers() throws Exception {
        write("a", texts("m", 1));
        for (int i = 0; i < SharedFile.Room.CONSUMER_LIMIT; i++) {
            Files.createFile(Files.createDirectories(Consumers.directoryOf(folder.resolve("a"), "c" + i))
                    .resolve(SharedFile.LOCK_NAME));
        }
        assertTrue(assertThrows(StoreException.class, () -> shareAt("a", 1))
                .getMessage()
                .contains("cannot be shared"));
        assertEquals(1, position("a"));
    }

    @Test
    void shouldNotNameATailThatIsMissing() throws Exception {
        write("a", texts("common", 1));
        connect("a", "b", () -> true);
        write("a", texts("lost", 1));
        takeOver("b");
        connect("b", "a", () -> true);
        final Path directory = folder.resolve("a");
        assertTrue(new ReadPosition(2, 0)
                .forkProblem(directory, StreamContent.BYTES)
                .contains("tail-1"));
        Files.move(directory.resolve("tail-1"), folder.resolve("elsewhere"));
        assertFalse(new ReadPosition(2, 0)
                .forkProblem(directory, StreamContent.BYTES)
                .contains("tail-1"));
    }
}
