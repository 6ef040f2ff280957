/**
 * Collects the metrics of a process under one set of names, and exports them.
 *
 * <pre>
 *  Aeron's counters ──┐                       ┌─► MetricEvents        flight recorder
 *  a link's journal ──┼─► PrometheusRegistry ─┼─► PrometheusMetrics   Prometheus and OpenMetrics text
 *  a node's status ───┘   in Metrics          └─► the status page     JSON, charts, venation top
 * </pre>
 *
 * <p>The sources are read only on request, and on the thread of the reader. Streams do nothing but count.
 */
package io.venation.metrics;
