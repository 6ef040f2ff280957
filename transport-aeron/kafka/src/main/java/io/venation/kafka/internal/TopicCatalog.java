package io.venation.kafka.internal;

import io.venation.internal.Loops;
import io.venation.journal.JournalControl;
import io.venation.journal.internal.StreamSettings;
import io.venation.link.internal.JournalSearch;
import io.venation.link.internal.read.MessageSearch;
import io.venation.link.internal.site.Deletion;
import io.venation.link.internal.wire.LinkProtocol;
import io.venation.message.internal.StreamEnd;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.errors.NotLeaderOrFollowerException;
import org.apache.kafka.common.protocol.Errors;

/**
 * Creates and deletes topics, and adds partitions. Partition 0 is created last and deleted first, so a kill leaves no topic with too few
 * partitions. Any thread.
 */
final class TopicCatalog implements AutoCloseable {
    /** A deletion adds nine characters to the name of a directory, and a partition four. */
    private static final Pattern NAME = Pattern.compile("[\\w-][\\w.-]{0,239}");

    /** Topics that are being created for requests of their metadata. */
    private static final int MISSING_LIMIT = 64;

    private final KafkaOptions options;
    private final Topics topics;
    private final StreamOrders orders;
    private final Commits commits;
    private final Events events;

    /** By each topic that is being changed: how many streams that can add. */
    private final Map<String, Integer> changing = new HashMap<>();

    private final Set<String> missing = ConcurrentHashMap.newKeySet();
    private final Thread creator = KafkaEndpoint.thread("create", Loops.lasting(this::createMissing));
    private volatile boolean isClosed;

    /** A topic to create, or to give further partitions. */
    record Plan(String name, int partitionCount, StreamSettings settings) {
        Plan {
            settings = new StreamSettings(0, TopicConfig.withPartitionCount(settings.values(), partitionCount));
        }
    }

    TopicCatalog(final KafkaOptions options, final Topics topics, final Commits commits, final Events events) {
        this.options = options;
        this.topics = topics;
        this.commits = commits;
        this.events = events;
        orders = new StreamOrders(topics, () -> isClosed);
    }

    void start() {
        if (options.layout().createsMissing()) {
            creator.start();
        }
    }

    /** Throws the error for the client, if a topic cannot get a number of partitions. */
    void check(final String name, final int partitionCount) {
        final KafkaOptions.Layout layout = options.layout();
        if (!NAME.matcher(name).matches()) {
            throw Errors.INVALID_TOPIC_EXCEPTION.exception(
                    "a name must have 1 to 240 of the characters A-Z a-z 0-9 . _ -, and must not begin with a dot");
        }
        if (layout.parent() == null) {
            throw Errors.POLICY_VIOLATION.exception("the site needs --all-in to add a stream");
        }
        if (partitionCount < 1 || partitionCount > Topics.PARTITION_LIMIT) {
            throw Errors.INVALID_PARTITIONS.exception(
                    "a topic can have 1 to " + Topics.PARTITION_LIMIT + " partitions");
        }
        if (partitionCount > 1 && !layout.hasOneLeader()) {
            throw Errors.INVALID_PARTITIONS.exception("several partitions need --together or --arbiter at all sites");
        }
    }

    /** Throws the error for the client if a new topic would replace partitions with records. Partition 0 can be missing by accident. */
    void requireNoRemains(final String name) {
        for (final Path directory : topics.furtherPartitions(name)) {
            if (hasRecords(directory)) {
                throw Errors.TOPIC_ALREADY_EXISTS.exception("partition 0 of " + name + " is missing, but "
                        + directory.getFileName() + " has records. Restore its directory, or delete the topic");
            }
        }
    }

    /** Damaged or missing frames can have had some. */
    private static boolean hasRecords(final Path directory) {
        try (JournalControl control = JournalControl.open(directory)) {
            final StreamEnd end = MessageSearch.endBefore(directory, control, control.written());
            return end.number() > 0 || end.sequence() < Math.max(control.written(), control.expectedEnd());
        } catch (final IOException _) {
            return JournalSearch.isJournal(directory);
        }
    }

    /** Reserves a topic until {@link #release}, or throws the error for the client. */
    synchronized void claim(final String name, final int streamCount) {
        if (changing.containsKey(name)) {
            throw (streamCount > 0 && topics.partitionCount(name) == 0
                            ? Errors.TOPIC_ALREADY_EXISTS
                            : Errors.REASSIGNMENT_IN_PROGRESS)
                    .exception("another request is changing the topic");
        }
        final int reserved = changing.values().stream().reduce(0, Integer::sum);
        // One stream can be the list of the others.
        if (streamCount > 0 && topics.streamCount() + reserved + streamCount >= LinkProtocol.STREAM_LIMIT) {
            throw Errors.POLICY_VIOLATION.exception(
                    "a site can have " + (LinkProtocol.STREAM_LIMIT - 1) + " partitions");
        }
        changing.put(name, streamCount);
    }

    synchronized void release(final String name) {
        changing.remove(name);
    }

    /** Throws at a copy, if one site leads all streams. */
    void requireLeader() {
        if (options.layout().hasOneLeader()
                && options.layout().siteCount() > 1
                && topics.all().values().stream()
                        .map(topic -> topic.control.state().role().leads())
                        .reduce(Boolean::logicalOr)
                        .equals(Optional.of(false))) {
            throw Errors.NOT_CONTROLLER.exception("this site is a copy");
        }
    }

    private Path directory(final String name, final int partition) {
        return options.layout().parent().resolve(Topics.streamName(name, partition));
    }

    private boolean exists(final String name, final int partition) {
        return JournalSearch.isJournal(directory(name, partition)) && StreamSettings.exist(directory(name, partition));
    }

    /** Returns how many of its first partitions a topic lacks. An interrupted request can have left some out. */
    int missingCount(final String name, final int partitionCount) {
        return (int) IntStream.range(1, partitionCount)
                .filter(partition -> !exists(name, partition))
                .count();
    }

    /** Creates the partitions that some claimed topics lack, or throws the error for the client. */
    void create(final List<Plan> plans, final Client client) {
        final List<Path> remains = new ArrayList<>();
        final Map<Path, StreamSettings> further = new LinkedHashMap<>();
        final Map<Path, StreamSettings> first = new LinkedHashMap<>();
        for (final Plan plan : plans) {
            final int count = topics.partitionCount(plan.name);
            if (count == 0) {
                // The link can list a partition that no site could create. Only its creation ends that.
                topics.furtherPartitions(plan.name).stream()
                        .filter(JournalSearch::isJournal)
                        .forEach(remains::add);
                first.put(directory(plan.name, 0), plan.settings);
            } else { // the new directories must not count yet
                store(
                        List.of(topics.open(plan.name, 0)),
                        TopicConfig.withPartitionCount(plan.settings.values(), count),
                        client);
            }
            for (int partition = 1; partition < plan.partitionCount; partition++) {
                if (count == 0 || !exists(plan.name, partition)) {
                    further.put(directory(plan.name, partition), plan.settings);
                }
            }
        }
        try {
            orders.delete(remains);
            orders.create(further);
            orders.create(first);
        } catch (final IOException e) {
            throw failure(e);
        }
        for (final Plan plan : plans) {
            // The site can have created a stream without reading its planned settings so far.
            store(
                    IntStream.range(1, plan.partitionCount)
                            .mapToObj(partition -> topics.open(plan.name, partition))
                            .toList(),
                    plan.settings.values(),
                    client);
            store(List.of(topics.open(plan.name, 0)), plan.settings.values(), client);
        }
    }

    private void store(final List<Topic> partitions, final Map<String, String> values, final Client client) {
        final UnaryOperator<StreamSettings> change = former -> new StreamSettings(former.start(), values);
        if (options.layout().hasOneLeader()) {
            try {
                commits.changeSettings(partitions, change, client);
            } catch (
                    final NotLeaderOrFollowerException e) { // an admin client repeats its request only after this error
                throw Errors.NOT_CONTROLLER.exception(e.getMessage());
            }
        } else { // the operator still has to add the stream at the other sites
            commits.storeSettings(
                    partitions.stream()
                            .filter(topic -> topic.control.invitesWriters())
                            .toList(),
                    change);
        }
    }

    /** Returns all partitions of a topic, or throws the error for the client. */
    List<Topic> partitions(final String name) {
        return IntStream.range(0, Math.max(1, topics.partitionCount(name)))
                .mapToObj(partition -> topics.find(name, partition, true))
                .toList();
    }

    /** Throws the error for the client, if a topic cannot be deleted. The partitions that an interrupted request has left count as one. */
    void checkDeletion(final String name) {
        final boolean exists = topics.partitionCount(name) > 0;
        if (!exists && topics.furtherPartitions(name).isEmpty()) {
            throw Errors.UNKNOWN_TOPIC_OR_PARTITION.exception();
        }
        if (!options.layout().hasOneLeader()
                || (exists && options.directories().isRequired(topics.find(name, 0, true).directory))) {
            throw Errors.POLICY_VIOLATION.exception(
                    "only a topic in the directory of --all-in can be deleted, and several sites need --together or --arbiter");
        }
    }

    /** Deletes some claimed topics, or throws the error for the client. */
    void delete(final List<String> names) {
        try {
            orders.delete(names.stream()
                    .map(name -> directory(name, 0))
                    .filter(first -> Files.exists(first) || Deletion.isUnfinished(first))
                    .toList());
            orders.delete(names.stream()
                    .flatMap(name -> topics.furtherPartitions(name).stream())
                    .toList());
        } catch (final IOException e) {
            throw failure(e);
        }
    }

    private ApiException failure(final IOException cause) {
        events.report(cause.getMessage());
        return Errors.REQUEST_TIMED_OUT.exception("the change has not finished. The log of the site has the cause");
    }

    /** Begins to create a topic that a client has asked for, if the site does that. Throws if the name is invalid. */
    void onMissing(final String name, final Client client) {
        if (options.layout().createsMissing() && client.mayManage(name) && missing.size() < MISSING_LIMIT) {
            check(name, 1);
            missing.add(name);
            LockSupport.unpark(creator);
        }
    }

    private void createMissing() {
        while (!isClosed) {
            final List<String> names = List.copyOf(missing);
            final List<Plan> plans = new ArrayList<>();
            try {
                for (final String name : names) {
                    if (topics.partitionCount(name) == 0 && tryClaim(name)) {
                        plans.add(new Plan(name, 1, StreamSettings.NONE));
                    }
                }
                create(plans, new Client(null));
            } catch (final ApiException e) {
                reportMissing(e);
            } finally {
                plans.forEach(plan -> release(plan.name));
                names.forEach(missing::remove);
            }
            if (missing.isEmpty() && !isClosed) {
                LockSupport.park();
            }
        }
    }

    /** A refusal must not stop the other missing topics. */
    private boolean tryClaim(final String name) {
        try {
            requireLeader();
            requireNoRemains(name);
            claim(name, 1);
            return true;
        } catch (final ApiException e) {
            reportMissing(e);
            return false;
        }
    }

    private void reportMissing(final ApiException cause) {
        events.report("a missing topic is not created: " + cause.getMessage());
    }

    @Override
    public void close() {
        isClosed = true;
        LockSupport.unpark(creator);
        KafkaEndpoint.join(creator);
    }
}
