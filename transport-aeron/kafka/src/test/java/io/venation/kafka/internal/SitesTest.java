package io.venation.kafka.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.MemoryFolder;
import io.venation.SmallProfile;
import io.venation.aeron.FreePort;
import io.venation.aeron.LatticePlane;
import io.venation.hashing.Kernels;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.PeerStatus;
import io.venation.link.Acknowledgement;
import io.venation.link.MessageProof;
import io.venation.link.StreamStatus;
import io.venation.link.internal.request.Request;
import io.venation.link.internal.site.Caller;
import io.venation.link.internal.site.Promotion;
import io.venation.link.internal.wire.LinkProtocol;
import io.venation.security.KeyDirectory;
import io.venation.store.StoreException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.agrona.CloseHelper;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.consumer.CommitFailedException;
import org.apache.kafka.clients.consumer.ConsumerGroupMetadata;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.LogTruncationException;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.RetriableException;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.MetadataRequestData;
import org.apache.kafka.common.message.MetadataResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests acknowledgements, the high watermark and changes of the role, on real sites. */
@SmallProfile
@Timeout(120)
final class SitesTest {
    private final List<Site> sites = new ArrayList<>();

    @TempDir(factory = MemoryFolder.class)
    private Path folder;

    /** Its link can stop while its endpoint runs. */
    private final class Site {
        final String name = "site-" + sites.size();
        final String address = FreePort.findAddress();
        final KeyDirectory keys = new KeyDirectory(folder.resolve(name).resolve("keys"));
        final Broker broker = new Broker(folder.resolve(name));
        LatticePlane plane;
        io.venation.log.Site link;
        boolean rewinds = true;

        void connect() throws IOException {
            plane = LatticePlane.launch();
            final io.venation.log.Site.Builder builder = io.venation.log.Site.builder(folder.resolve("home-" + name))
                    .plane(plane)
                    .keys(keys)
                    .listen(address)
                    .stream(broker.directory)
                    .rewind(rewinds)
                    .create(equals(sites.getFirst()));
            sites.stream().filter(other -> !other.equals(this)).forEach(other -> builder.peer(other.name));
            link = builder.start();
        }

        void disconnect() {
            CloseHelper.closeAll(link, plane);
            link = null;
            plane = null;
        }

        List<String> warnings() throws IOException {
            try (JournalControl control = JournalControl.open(broker.directory)) {
                return StreamStatus.of(broker.directory, control, System.currentTimeMillis())
                        .warnings();
            }
        }

        /** Repeats a request as a client does, until the site has enough peers. */
        Object produce(final MemoryRecords records) throws Exception {
            while (true) {
                try (Wire wire = broker.connect()) {
                    final Object answer = wire.produce(Wire.ALL, records);
                    if (!(answer instanceof Errors error) || !(error.exception() instanceof RetriableException)) {
                        return answer;
                    }
                }
                Thread.sleep(20);
            }
        }

        void awaitWatermark(final long offset) throws Exception {
            try (Wire wire = broker.connect()) {
                Broker.await(() -> wire.watermark() == offset);
            }
        }

        void awaitPeers(final int count) throws Exception {
            try (JournalControl control = JournalControl.open(broker.directory)) {
                Broker.await(() ->
                        control.peers().stream().filter(PeerStatus::isStreaming).count() == count);
            }
        }
    }

    private void start(final int count) throws Exception {
        while (sites.size() < count) {
            sites.add(new Site());
        }
        for (final Site site : sites) {
            for (final Site other : sites) {
                if (!other.equals(site)) {
                    site.keys.trust(other.name, other.keys.key().id(), other.address, "read:orders", "promote:orders");
                }
            }
            site.broker.writing = new KafkaOptions.Writing(new Acknowledgement.Replicated(count - 1), null);
            site.broker.restart();
            site.connect();
        }
        assertEquals(0L, sites.getFirst().produce(Wire.batch(7, 0, 0, "first")));
    }

    @AfterEach
    void stop() {
        for (final Site site : sites) {
            site.broker.close();
            site.disconnect();
        }
    }

    @Test
    void shouldContinueAProducerAndAGroupAfterASwitchover() throws Exception {
        start(2);
        final Site a = sites.getFirst();
        final Site b = sites.getLast();
        try (Wire atA = a.broker.connect();
                Wire atB = b.broker.connect();
                Wire refused = b.broker.connect()) {
            final MetadataRequestData all = new MetadataRequestData().setTopics(null);
            assertEquals(
                    ((MetadataResponseData) atA.call(all, 12)).topics(),
                    ((MetadataResponseData) atB.call(all, 12)).topics());
            assertEquals(Errors.NOT_LEADER_OR_FOLLOWER, refused.produce(1, Wire.plain("no")));
            assertTrue(refused.isEnded());
            assertEquals(List.of(), atB.fetch(9, 0), "a copy can lag");
            assertEquals(Errors.NONE, atA.commit(Wire.commitRequest("billing", 1, 0)));

            final JoinGroupRequestData join = new JoinGroupRequestData()
                    .setGroupId("billing")
                    .setProtocolType("consumer")
                    .setSessionTimeoutMs(600_000);
            join.protocols().add(new JoinGroupRequestData.JoinGroupRequestProtocol().setName("range"));
            atA.call(join, 3);

            b.link.promote(LinkProtocol.streamName(b.broker.directory));
            assertTrue(atA.isEnded());
            try (Wire returned = a.broker.connect()) {
                assertEquals(
                        1,
                        ((JoinGroupResponseData) returned.call(join, 3))
                                .members()
                                .size());
            }
            assertEquals(0L, b.produce(Wire.batch(7, 0, 0, "first")));
            assertEquals(1L, b.produce(Wire.batch(7, 0, 1, "second")));
            Broker.await(() -> atB.committed("billing").equals(1L));
            for (final int epoch : List.of(0, LeaderEpochs.FIRST)) {
                assertEquals(Errors.NONE, atB.commit(Wire.commitRequest("stale-" + epoch, 2, epoch)));
                assertEquals(2L, atB.committed("stale-" + epoch));
            }
        }
        Broker.await(() -> isProven(b.broker.directory, "second"));
        try (KafkaConsumer<String, String> consumer = a.broker.consumer()) {
            consumer.assign(List.of(Broker.PARTITION));
            assertEquals(
                    List.of(LeaderEpochs.FIRST, LeaderEpochs.FIRST + 1),
                    Broker.poll(consumer, 2).stream()
                            .map(record -> record.leaderEpoch().orElseThrow())
                            .toList());
        }
    }

    @Test
    void shouldLetOnlyAFirstOrLowerCommitWaitForTheOtherSite() throws Exception {
        start(2);
        final Site a = sites.getFirst();
        final Site b = sites.getLast();
        try (Wire atA = a.broker.connect();
                Wire atB = b.broker.connect();
                Wire beside = a.broker.connect()) {
            assertEquals(Errors.NONE, atA.commit(Wire.commitRequest("billing", 0, -1)));
            assertEquals(0L, atB.committed("billing"));
            b.disconnect();
            assertEquals(Errors.NONE, atA.commit(Wire.commitRequest("billing", 5, -1)));
            atA.send(Wire.commitRequest("billing", 1, -1), 8);
            Broker.await(() -> beside.committed("billing").equals(1L));
            assertEquals(Errors.COORDINATOR_NOT_AVAILABLE, beside.commit(Wire.commitRequest("billing", 2, -1)));
            b.connect();
            Broker.await(() -> beside.commit(Wire.commitRequest("billing", 2, -1)) == Errors.NONE);
            assertEquals(2L, atB.committed("billing"));
            try (Admin admin = a.broker.admin()) {
                admin.deleteConsumerGroups(List.of("billing")).all().get();
                assertEquals(-1L, atB.committed("billing"));
            }
        }
    }

    @Test
    @Tag("slow")
    void shouldShowAConflictToTheConsumersOfTheLoser() throws Exception {
        start(3);
        final Site winner = sites.get(1);
        final Site loser = sites.get(2);
        sites.forEach(Site::disconnect);
        continueAlone(winner);
        continueAlone(loser);
        assertEquals(1L, winner.produce(Wire.plain("w1", "w2", "w3")));
        assertEquals(1L, loser.produce(Wire.plain("l1", "l2")));
        try (KafkaConsumer<String, String> consumer = loser.broker.consumer();
                Wire wire = winner.broker.connect()) {
            consumer.assign(List.of(Broker.PARTITION));
            assertEquals("l2", Broker.poll(consumer, 3).getLast().value());
            loser.broker.restart(); // ends its writer
            winner.rewinds = false;
            winner.connect();
            loser.connect();
            final List<String> values = new ArrayList<>();
            while (!values.contains("w1")) {
                Broker.poll(consumer, 1).forEach(record -> values.add(record.value()));
            }
            assertEquals(List.of("w1", "w2", "w3"), values.subList(values.indexOf("w1"), values.size()));
            final MetadataRequestData all = new MetadataRequestData().setTopics(null);
            Broker.await(() -> ((MetadataResponseData) wire.call(all, 12))
                            .topics()
                            .find(Broker.TOPIC)
                            .partitions()
                            .getFirst()
                            .leaderEpoch()
                    > LeaderEpochs.FIRST + 1);
        }
    }

    @Test
    void shouldHideUnreplicatedRecordsUntilTheOriginalIsAlone() throws Exception {
        start(2);
        final Site a = sites.getFirst();
        sites.getLast().disconnect();
        a.awaitPeers(0);
        try (Wire wire = a.broker.restart().connect()) {
            assertEquals(Errors.NOT_ENOUGH_REPLICAS, wire.produce(Wire.ALL, Wire.plain("refused")));
            assertEquals(1L, wire.produce(1, Wire.plain("local")));
            assertEquals(1, wire.watermark());
            assertEquals(List.of("first"), wire.fetch(0, 0));
            assertEquals(List.of(), wire.fetch(2, 0));

            continueAlone(a);
            assertEquals(2L, wire.produce(Wire.ALL, Wire.plain("alone")));
            assertEquals(List.of("local", "alone"), wire.fetch(1, 0));
            assertTrue(a.warnings().contains(StreamStatus.ALONE_WARNING));
        }
        sites.getLast().connect();
        Broker.await(() -> !a.warnings().contains(StreamStatus.ALONE_WARNING));
        assertEquals(List.of("first", "local", "alone"), sites.getLast().broker.read());
        sites.getLast().disconnect();
        a.awaitPeers(0);
        try (Wire wire = a.broker.restart().connect()) {
            assertEquals(Errors.NOT_ENOUGH_REPLICAS, wire.produce(Wire.ALL, Wire.plain("refused")));
            assertEquals(3, wire.watermark());
        }
    }

    /** The site signs its frames a little later. */
    private static boolean isProven(final Path directory, final String value) throws IOException {
        try {
            final byte[] proof = MessageProof.makeDisclosing(directory, 1, Kernels.select());
            assertEquals(
                    value,
                    StandardCharsets.UTF_8
                            .decode(MessageProof.check(proof, Kernels.select()).data())
                            .toString());
            return true;
        } catch (final StoreException _) {
            return false;
        }
    }

    private static void continueAlone(final Site site) throws Exception {
        try (Promotion promotion =
                new Promotion(site.broker.directory, new Request.Promote(true, true, false), Caller.SYSTEM)) {
            Broker.await(() -> promotion.poll() != null);
        }
    }

    @Test
    void shouldShowARewindToConsumersAndProducers() throws Exception {
        start(2);
        final Site a = sites.getFirst();
        final Site b = sites.getLast();
        b.disconnect();
        a.disconnect();
        continueAlone(a);
        assertEquals(1L, a.produce(Wire.batch(7, 0, 1, "lost", "lost")));
        try (KafkaConsumer<String, String> consumer = a.broker.consumer("auto.offset.reset", "none")) {
            consumer.assign(List.of(Broker.PARTITION));
            consumer.seek(Broker.PARTITION, 0);
            Broker.poll(consumer, 3);

            continueAlone(b);
            assertEquals(1L, b.produce(Wire.plain("x", "y", "z")));
            a.connect();
            b.connect();
            Broker.await(() -> Files.exists(a.broker.directory.resolve("tail-1")));
            a.awaitWatermark(4);
            assertEquals(
                    1,
                    assertThrows(LogTruncationException.class, () -> Broker.poll(consumer, 1))
                            .divergentOffsets()
                            .get(Broker.PARTITION)
                            .offset());
        }
        try (Wire wire = b.broker.connect()) {
            assertEquals(Errors.NONE, wire.commit(Wire.commitRequest("billing", 1, LeaderEpochs.FIRST)));
            assertEquals(Errors.ILLEGAL_GENERATION, wire.commit(Wire.commitRequest("billing", 3, LeaderEpochs.FIRST)));
            assertEquals(1L, wire.committed("billing"));
            assertEquals(Errors.NONE, wire.commit(Wire.commitRequest("billing", 4, 0)), "0 is no epoch");
            assertEquals(4L, wire.committed("billing"));
        }
        a.link.promote(LinkProtocol.streamName(a.broker.directory));
        assertEquals(4L, a.produce(Wire.batch(7, 0, 1, "lost", "lost")));
    }

    /** A switchover alone removes no record, so the refusal needs an earlier failover. */
    @Test
    @Tag("slow")
    void shouldLetAGroupJoinAgainAndContinueAfterARefusedCommit() throws Exception {
        start(2);
        final Site a = sites.getFirst();
        final Site b = sites.getLast();
        try (Wire wire = a.broker.connect()) {
            assertEquals(Errors.NONE, wire.commit(Wire.commitRequest("billing", 1, LeaderEpochs.FIRST)));
        }
        sites.forEach(Site::disconnect);
        continueAlone(a);
        assertEquals(1L, a.produce(Wire.plain("lost", "lost")));
        continueAlone(b);
        assertEquals(1L, b.produce(Wire.plain("x", "y", "z")));
        a.connect();
        b.connect();
        Broker.await(() -> Files.exists(a.broker.directory.resolve("tail-1")));
        a.awaitWatermark(4);
        a.link.promote(LinkProtocol.streamName(a.broker.directory));
        assertEquals(4L, a.produce(Wire.plain("last")));

        final List<String> rest = List.of("x", "y", "z", "last");
        final Map<TopicPartition, OffsetAndMetadata> afterLost =
                Map.of(Broker.PARTITION, new OffsetAndMetadata(3, Optional.of(LeaderEpochs.FIRST), ""));
        try (KafkaConsumer<String, String> member =
                        a.broker.consumer("group.id", "billing", "enable.auto.commit", false);
                Wire wire = a.broker.connect()) {
            member.subscribe(List.of(Broker.TOPIC));
            assertEquals(rest, values(member, rest.size()));
            final ConsumerGroupMetadata joined = member.groupMetadata();
            assertThrows(CommitFailedException.class, () -> member.commitSync(afterLost));
            assertTrue(a.broker.hasLogged("refused a commit of group billing"), a.broker.log::toString);
            assertEquals(1L, wire.committed("billing"));
            final HeartbeatRequestData heartbeat = new HeartbeatRequestData()
                    .setGroupId("billing")
                    .setMemberId(joined.memberId())
                    .setGenerationId(joined.generationId());
            assertEquals(
                    Errors.REBALANCE_IN_PROGRESS.code(),
                    ((HeartbeatResponseData) wire.call(heartbeat, 3)).errorCode(),
                    "a client that ignores the refusal must join again too");

            assertEquals(rest, values(member, rest.size()));
            assertTrue(member.groupMetadata().generationId() > joined.generationId());
            member.commitSync();
            assertEquals(5L, wire.committed("billing"));
        }
    }

    private static List<String> values(final KafkaConsumer<String, String> consumer, final int count) {
        return Broker.poll(consumer, count).stream().map(ConsumerRecord::value).toList();
    }

    @Test
    @Tag("slow")
    void shouldNotGiveTheEndOfACopyThatIsCatchingUp() throws Exception {
        start(2);
        final Site b = sites.getLast();
        b.awaitWatermark(1);
        b.disconnect();
        try (Wire wire = b.broker.connect();
                JournalControl copy = JournalControl.open(b.broker.directory)) {
            final PeerStatus source = copy.peer(sites.getFirst().name);
            source.announce(copy.durable() + 5, 6, source.heardMs());
            assertEquals(-1, wire.watermark());
            source.announce(copy.durable(), 1, source.heardMs());
            assertEquals(1, wire.watermark());
        }
    }

    @Test
    @Tag("slow")
    void shouldHideAtACopyWhatTheThirdSiteLacks() throws Exception {
        start(3);
        final Site a = sites.getFirst();
        final Site b = sites.get(1);
        b.awaitWatermark(1);
        sites.getLast().disconnect();
        try (Wire atA = a.broker.connect();
                Wire atB = b.broker.connect();
                JournalControl copy = JournalControl.open(b.broker.directory)) {
            assertEquals(1L, atA.produce(1, Wire.plain("second")));
            Broker.await(() -> b.broker.read().size() == 2 && copy.durable() == copy.written());
            assertEquals(1, atB.watermark());
            atB.send(Wire.fetchRequest(1, 30_000), 12);
            sites.getLast().connect();
            assertEquals(List.of("second"), atB.fetched());
        }
    }
}
