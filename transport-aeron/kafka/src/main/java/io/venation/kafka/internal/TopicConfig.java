package io.venation.kafka.internal;

import io.venation.journal.internal.StreamSettings;
import io.venation.link.internal.batch.BatchWriter;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.Errors;

/** Checks the settings of a topic. It refuses those that a link cannot honour, and only stores those that tune a broker. */
final class TopicConfig {
    /** Is stored with the settings, but no client sees or changes it. */
    private static final String PARTITIONS = "partitions";

    private static final String BATCH_LIMIT = "max.message.bytes";
    private static final String MIN_IN_SYNC = "min.insync.replicas";
    private static final String NUMBER = "-1|\\d{1,18}|" + Long.MAX_VALUE;
    private static final String NO_LIMIT = String.valueOf(Long.MAX_VALUE);

    /** The value that holds without a setting, and the pattern of the accepted ones. */
    private record Rule(String standard, String pattern) {}

    private static final Map<String, Rule> RULES = Map.ofEntries(
            Map.entry(StreamSettings.POLICY, new Rule("delete", "((compact|delete)(,(compact|delete))?)?")),
            Map.entry(StreamSettings.AGE, new Rule("-1", NUMBER)),
            Map.entry(StreamSettings.BYTES, new Rule("-1", NUMBER)),
            Map.entry(BATCH_LIMIT, new Rule(String.valueOf(BatchWriter.LENGTH_LIMIT), "\\d{1,10}")),
            Map.entry(MIN_IN_SYNC, new Rule("1", "[1-9]\\d?")),
            Map.entry("max.compaction.lag.ms", new Rule(NO_LIMIT, NO_LIMIT)),
            Map.entry("message.timestamp.type", new Rule("CreateTime", "CreateTime")),
            Map.entry("message.timestamp.before.max.ms", new Rule(NO_LIMIT, NO_LIMIT)),
            Map.entry("message.timestamp.after.max.ms", new Rule("3600000", "3600000")),
            Map.entry("unclean.leader.election.enable", new Rule("false", "false")),
            Map.entry("remote.storage.enable", new Rule("false", "false")));

    /** Settings for the files and the compaction of a broker. */
    private static final Pattern TUNING = Pattern.compile("segment\\.(bytes|ms|jitter\\.ms|index\\.bytes)"
            + "|index\\.interval\\.bytes|flush\\.(messages|ms)|file\\.delete\\.delay\\.ms|preallocate"
            + "|compression\\.(type|(gzip|lz4|zstd)\\.level)|delete\\.retention\\.ms|min\\.cleanable\\.dirty\\.ratio"
            + "|min\\.compaction\\.lag\\.ms|(leader|follower)\\.replication\\.throttled\\.replicas"
            + "|message\\.(downconversion\\.enable|format\\.version)");

    private static final String TUNING_VALUE = "[-\\w.,:*]{0,100}";

    private final KafkaOptions.Layout layout;

    TopicConfig(final KafkaOptions.Layout layout) {
        this.layout = layout;
    }

    /** Returns the value to store, or throws the error for the client. */
    String check(final String name, final String offered) {
        final Rule rule = RULES.get(name);
        if (rule == null && !TUNING.matcher(name).matches()) {
            throw refusal(name, "is no setting of a topic that a link knows");
        }
        final String value = offered == null ? null : offered.replace(" ", "");
        if (value == null || !value.matches(rule == null ? TUNING_VALUE : rule.pattern)) {
            throw refusal(
                    name,
                    rule != null && rule.pattern.equals(rule.standard)
                            ? "a link can only honour the value " + rule.standard
                            : "has an invalid value");
        }
        if (name.equals(BATCH_LIMIT) && Long.parseLong(value) > BatchWriter.LENGTH_LIMIT) {
            throw refusal(name, "a batch can have " + BatchWriter.LENGTH_LIMIT + " bytes");
        }
        if (name.equals(MIN_IN_SYNC) && Integer.parseInt(value) > layout.safeCount()) {
            throw refusal(name, tooFewSites(layout.safeCount()));
        }
        return value;
    }

    static String tooFewSites(final int safeCount) {
        return "acks=all needs only " + safeCount
                + " of the sites. Start them with a higher --min-in-sync or --acknowledge";
    }

    private static ApiException refusal(final String name, final String problem) {
        return Errors.INVALID_CONFIG.exception(name.substring(0, Math.min(name.length(), 100)) + ": " + problem);
    }

    /** Returns all values of a topic. A limit of the retention that it lacks is that of each site. */
    SortedMap<String, String> effective(final Map<String, String> own) {
        final SortedMap<String, String> values = new TreeMap<>();
        RULES.forEach((name, rule) -> values.put(name, rule.standard));
        values.put(MIN_IN_SYNC, String.valueOf(layout.safeCount()));
        values.put(StreamSettings.AGE, text(layout.retention().ageMs()));
        values.put(StreamSettings.BYTES, text(layout.retention().bytes()));
        values.putAll(own);
        values.remove(PARTITIONS);
        return values;
    }

    private static String text(final long limit) {
        return String.valueOf(limit == Long.MAX_VALUE ? -1 : limit);
    }

    /** A topic that no client has created or changed has no such value. */
    static int partitionCount(final Map<String, String> values, final int otherwise) {
        try {
            return values.containsKey(PARTITIONS)
                    ? Math.clamp(Integer.parseInt(values.get(PARTITIONS)), 1, Topics.PARTITION_LIMIT)
                    : otherwise;
        } catch (final NumberFormatException _) {
            return otherwise;
        }
    }

    static Map<String, String> withPartitionCount(final Map<String, String> values, final int count) {
        final Map<String, String> all = new TreeMap<>(values);
        all.put(PARTITIONS, Integer.toString(count));
        return all;
    }

    static int minInSync(final StreamSettings settings) {
        return Integer.parseInt(settings.values().getOrDefault(MIN_IN_SYNC, "1"));
    }

    static long batchLimit(final StreamSettings settings) {
        final String value = settings.values().get(BATCH_LIMIT);
        return value == null ? Long.MAX_VALUE : Long.parseLong(value);
    }
}
