package io.venation.metrics;

import io.prometheus.metrics.model.snapshots.ClassicHistogramBucket;
import io.prometheus.metrics.model.snapshots.ClassicHistogramBuckets;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.DataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Exemplars;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot.HistogramDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.math.BigDecimal;
import java.util.Collection;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.Map;

/** Contains the values of metrics at one moment, as data points of Prometheus. One thread. */
public final class Samples {
    /** Label: name of another site, or address of another node. */
    public static final String PEER = "peer";

    /** Label: the check that a frame has failed. */
    public static final String REASON = "reason";

    /** Label of a histogram's bucket, which counts all values up to this limit. The last one is {@code +Inf}. */
    public static final String LIMIT = "le";

    private final Map<Metric, Map<Labels, DataPointSnapshot>> points = new EnumMap<>(Metric.class);

    /** Creates an object without values. */
    public Samples() {}

    Samples(final MetricSnapshots snapshots) {
        for (final MetricSnapshot snapshot : snapshots) {
            final Metric metric = Metric.ofFamily(snapshot.getMetadata().getName());
            snapshot.getDataPoints().forEach(point -> add(metric, point.getLabels(), point));
        }
    }

    /**
     * Adds a value without labels.
     *
     * @param metric a counter or a gauge.
     * @param value  in the unit of the metric.
     */
    public void add(final Metric metric, final double value) {
        add(metric, Labels.EMPTY, value);
    }

    /**
     * Adds a value. If the metric has one with the same labels, the result is their sum.
     *
     * @param metric a counter or a gauge.
     * @param labels tell the values of the metric apart.
     * @param value  in the unit of the metric.
     */
    public void add(final Metric metric, final Map<String, String> labels, final double value) {
        final Labels.Builder builder = Labels.builder();
        labels.forEach(builder::label);
        add(metric, builder.build(), value);
    }

    private void add(final Metric metric, final Labels labels, final double value) {
        pointsOf(metric).compute(labels, (_, old) -> {
            final double sum = old == null ? value : valueOf(old) + value;
            return metric.isCounter() // Prometheus refuses a negative count, which a damaged file can contain
                    ? new CounterDataPointSnapshot(Math.max(0, sum), labels, null, 0)
                    : new GaugeDataPointSnapshot(sum, labels, null);
        });
    }

    private void add(final Metric metric, final Labels labels, final DataPointSnapshot point) {
        if (point instanceof final HistogramDataPointSnapshot histogram) {
            setHistogram(metric, labels, histogram.getClassicBuckets(), histogram.getSum());
        } else {
            add(metric, labels, valueOf(point));
        }
    }

    /**
     * Sets the values of a histogram.
     *
     * @param metric  a histogram.
     * @param labels  tell the histograms of the metric apart.
     * @param buckets with limits in the unit of the metric.
     * @param sum     of all values in the buckets.
     */
    public void setHistogram(
            final Metric metric, final Labels labels, final ClassicHistogramBuckets buckets, final double sum) {
        pointsOf(metric).put(labels, new HistogramDataPointSnapshot(buckets, sum, labels, Exemplars.EMPTY, 0));
    }

    /**
     * Adds all values of another object.
     *
     * @param other  stays unchanged.
     * @param labels that each value gets in addition: a name, its value, and so on.
     */
    public void addAll(final Samples other, final String... labels) {
        final Labels more = Labels.of(labels);
        other.points.forEach((metric, all) -> all.forEach((own, point) -> add(metric, own.merge(more), point)));
    }

    private Map<Labels, DataPointSnapshot> pointsOf(final Metric metric) {
        return points.computeIfAbsent(metric, _ -> new LinkedHashMap<>());
    }

    private static double valueOf(final DataPointSnapshot point) {
        return switch (point) {
            case CounterDataPointSnapshot counter -> counter.getValue();
            case HistogramDataPointSnapshot histogram -> histogram.getSum();
            default -> ((GaugeDataPointSnapshot) point).getValue();
        };
    }

    MetricSnapshots snapshots() {
        final MetricSnapshots.Builder snapshots = MetricSnapshots.builder();
        points.forEach((metric, all) -> snapshots.metricSnapshot(builder(metric, all.values())
                .name(metric.family())
                .help(metric.help())
                .build()));
        return snapshots.build();
    }

    private static MetricSnapshot.Builder<?> builder(final Metric metric, final Collection<DataPointSnapshot> all) {
        if (metric.isCounter()) {
            final CounterSnapshot.Builder counter = CounterSnapshot.builder();
            all.forEach(point -> counter.dataPoint((CounterDataPointSnapshot) point));
            return counter;
        }
        if (metric.isHistogram()) {
            final HistogramSnapshot.Builder histogram = HistogramSnapshot.builder();
            all.forEach(point -> histogram.dataPoint((HistogramDataPointSnapshot) point));
            return histogram;
        }
        final GaugeSnapshot.Builder gauge = GaugeSnapshot.builder();
        all.forEach(point -> gauge.dataPoint((GaugeDataPointSnapshot) point));
        return gauge;
    }

    /**
     * Returns all values as plain numbers, for JSON and the flight recorder. A histogram has a count for each bucket, with
     * the label {@link #LIMIT}, and its sum, without that label.
     *
     * @return by metric and labels. A metric that no source has reported is missing.
     */
    public Map<Metric, Map<Map<String, String>, Double>> values() {
        final Map<Metric, Map<Map<String, String>, Double>> values = new EnumMap<>(Metric.class);
        points.forEach((metric, all) -> all.forEach((labels, point) -> {
            final Map<Map<String, String>, Double> own = values.computeIfAbsent(metric, _ -> new LinkedHashMap<>());
            if (point instanceof final HistogramDataPointSnapshot histogram) {
                long count = 0;
                for (final ClassicHistogramBucket bucket : histogram.getClassicBuckets()) {
                    count += bucket.getCount();
                    own.put(mapOf(labels.add(LIMIT, limitOf(bucket))), (double) count);
                }
            }
            own.put(mapOf(labels), valueOf(point));
        }));
        return values;
    }

    private static String limitOf(final ClassicHistogramBucket bucket) {
        final double limit = bucket.getUpperBound();
        return Double.isInfinite(limit)
                ? "+Inf"
                : BigDecimal.valueOf(limit).stripTrailingZeros().toPlainString();
    }

    private static Map<String, String> mapOf(final Labels labels) {
        final Map<String, String> map = new LinkedHashMap<>();
        labels.forEach(label -> map.put(label.getName(), label.getValue()));
        return map;
    }
}
