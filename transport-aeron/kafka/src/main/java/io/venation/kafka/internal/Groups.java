package io.venation.kafka.internal;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.agrona.concurrent.NanoClock;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.HeartbeatRequestData;
import org.apache.kafka.common.message.HeartbeatResponseData;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.LeaveGroupRequestData;
import org.apache.kafka.common.message.LeaveGroupResponseData;
import org.apache.kafka.common.message.OffsetCommitRequestData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.message.SyncGroupResponseData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.protocol.ObjectSerializationCache;

/** Coordinates the consumer groups of this site, in memory. After a restart or a failover, the members join again. Any thread. */
final class Groups {
    static final int MEMBER_LIMIT = 2_048;
    static final int CONNECTION_MEMBER_LIMIT = 8;

    /** Bytes of the protocols of a member. */
    private static final int SUBSCRIPTION_LIMIT = 64 << 10;

    private static final int PROTOCOL_LIMIT = 16;

    // Kafka's defaults
    static final long DELAY_NS = TimeUnit.SECONDS.toNanos(3);
    private static final int SHORTEST_SESSION_MS = 6_000;
    private static final int LONGEST_SESSION_MS = 1_800_000;

    /** From this version on, a dynamic member gets its id first. So a join that its client abandons leaves no second member. */
    private static final short FIRST_ID_VERSION = 4;

    private static final long POLL_MS = 200;

    private final NanoClock clock;
    private final long delayNs;

    /** Only groups with members. */
    private final Map<String, Group> groups = new HashMap<>();

    /** A new group waits for further members for a time. */
    Groups(final NanoClock clock, final long delayNs) {
        this.clock = clock;
        this.delayNs = delayNs;
    }

    synchronized Set<String> names() {
        return Set.copyOf(groups.keySet());
    }

    synchronized boolean hasMembers(final String name) {
        checkTime();
        return groups.containsKey(name);
    }

    /** Returns null without members. Throws the error for the client unless they are consumers. */
    synchronized Set<String> subscribedTopics(final String name) {
        return groups.containsKey(name) ? groups.get(name).subscribedTopics() : null;
    }

    /** Returns null without members. */
    synchronized DescribedGroup describe(final String name) {
        return groups.containsKey(name) ? groups.get(name).describe(name) : null;
    }

    synchronized JoinGroupResponseData join(
            final JoinGroupRequestData request, final short version, final Client client) {
        try {
            final boolean isNew = request.memberId().isEmpty() || client.offeredIds.remove(request.memberId());
            checkJoin(request, isNew, client);
            final Group group = find(request.groupId(), client);
            if (request.memberId().isEmpty() && request.groupInstanceId() == null && version >= FIRST_ID_VERSION) {
                return offerId(request, client);
            }
            final Group.Member member = group.join(request, isNew, version, client, clock.nanoTime());
            groups.put(request.groupId(), group);
            notifyAll();
            await(group, member, client, () -> member.joined != null);
            if (member.joined == null && isNew) {
                remove(group, member::equals); // its client may not know the id
            }
            group.require(member.id, request.groupInstanceId());
            if (member.joined == null) {
                throw Errors.REBALANCE_IN_PROGRESS.exception();
            }
            return member.joined;
        } catch (final ApiException e) {
            return new JoinGroupResponseData()
                    .setErrorCode(Errors.forException(e).code())
                    .setMemberId(request.memberId());
        }
    }

    private static JoinGroupResponseData offerId(final JoinGroupRequestData request, final Client client) {
        if (client.offeredIds.size() >= CONNECTION_MEMBER_LIMIT) {
            client.offeredIds.removeFirst();
        }
        client.offeredIds.add(Group.newId(request, client));
        return new JoinGroupResponseData()
                .setErrorCode(Errors.MEMBER_ID_REQUIRED.code())
                .setMemberId(client.offeredIds.getLast());
    }

    private void checkJoin(final JoinGroupRequestData request, final boolean isNew, final Client client) {
        if (request.sessionTimeoutMs() < SHORTEST_SESSION_MS || request.sessionTimeoutMs() > LONGEST_SESSION_MS) {
            throw Errors.INVALID_SESSION_TIMEOUT.exception();
        }
        if (request.protocols().size() > PROTOCOL_LIMIT
                || request.size(new ObjectSerializationCache(), request.highestSupportedVersion())
                        > SUBSCRIPTION_LIMIT) {
            throw Errors.INVALID_REQUEST.exception();
        }
        if (!isNew) {
            return;
        }
        if (members().count() >= MEMBER_LIMIT) {
            List.copyOf(groups.values()).forEach(group -> remove(group, member -> member.client.isGone()));
        }
        if (members().count() >= MEMBER_LIMIT
                || members().filter(member -> member.client.equals(client)).count() >= CONNECTION_MEMBER_LIMIT) {
            throw Errors.GROUP_MAX_SIZE_REACHED.exception();
        }
    }

    private Stream<Group.Member> members() {
        return groups.values().stream().flatMap(group -> group.members.values().stream());
    }

    /** Returns a group, which is new and not registered if it has no members. Throws the error for the client. */
    private Group find(final String name, final Client client) {
        if (!StoredGroups.isName(name)) {
            throw Errors.INVALID_GROUP_ID.exception();
        }
        final Group group = groups.containsKey(name) ? groups.get(name) : new Group(client.name(), delayNs);
        if (!client.mayJoinGroups() || !group.owner.equals(client.name())) {
            throw Errors.GROUP_AUTHORIZATION_FAILED.exception();
        }
        return group;
    }

    /** A member that waits counts as alive. */
    private void await(
            final Group group, final Group.Member member, final Client client, final BooleanSupplier isOver) {
        try {
            while (!isOver.getAsBoolean() && group.members.containsKey(member.id) && !client.isGone()) {
                wait(POLL_MS);
                member.heardNs = clock.nanoTime();
            }
        } catch (final InterruptedException _) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns a member of the present generation, and notes that it is alive. */
    private Group.Member hear(
            final Group group,
            final String memberId,
            final String instanceId,
            final int generation,
            final Client client) {
        final Group.Member member = group.require(memberId, instanceId);
        if (generation != group.generation) {
            throw Errors.ILLEGAL_GENERATION.exception();
        }
        member.heardNs = clock.nanoTime();
        member.client = client;
        return member;
    }

    synchronized SyncGroupResponseData sync(final SyncGroupRequestData request, final Client client) {
        try {
            final Group group = find(request.groupId(), client);
            final Group.Member member =
                    hear(group, request.memberId(), request.groupInstanceId(), request.generationId(), client);
            group.assign(member, request);
            notifyAll();
            await(
                    group,
                    member,
                    client,
                    () -> group.state != Group.State.SYNCING || group.generation != request.generationId());
            group.require(member.id, request.groupInstanceId());
            if (group.state != Group.State.STABLE || group.generation != request.generationId()) {
                throw Errors.REBALANCE_IN_PROGRESS.exception();
            }
            return new SyncGroupResponseData()
                    .setProtocolType(member.joined.protocolType())
                    .setProtocolName(member.joined.protocolName())
                    .setAssignment(member.assignment);
        } catch (final ApiException e) {
            return new SyncGroupResponseData()
                    .setErrorCode(Errors.forException(e).code());
        }
    }

    synchronized HeartbeatResponseData heartbeat(final HeartbeatRequestData request, final Client client) {
        return new HeartbeatResponseData()
                .setErrorCode(attempt(() -> {
                            final Group group = find(request.groupId(), client);
                            hear(group, request.memberId(), request.groupInstanceId(), request.generationId(), client);
                            requireOtherState(group, Group.State.JOINING);
                        })
                        .code());
    }

    /** Returns why a commit is refused, or no error. A client outside a group can commit while that has no members. */
    synchronized Errors checkCommit(final OffsetCommitRequestData request, final Client client) {
        return attempt(() -> {
            final Group group = find(request.groupId(), client);
            if (request.generationIdOrMemberEpoch() >= 0 || !group.members.isEmpty()) {
                hear(group, request.memberId(), request.groupInstanceId(), request.generationIdOrMemberEpoch(), client);
                requireOtherState(group, Group.State.SYNCING);
            }
        });
    }

    /** Lets the members of a group join again, if it has any. */
    synchronized void rebalance(final String name) {
        if (groups.containsKey(name)) {
            groups.get(name).rebalance(clock.nanoTime());
            notifyAll();
        }
    }

    private static void requireOtherState(final Group group, final Group.State state) {
        if (group.state == state) {
            throw Errors.REBALANCE_IN_PROGRESS.exception();
        }
    }

    synchronized LeaveGroupResponseData leave(
            final LeaveGroupRequestData request, final short version, final Client client) {
        if (version < 3) {
            return new LeaveGroupResponseData()
                    .setErrorCode(leave(request.groupId(), request.memberId(), null, client));
        }
        return new LeaveGroupResponseData()
                .setMembers(request.members().stream()
                        .map(member -> new LeaveGroupResponseData.MemberResponse()
                                .setMemberId(member.memberId())
                                .setGroupInstanceId(member.groupInstanceId())
                                .setErrorCode(
                                        leave(request.groupId(), member.memberId(), member.groupInstanceId(), client)))
                        .toList());
    }

    private short leave(final String name, final String memberId, final String instanceId, final Client client) {
        return attempt(() -> {
                    final Group group = find(name, client);
                    final Group.Member instance = memberId.isEmpty() ? group.withInstance(instanceId) : null;
                    remove(group, (instance == null ? group.require(memberId, instanceId) : instance)::equals);
                })
                .code();
    }

    private void remove(final Group group, final Predicate<Group.Member> isGone) {
        if (group.removeIf(isGone, clock.nanoTime())) {
            onRemoval();
        }
    }

    private void onRemoval() {
        groups.values().removeIf(group -> group.members.isEmpty());
        notifyAll();
    }

    synchronized void clear() {
        groups.values().forEach(group -> group.members.clear());
        onRemoval();
    }

    /** Removes the members whose time is over. */
    synchronized void checkTime() {
        boolean hasRemoved = false;
        for (final Group group : groups.values()) {
            final int generation = group.generation;
            hasRemoved |= group.expire(clock.nanoTime());
            if (group.generation != generation) {
                notifyAll();
            }
        }
        if (hasRemoved) {
            onRemoval();
        }
    }

    private static Errors attempt(final Runnable action) {
        try {
            action.run();
            return Errors.NONE;
        } catch (final ApiException e) {
            return Errors.forException(e);
        }
    }
}
