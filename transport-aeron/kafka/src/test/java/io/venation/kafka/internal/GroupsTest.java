package io.venation.kafka.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.venation.journal.internal.Consumers;
import io.venation.journal.internal.SharedFile;
import io.venation.link.LinkConsumer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.junit.jupiter.api.Test;

/** Tests groups with the Java client, and their time limits with a clock of the test. */
final class GroupsTest extends SingleSite {
    private static final int SESSION_MS = 10_000;
    private static final int REBALANCE_MS = 60_000;

    private final AtomicLong nowNs = new AtomicLong();
    private final Groups groups = new Groups(nowNs::get);
    private final Client client = new Client(null);

    @Test
    void shouldHandThePartitionOverAtTheCommittedOffset() throws Exception {
        broker.write("a", "b", "c");
        try (KafkaConsumer<String, String> second =
                broker.consumer("group.id", "billing", "heartbeat.interval.ms", 50)) {
            try (KafkaConsumer<String, String> first =
                    broker.consumer("group.id", "billing", "heartbeat.interval.ms", 50, "max.poll.records", 2)) {
                first.subscribe(List.of(Broker.TOPIC));
                assertEquals("b", Broker.poll(first, 2).getLast().value());
            }
            second.subscribe(List.of(Broker.TOPIC));
            assertEquals("c", Broker.poll(second, 1).getFirst().value());
            second.commitSync();
        }
        try (LinkConsumer consumer = LinkConsumer.open(broker.directory, "billing");
                Wire wire = broker.connect()) {
            assertTrue(consumer.isShared());
            assertEquals(3, consumer.position());
            consumer.moveTo(1);
            assertEquals(1L, wire.committed("billing"));
        }
    }

    @Test
    void shouldStoreNoPositionThatItCannotKeep() throws Exception {
        broker.write("a");
        try (LinkConsumer local = LinkConsumer.open(broker.directory, "local");
                Wire wire = broker.connect()) {
            local.moveTo(1);
            for (final String name : List.of("local", "../escape", "", "a b", "x".repeat(65))) {
                assertEquals(Errors.INVALID_GROUP_ID, wire.commit(Wire.commitRequest(name, 1, -1)));
                assertEquals(Errors.INVALID_GROUP_ID, wire.committed(name));
            }
            final OffsetCommitRequestData described = Wire.commitRequest("billing", 1, -1);
            described.topics().getFirst().partitions().getFirst().setCommittedMetadata("note");
            assertEquals(Errors.OFFSET_METADATA_TOO_LARGE, wire.commit(described));
            assertEquals(-1L, wire.committed("billing"));
            assertEquals(List.of("local"), Consumers.names(broker.directory));

            assertEquals(Errors.NONE, wire.commit(Wire.commitRequest("billing", 1, -1)));
            Files.write(Consumers.directoryOf(broker.directory, "billing").resolve(SharedFile.NAME), new byte[1]);
            assertEquals(Errors.COORDINATOR_NOT_AVAILABLE, wire.committed("billing"));
        }
    }

    private static JoinGroupRequestData request(final String memberId, final String... protocols) {
        final JoinGroupRequestData request = new JoinGroupRequestData()
                .setGroupId("billing")
                .setMemberId(memberId)
                .setProtocolType("consumer")
                .setSessionTimeoutMs(SESSION_MS)
                .setRebalanceTimeoutMs(REBALANCE_MS);
        for (final String name : protocols) {
            request.protocols().add(new JoinGroupRequestData.JoinGroupRequestProtocol().setName(name));
        }
        return request;
    }

    private Errors heartbeat(final JoinGroupResponseData member) {
        final HeartbeatRequestData request = new HeartbeatRequestData()
                .setGroupId("billing")
                .setMemberId(member.memberId())
                .setGenerationId(member.generationId());
        return Errors.forCode(groups.heartbeat(request, client).errorCode());
    }

    private SyncGroupResponseData sync(final JoinGroupResponseData member) {
        return groups.sync(
                new SyncGroupRequestData()
                        .setGroupId("billing")
                        .setMemberId(member.memberId())
                        .setGenerationId(member.generationId())
                        .setAssignments(member.members().stream()
                                .map(each -> new SyncGroupRequestData.SyncGroupRequestAssignment()
                                        .setMemberId(each.memberId())
                                        .setAssignment(each.memberId().getBytes(StandardCharsets.UTF_8)))
                                .toList()),
                client);
    }

    private Errors commit(final JoinGroupResponseData member) {
        return groups.checkCommit(
                Wire.commitRequest("billing", 0, -1)
                        .setMemberId(member.memberId())
                        .setGenerationIdOrMemberEpoch(member.generationId()),
                client);
    }

    private CompletableFuture<JoinGroupResponseData> joinBeside(final JoinGroupResponseData member) throws Exception {
        final CompletableFuture<JoinGroupResponseData> answer = CompletableFuture.supplyAsync(
                () -> groups.join(request("", "sticky"), client),
                Thread.ofPlatform().daemon()::start);
        Broker.await(() -> heartbeat(member) == Errors.REBALANCE_IN_PROGRESS);
        return answer;
    }

    private void pass(final int ms) {
        nowNs.addAndGet(TimeUnit.MILLISECONDS.toNanos(ms));
        groups.checkTime();
    }

    @Test
    void shouldRebalanceAndFenceTheFormerGeneration() throws Exception {
        final JoinGroupResponseData first = groups.join(request("", "range", "sticky"), client);
        sync(first);
        assertEquals(
                Errors.INCONSISTENT_GROUP_PROTOCOL.code(),
                groups.join(request("", "other"), client).errorCode());
        assertEquals(Errors.UNKNOWN_MEMBER_ID, groups.checkCommit(Wire.commitRequest("billing", 0, -1), client));
        final CompletableFuture<JoinGroupResponseData> joining = joinBeside(first);
        assertEquals(Errors.NONE, commit(first));

        final JoinGroupResponseData leader = groups.join(request(first.memberId(), "range", "sticky"), client);
        final JoinGroupResponseData second = joining.get();
        assertEquals(
                List.of(2, 0, "sticky"),
                List.of(leader.members().size(), second.members().size(), second.protocolName()));
        assertEquals(Errors.ILLEGAL_GENERATION, commit(first));
        assertEquals(Errors.REBALANCE_IN_PROGRESS, commit(leader));
        sync(leader);
        assertEquals(second.memberId(), new String(sync(second).assignment(), StandardCharsets.UTF_8));

        pass(SESSION_MS - 1);
        assertEquals(Errors.NONE, heartbeat(second));
        pass(1);
        assertEquals(Errors.UNKNOWN_MEMBER_ID, heartbeat(leader));
        assertEquals(Errors.REBALANCE_IN_PROGRESS, heartbeat(second));
    }

    @Test
    void shouldRemoveALeaderThatNeverAssigns() {
        final JoinGroupResponseData leader = groups.join(request("", "range"), client);
        for (int ms = 0; ms < REBALANCE_MS; ms += SESSION_MS / 2) {
            assertEquals(Errors.NONE, heartbeat(leader));
            pass(SESSION_MS / 2);
        }
        assertEquals(Errors.UNKNOWN_MEMBER_ID, heartbeat(leader));
    }

    @Test
    void shouldReplaceAStaticMemberAtOnce() {
        final JoinGroupResponseData former = groups.join(request("", "range").setGroupInstanceId("host-1"), client);
        assertEquals(
                1,
                groups.join(request("", "range").setGroupInstanceId("host-1"), client)
                        .members()
                        .size());
        assertEquals(
                Errors.FENCED_INSTANCE_ID.code(),
                groups.join(request(former.memberId(), "range").setGroupInstanceId("host-1"), client)
                        .errorCode());
    }

    @Test
    void shouldLimitMembersAndDropThoseWithoutAConnection() {
        final List<Client> clients = Stream.generate(() -> new Client(null))
                .limit(Groups.MEMBER_LIMIT / Groups.CONNECTION_MEMBER_LIMIT)
                .toList();
        for (int i = 0; i < Groups.MEMBER_LIMIT; i++) {
            final Client owner = clients.get(i / Groups.CONNECTION_MEMBER_LIMIT);
            assertEquals(
                    0,
                    groups.join(request("", "range").setGroupId("g" + i), owner).errorCode());
            if (i == Groups.CONNECTION_MEMBER_LIMIT - 1) {
                assertEquals(
                        Errors.GROUP_MAX_SIZE_REACHED.code(),
                        groups.join(request("", "range"), owner).errorCode());
            }
        }
        assertEquals(
                Errors.GROUP_MAX_SIZE_REACHED.code(),
                groups.join(request("", "range"), client).errorCode());
        clients.getFirst().onGone();
        assertEquals(0, groups.join(request("", "range"), client).errorCode());
    }
}
