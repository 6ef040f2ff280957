package io.venation.kafka.internal;

import java.util.LinkedHashMap;
import java.util.SequencedMap;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.protocol.Errors;

/** Takes the steps of Kafka's classic protocol for one group. It never waits. The caller has the lock of {@link Groups}. */
final class Group {
    enum State {
        /** The members must join again. */
        JOINING,
        /** The leader computes the assignments. */
        SYNCING,
        STABLE
    }

    static final class Member {
        final String id = UUID.randomUUID().toString();
        JoinGroupRequestData request;
        Client client;
        long heardNs;
        boolean hasJoined;
        byte[] assignment = {};

        /** The answer to its join, or null while the group is joining. */
        JoinGroupResponseData joined;

        Stream<String> protocols() {
            return request.protocols().stream().map(JoinGroupRequestData.JoinGroupRequestProtocol::name);
        }
    }

    /** The user whose clients are the members. */
    final String owner;

    /** The first one is the leader. */
    final SequencedMap<String, Member> members = new LinkedHashMap<>();

    State state = State.STABLE;
    int generation;
    private long deadlineNs;

    Group(final String owner) {
        this.owner = owner;
    }

    /** Returns a member, or throws the error for the client. */
    Member require(final String memberId, final String instanceId) {
        final Member instance = withInstance(instanceId);
        if (instance != null && !instance.id.equals(memberId)) {
            throw Errors.FENCED_INSTANCE_ID.exception();
        }
        final Member member = members.get(memberId);
        if (member == null) {
            throw Errors.UNKNOWN_MEMBER_ID.exception();
        }
        return member;
    }

    Member withInstance(final String instanceId) {
        return members.values().stream()
                .filter(member -> instanceId != null && instanceId.equals(member.request.groupInstanceId()))
                .findAny()
                .orElse(null);
    }

    /** Adds a member or takes its new request. Its answer is ready when all have joined. */
    Member join(final JoinGroupRequestData request, final Client client, final long nowNs) {
        final boolean isNew = request.memberId().isEmpty();
        final Member former = isNew
                ? withInstance(request.groupInstanceId())
                : require(request.memberId(), request.groupInstanceId());
        if (request.protocolType().isEmpty()
                || commonProtocols(request, former).findAny().isEmpty()) {
            throw Errors.INCONSISTENT_GROUP_PROTOCOL.exception();
        }
        final Member member = isNew ? new Member() : former;
        final boolean isRepeated = !isNew
                && state != State.JOINING
                && member.request.protocols().equals(request.protocols())
                && (state == State.SYNCING || !member.equals(leader()));
        member.request = request;
        member.client = client;
        member.heardNs = nowNs;
        if (!isRepeated) {
            if (isNew && former != null) {
                members.remove(former.id);
            }
            members.put(member.id, member);
            rebalance(nowNs);
            member.hasJoined = true;
            completeJoin(nowNs);
        }
        return member;
    }

    /** Returns the protocols of a request that all members have, apart from one. */
    private Stream<String> commonProtocols(final JoinGroupRequestData request, final Member except) {
        return request.protocols().stream()
                .map(JoinGroupRequestData.JoinGroupRequestProtocol::name)
                .filter(name -> members.values().stream()
                        .allMatch(other -> other.equals(except)
                                || (other.request.protocolType().equals(request.protocolType())
                                        && other.protocols().anyMatch(name::equals))));
    }

    private Member leader() {
        return members.firstEntry().getValue();
    }

    private void rebalance(final long nowNs) {
        if (state != State.JOINING) {
            state = State.JOINING;
            deadlineNs = nowNs + rebalanceNs();
            for (final Member member : members.values()) {
                member.hasJoined = false;
                member.joined = null;
            }
        }
    }

    private long rebalanceNs() {
        return TimeUnit.MILLISECONDS.toNanos(members.values().stream()
                .mapToInt(member -> Math.max(member.request.rebalanceTimeoutMs(), member.request.sessionTimeoutMs()))
                .max()
                .orElse(0));
    }

    private void completeJoin(final long nowNs) {
        if (state != State.JOINING
                || members.isEmpty()
                || !members.values().stream().allMatch(member -> member.hasJoined)) {
            return;
        }
        generation++;
        state = State.SYNCING;
        deadlineNs = nowNs + rebalanceNs();
        final Member leader = leader();
        final String protocol =
                commonProtocols(leader.request, null).findFirst().orElseThrow();
        for (final Member member : members.values()) {
            member.heardNs = nowNs;
            member.assignment = new byte[0];
            member.joined = new JoinGroupResponseData()
                    .setGenerationId(generation)
                    .setProtocolType(leader.request.protocolType())
                    .setProtocolName(protocol)
                    .setLeader(leader.id)
                    .setMemberId(member.id);
        }
        leader.joined.setMembers(members.values().stream()
                .map(member -> new JoinGroupResponseData.JoinGroupResponseMember()
                        .setMemberId(member.id)
                        .setGroupInstanceId(member.request.groupInstanceId())
                        .setMetadata(member.request.protocols().find(protocol).metadata()))
                .toList());
    }

    /** Takes the assignments, if they come from the leader. */
    void assign(final Member sender, final SyncGroupRequestData request) {
        if (state == State.SYNCING && sender.equals(leader())) {
            state = State.STABLE;
            for (final SyncGroupRequestData.SyncGroupRequestAssignment assignment : request.assignments()) {
                if (members.containsKey(assignment.memberId())) {
                    members.get(assignment.memberId()).assignment = assignment.assignment();
                }
            }
        }
    }

    /** Removes members, and lets the others rebalance. Returns whether it has removed any. */
    boolean removeIf(final Predicate<Member> isGone, final long nowNs) {
        final boolean hasRemoved = members.values().removeIf(isGone);
        if (hasRemoved) {
            rebalance(nowNs);
            completeJoin(nowNs);
        }
        return hasRemoved;
    }

    /** Removes the members that are silent, or that hold up a rebalance for too long. */
    boolean expire(final long nowNs) {
        final boolean isLate = state != State.STABLE && nowNs - deadlineNs >= 0;
        final Member leader = members.isEmpty() ? null : leader();
        return removeIf(
                member -> nowNs - member.heardNs >= TimeUnit.MILLISECONDS.toNanos(member.request.sessionTimeoutMs())
                        || (isLate && (state == State.JOINING ? !member.hasJoined : member.equals(leader))),
                nowNs);
    }
}
