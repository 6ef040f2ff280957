package io.venation.kafka.internal;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.apache.kafka.clients.consumer.internals.ConsumerProtocol;
import org.apache.kafka.common.message.DescribeGroupsResponseData;
import org.apache.kafka.common.message.DescribeGroupsResponseData.DescribedGroup;
import org.apache.kafka.common.message.JoinGroupRequestData;
import org.apache.kafka.common.message.JoinGroupResponseData;
import org.apache.kafka.common.message.SyncGroupRequestData;
import org.apache.kafka.common.protocol.Errors;

/** Takes the steps of Kafka's classic protocol for one group. It never waits. The caller has the lock of {@link Groups}. */
final class Group {
    /** From this version on, a leader can be told that the assignments stay. */
    private static final short FIRST_SKIPPING_VERSION = 9;

    private static final int ID_PREFIX_LIMIT = 255;

    enum State {
        /** The members must join again. */
        JOINING("PreparingRebalance"),
        /** The leader computes the assignments. */
        SYNCING("CompletingRebalance"),
        STABLE("Stable");

        /** Its name in Kafka. */
        private final String label;

        State(final String label) {
            this.label = label;
        }
    }

    static final class Member {
        final String id;
        JoinGroupRequestData request;
        Client client;
        long heardNs;
        boolean hasJoined;
        byte[] assignment = {};

        /** The answer to its last join, or null until then. A rebalance leaves it, because its thread may not have woken. */
        JoinGroupResponseData joined;

        Member(final String id) {
            this.id = id;
        }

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

    /** A new group waits so long after each new member, because more can follow. */
    private final long delayNs;

    /** The end of that wait. */
    private long gatheredNs;

    Group(final String owner, final long delayNs) {
        this.owner = owner;
        this.delayNs = delayNs;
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

    /** As at Kafka, an id begins with a name that the client has chosen, because assignors sort by it. */
    static String newId(final JoinGroupRequestData request, final Client client) {
        final String name = request.groupInstanceId() == null ? String.valueOf(client.id) : request.groupInstanceId();
        return name.substring(0, Math.min(name.length(), ID_PREFIX_LIMIT)) + "-" + UUID.randomUUID();
    }

    /** Adds a member or takes its new request. Its answer is ready when all have joined. */
    Member join(
            final JoinGroupRequestData request,
            final boolean isNew,
            final short version,
            final Client client,
            final long nowNs) {
        final Member former = isNew
                ? withInstance(request.groupInstanceId())
                : require(request.memberId(), request.groupInstanceId());
        if (request.protocolType().isEmpty()
                || commonProtocols(request, former).findAny().isEmpty()) {
            throw Errors.INCONSISTENT_GROUP_PROTOCOL.exception();
        }
        final Member member =
                isNew ? new Member(request.memberId().isEmpty() ? newId(request, client) : request.memberId()) : former;
        final boolean isRepeated = !isNew
                && state != State.JOINING
                && member.request.protocols().equals(request.protocols())
                && (state == State.SYNCING || !member.equals(leader()));
        member.request = request;
        member.client = client;
        member.heardNs = nowNs;
        if (isNew && former != null && state == State.STABLE && keepsProtocol(request, former)) {
            replace(former, member, version);
        } else if (!isRepeated) {
            if (isNew && former != null) {
                members.remove(former.id);
            }
            gatheredNs = isNew && generation == 0 ? nowNs + delayNs : gatheredNs;
            members.put(member.id, member);
            rebalance(nowNs);
            member.hasJoined = true;
            member.joined = null;
            completeJoin(nowNs);
        }
        return member;
    }

    /** The assignment of a consumer is still valid if it reads the same topics. Its other metadata changes with each start. */
    private static boolean keepsProtocol(final JoinGroupRequestData request, final Member former) {
        final String protocol = former.joined.protocolName();
        if (request.protocols().find(protocol) == null) {
            return false;
        }
        try {
            return !request.protocolType().equals(ConsumerProtocol.PROTOCOL_TYPE)
                    || topics(request, protocol).equals(topics(former.request, protocol));
        } catch (final RuntimeException _) { // the leader reports malformed metadata
            return false;
        }
    }

    private static Set<String> topics(final JoinGroupRequestData request, final String protocol) {
        final ByteBuffer metadata =
                ByteBuffer.wrap(request.protocols().find(protocol).metadata());
        metadata.getShort(); // each version begins with the topics
        final Set<String> topics = new HashSet<>();
        for (int count = metadata.getInt(); count > 0; count--) {
            final byte[] name = new byte[metadata.getShort()];
            metadata.get(name);
            topics.add(new String(name, StandardCharsets.UTF_8));
        }
        return topics;
    }

    /** Returns the topics that the members read. Throws the error for the client unless they are consumers. */
    Set<String> subscribedTopics() {
        final Set<String> topics = new HashSet<>();
        for (final Member member : members.values()) {
            if (!member.request.protocolType().equals(ConsumerProtocol.PROTOCOL_TYPE)) {
                throw Errors.NON_EMPTY_GROUP.exception();
            }
            try {
                member.protocols().forEach(protocol -> topics.addAll(topics(member.request, protocol)));
            } catch (final RuntimeException _) { // malformed metadata can mean any topic
                throw Errors.NON_EMPTY_GROUP.exception();
            }
        }
        return topics;
    }

    /** Gives a static member that has restarted its former place. A leader must not assign again. */
    private void replace(final Member former, final Member member, final short version) {
        final List<Member> all = List.copyOf(members.values());
        members.clear();
        all.stream().map(each -> each.equals(former) ? member : each).forEach(each -> members.put(each.id, each));
        member.assignment = former.assignment;
        member.joined = former.joined.duplicate().setMemberId(member.id).setMembers(List.of());
        if (member.equals(leader()) && version >= FIRST_SKIPPING_VERSION) {
            member.joined
                    .setLeader(member.id)
                    .setSkipAssignment(true)
                    .setMembers(subscriptions(member.joined.protocolName()));
        } else {
            member.joined
                    .setLeader(member.equals(leader()) ? former.id : leader().id)
                    .setSkipAssignment(false);
        }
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

    void rebalance(final long nowNs) {
        if (state != State.JOINING) {
            state = State.JOINING;
            deadlineNs = nowNs + rebalanceNs();
            for (final Member member : members.values()) {
                member.hasJoined = false;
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
                || (generation == 0 && nowNs - gatheredNs < 0 && nowNs - deadlineNs < 0)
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
        leader.joined.setMembers(subscriptions(protocol));
    }

    private List<JoinGroupResponseData.JoinGroupResponseMember> subscriptions(final String protocol) {
        return members.values().stream()
                .map(member -> new JoinGroupResponseData.JoinGroupResponseMember()
                        .setMemberId(member.id)
                        .setGroupInstanceId(member.request.groupInstanceId())
                        .setMetadata(member.request.protocols().find(protocol).metadata()))
                .toList();
    }

    DescribedGroup describe(final String name) {
        final String protocol = state == State.STABLE ? leader().joined.protocolName() : "";
        return new DescribedGroup()
                .setGroupId(name)
                .setGroupState(state.label)
                .setProtocolType(leader().request.protocolType())
                .setProtocolData(protocol)
                .setMembers(members.values().stream()
                        .map(member -> new DescribeGroupsResponseData.DescribedGroupMember()
                                .setMemberId(member.id)
                                .setGroupInstanceId(member.request.groupInstanceId())
                                .setClientId(member.client.id)
                                .setClientHost(member.client.host)
                                .setMemberMetadata(
                                        state == State.STABLE
                                                ? member.request
                                                        .protocols()
                                                        .find(protocol)
                                                        .metadata()
                                                : new byte[0])
                                .setMemberAssignment(state == State.STABLE ? member.assignment : new byte[0]))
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
        completeJoin(nowNs);
        final boolean isLate = state != State.STABLE && nowNs - deadlineNs >= 0;
        final Member leader = members.isEmpty() ? null : leader();
        return removeIf(
                member -> nowNs - member.heardNs >= TimeUnit.MILLISECONDS.toNanos(member.request.sessionTimeoutMs())
                        || (isLate && (state == State.JOINING ? !member.hasJoined : member.equals(leader))),
                nowNs);
    }
}
