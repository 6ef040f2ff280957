package io.venation.kafka.internal;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.venation.SmallDisk;
import io.venation.journal.internal.Consumers;
import io.venation.journal.internal.SharedFile;
import io.venation.link.LinkConsumer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.GroupListing;
import org.apache.kafka.clients.consumer.ConsumerPartitionAssignor;
import org.apache.kafka.clients.consumer.KafkaConsumer;
import org.apache.kafka.clients.consumer.OffsetAndMetadata;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.GroupIdNotFoundException;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.OffsetFetchRequestData;
import org.apache.kafka.common.message.OffsetFetchResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.utils.Utils;
import org.junit.jupiter.api.Test;

/** Tests groups with the Java client, and their time limits with a clock of the test. */
final class GroupsTest extends SingleSite {
    private static final short VERSION = 9;
    private static final int SESSION_MS = 10_000;
    private static final int REBALANCE_MS = 60_000;

    private final AtomicLong nowNs = new AtomicLong();
    private final Groups groups = new Groups(nowNs::get, 0);
    private final Client client = new Client(null);

    @Test
    void shouldListAllOffsetsAlthoughAStreamHasNoJournalYet() throws Exception {
        final List<Path> directories = List.of(broker.directory, Files.createDirectory(folder.resolve("planned")));
        broker.directories = () -> directories;
        try (Wire wire = broker.restart().connect()) {
            assertEquals(Errors.NONE, wire.commit(Wire.commitRequest("billing", 0, -1)));
            final OffsetFetchResponseData all = (OffsetFetchResponseData)
                    wire.call(new OffsetFetchRequestData().setGroupId("billing").setTopics(null), 7);
            assertEquals(Errors.NONE.code(), all.errorCode());
            assertEquals(1, all.topics().size());
        }
    }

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
            for (final String name : List.of("local", "", "x".repeat(1_025))) {
                assertEquals(Errors.INVALID_GROUP_ID, wire.commit(Wire.commitRequest(name, 1, -1)));
                assertEquals(Errors.INVALID_GROUP_ID, wire.committed(name));
            }
            final OffsetCommitRequestData described = Wire.commitRequest("billing", 1, -1);
            described.topics().getFirst().partitions().getFirst().setCommittedMetadata("é".repeat(2_049));
            assertEquals(Errors.OFFSET_METADATA_TOO_LARGE, wire.commit(described));
            assertEquals(-1L, wire.committed("billing"));
            assertEquals(List.of("local"), Consumers.names(broker.directory));

            assertEquals(Errors.NONE, wire.commit(Wire.commitRequest("billing", 1, -1)));
            Files.write(Consumers.directoryOf(broker.directory, "billing").resolve(SharedFile.NAME), new byte[1]);
            assertEquals(Errors.COORDINATOR_NOT_AVAILABLE, wire.committed("billing"));
        }
    }

    @Test
    void shouldKeepTheNamesAndTheMetadataOfGroups() throws Exception {
        broker.write("a");
        final List<String> names = List.of("../escape", "_query", "a b", "a:b", "x".repeat(1_024));
        try (Admin admin = broker.admin()) {
            for (final int length : new int[] {4_096, 16, 4_000}) {
                for (final String name : names) {
                    final Map<TopicPartition, OffsetAndMetadata> offsets = Map.of(
                            Broker.PARTITION,
                            new OffsetAndMetadata(1, Optional.of(LeaderEpochs.FIRST), "m".repeat(length)));
                    admin.alterConsumerGroupOffsets(name, offsets).all().get();
                    assertEquals(
                            offsets,
                            admin.listConsumerGroupOffsets(name)
                                    .partitionsToOffsetAndMetadata()
                                    .get());
                }
            }
            admin.deleteConsumerGroups(List.of("a b")).all().get();
            assertEquals(
                    names.stream().filter(name -> !name.equals("a b")).toList(),
                    admin.listGroups().all().get().stream()
                            .map(GroupListing::groupId)
                            .sorted()
                            .toList());
            assertInstanceOf(
                    GroupIdNotFoundException.class,
                    assertThrows(
                                    ExecutionException.class,
                                    admin.deleteConsumerGroups(List.of("a b")).all()::get)
                            .getCause());
        }
    }

    @Test
    void shouldReturnToTheLastCommitIfLongMetadataIsTorn() throws Exception {
        broker.write("a", "b");
        try (Wire wire = broker.connect()) {
            for (int offset = 1; offset <= 2; offset++) {
                final OffsetCommitRequestData request = Wire.commitRequest("billing", offset, -1);
                request.topics().getFirst().partitions().getFirst().setCommittedMetadata("m".repeat(4_096));
                assertEquals(Errors.NONE, wire.commit(request));
            }
            final Path file = Consumers.directoryOf(broker.directory, "billing").resolve(SharedFile.NAME);
            final byte[] bytes = Files.readAllBytes(file);
            bytes[2 * 4_096]++;
            Files.write(file, bytes);
            assertEquals(1L, wire.committed("billing"));
        }
    }

    @Test
    void shouldLetUnusedGroupsExpire() throws Exception {
        broker.write("a");
        try (LinkConsumer other = LinkConsumer.open(broker.directory, "other");
                Wire wire = broker.connect()) {
            other.share();
            other.moveTo(1);
            assertEquals(Errors.NONE, wire.commit(Wire.commitRequest("billing", 1, -1)));
            wire.call(request("", "range").setSessionTimeoutMs(600_000), 3);
            final int count = SharedFile.Room.FILE_LIMIT + 10;
            for (int i = 0; i < count; i++) {
                assertEquals(Errors.NONE, wire.commit(Wire.commitRequest("run-" + i, 0, -1)));
            }
            assertEquals(List.of(-1L, 0L), List.of(wire.committed("run-0"), wire.committed("run-" + (count - 1))));
            assertEquals(
                    SharedFile.Room.FILE_LIMIT,
                    Consumers.names(broker.directory).size());
            broker.endpoint.expireGroups(System.currentTimeMillis() + TimeUnit.DAYS.toMillis(6));
            assertEquals(0L, wire.committed("run-" + (count - 1)));
            broker.endpoint.expireGroups(System.currentTimeMillis() + TimeUnit.DAYS.toMillis(30));
            assertEquals(
                    List.of(-1L, 1L, 1L),
                    List.of(wire.committed("run-" + (count - 1)), wire.committed("billing"), wire.committed("other")));
        }
    }

    @Test
    void shouldLeaveNothingBehindAfterAFailedCommit() throws Exception {
        final Path disk = Files.createDirectory(folder.resolve("disk"));
        assumeTrue(SmallDisk.mount(disk, "size=2m"), "skipped: this user cannot mount a small disk");
        try (Broker small = new Broker(disk).create(SEGMENT_FRAMES);
                Wire wire = small.connect()) {
            assertEquals(-1L, wire.committed("billing"));
            assertThrows(IOException.class, () -> Files.write(disk.resolve("filler"), new byte[2 << 20]));
            assertEquals(Errors.COORDINATOR_NOT_AVAILABLE, wire.commit(Wire.commitRequest("billing", 0, -1)));
            assertEquals(-1L, wire.committed("billing"));
        } finally {
            SmallDisk.unmount(disk);
        }
    }

    @Test
    void shouldWaitForFurtherMembersOfANewGroup() throws Exception {
        final Groups patient = new Groups(nowNs::get, Groups.DELAY_NS);
        final List<CompletableFuture<JoinGroupResponseData>> answers = new ArrayList<>();
        while (answers.size() < 2) {
            answers.add(CompletableFuture.supplyAsync(
                    () -> join(patient, request("", "range"), VERSION, client),
                    Thread.ofPlatform().daemon()::start));
            Broker.await(() -> patient.hasMembers("billing")
                    && patient.describe("billing").members().size() == answers.size());
            nowNs.addAndGet(Groups.DELAY_NS - 1);
            patient.checkTime();
            assertEquals("PreparingRebalance", patient.describe("billing").groupState());
        }
        nowNs.incrementAndGet();
        patient.checkTime();
        assertEquals(2, answers.getFirst().get().members().size());
        assertEquals(1, answers.getLast().get().generationId());
    }

    private static JoinGroupRequestData staticRequest(final String topic, final int userData) {
        final JoinGroupRequestData request = request("", "range").setGroupInstanceId("host-1");
        request.protocols()
                .find("range")
                .setMetadata(Utils.toArray(ConsumerProtocol.serializeSubscription(
                        new ConsumerPartitionAssignor.Subscription(List.of(topic), ByteBuffer.allocate(userData)))));
        return request;
    }

    @Test
    void shouldRestartAStaticMemberWithoutARebalance() {
        final JoinGroupResponseData former = join(groups, staticRequest("orders", 1), VERSION, client);
        final byte[] assignment = sync(former).assignment();
        final JoinGroupResponseData older = join(groups, staticRequest("orders", 2), (short) 5, client);
        assertNotEquals(older.memberId(), older.leader());
        final JoinGroupResponseData newer = join(groups, staticRequest("orders", 3), VERSION, client);
        assertTrue(newer.skipAssignment());
        assertEquals(former.generationId(), newer.generationId());
        assertArrayEquals(assignment, sync(newer).assignment());
        assertEquals(
                former.generationId() + 1,
                join(groups, staticRequest("prices", 3), VERSION, client).generationId());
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
                () -> join(groups, request("", "sticky"), VERSION, client),
                Thread.ofPlatform().daemon()::start);
        Broker.await(() -> heartbeat(member) == Errors.REBALANCE_IN_PROGRESS);
        return answer;
    }

    /** Joins as a client does, which repeats its request with the id that it is given. */
    private static JoinGroupResponseData join(
            final Groups at, final JoinGroupRequestData request, final short version, final Client from) {
        final JoinGroupResponseData answer = at.join(request, version, from);
        return answer.errorCode() == Errors.MEMBER_ID_REQUIRED.code()
                ? at.join(request.setMemberId(answer.memberId()), version, from)
                : answer;
    }

    @Test
    void shouldAddNoMemberForAnAbandonedFirstJoin() {
        client.id = "shop";
        final JoinGroupResponseData offer = groups.join(request("", "range"), VERSION, client);
        assertEquals(Errors.MEMBER_ID_REQUIRED.code(), offer.errorCode());
        assertTrue(offer.memberId().startsWith("shop-"), offer::memberId);
        assertEquals(
                1, join(groups, request("", "range"), VERSION, client).members().size());
    }

    @Test
    void shouldAnswerAJoinEvenIfTheNextRebalanceBeginsFirst() throws Exception {
        final JoinGroupResponseData first = join(groups, request("", "sticky"), VERSION, client);
        sync(first);
        final CompletableFuture<JoinGroupResponseData> waiting = joinBeside(first);
        synchronized (groups) { // the thread of the waiting member cannot wake meanwhile
            join(groups, request(first.memberId(), "sticky"), VERSION, client);
            groups.leave(
                    new LeaveGroupRequestData().setGroupId("billing").setMemberId(first.memberId()), (short) 2, client);
        }
        assertEquals(first.generationId() + 1, waiting.get().generationId());
    }

    private void pass(final int ms) {
        nowNs.addAndGet(TimeUnit.MILLISECONDS.toNanos(ms));
        groups.checkTime();
    }

    @Test
    void shouldRebalanceAndFenceTheFormerGeneration() throws Exception {
        final JoinGroupResponseData first = join(groups, request("", "range", "sticky"), VERSION, client);
        sync(first);
        assertEquals(
                Errors.INCONSISTENT_GROUP_PROTOCOL.code(),
                join(groups, request("", "other"), VERSION, client).errorCode());
        assertEquals(Errors.UNKNOWN_MEMBER_ID, groups.checkCommit(Wire.commitRequest("billing", 0, -1), client));
        final CompletableFuture<JoinGroupResponseData> joining = joinBeside(first);
        assertEquals(Errors.NONE, commit(first));

        final JoinGroupResponseData leader =
                join(groups, request(first.memberId(), "range", "sticky"), VERSION, client);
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
        final JoinGroupResponseData leader = join(groups, request("", "range"), VERSION, client);
        for (int ms = 0; ms < REBALANCE_MS; ms += SESSION_MS / 2) {
            assertEquals(Errors.NONE, heartbeat(leader));
            pass(SESSION_MS / 2);
        }
        assertEquals(Errors.UNKNOWN_MEMBER_ID, heartbeat(leader));
    }

    @Test
    void shouldReplaceAStaticMemberAtOnce() {
        final JoinGroupResponseData former =
                join(groups, request("", "range").setGroupInstanceId("host-1"), VERSION, client);
        assertEquals(
                1,
                join(groups, request("", "range").setGroupInstanceId("host-1"), VERSION, client)
                        .members()
                        .size());
        assertEquals(
                Errors.FENCED_INSTANCE_ID.code(),
                join(groups, request(former.memberId(), "range").setGroupInstanceId("host-1"), VERSION, client)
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
                    join(groups, request("", "range").setGroupId("g" + i), VERSION, owner)
                            .errorCode());
            if (i == Groups.CONNECTION_MEMBER_LIMIT - 1) {
                assertEquals(
                        Errors.GROUP_MAX_SIZE_REACHED.code(),
                        join(groups, request("", "range"), VERSION, owner).errorCode());
            }
        }
        assertEquals(
                Errors.GROUP_MAX_SIZE_REACHED.code(),
                join(groups, request("", "range"), VERSION, client).errorCode());
        clients.getFirst().onGone();
        assertEquals(0, join(groups, request("", "range"), VERSION, client).errorCode());
    }
}
