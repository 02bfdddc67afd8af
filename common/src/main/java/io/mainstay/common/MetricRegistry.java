package io.mainstay.common;

import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.DoubleSupplier;

/// Registers metrics for `/metrics`. Their owners keep the values, and a scrape reads them.
///
/// Names that clients choose may be labels only in a [Family], whose number of series is limited.
public interface MetricRegistry {

    /// The label of a namespace. On Kubernetes, Prometheus uses `namespace` for that of the pod.
    /// A scrape has only the series of the namespaces that its user may access.
    String NAMESPACE_LABEL = "mainstay_namespace";

    /// Registers a gauge, whose value can rise and fall.
    ///
    /// @param value read at each scrape, on any thread; must not block
    void gauge(Metric metric, DoubleSupplier value);

    /// Registers a counter, which only grows while the process runs. See [#gauge].
    void counter(Metric metric, DoubleSupplier value);

    /// Registers gauges whose label values change while the node runs.
    void gauges(Metric metric, Family<Number> family);

    /// Registers counters whose label values change while the node runs.
    void counters(Metric metric, Family<Number> family);

    /// Registers histograms, in seconds.
    void histograms(Metric metric, Family<LatencyHistogram> family);

    /// All current series of one metric. It replaces an earlier family of the same name.
    @FunctionalInterface
    interface Family<T> {

        /// Passes the labels and the value of each series, in a stable order. Series beyond
        /// `metrics.max-series` are dropped and counted. Called on any thread; must not block.
        void collect(BiConsumer<Map<String, String>, T> series);
    }

    /// @param name dot-separated words, starting with `mainstay.` unless it is another server's name
    /// @param unit `bytes`, `seconds`, or empty for a plain number
    /// @param description the help text, a noun phrase; `ReferencePagesTest` fails for an empty one
    /// @param labels distinguish metrics with the same name
    record Metric(String name, String unit, String description, Map<String, String> labels) {

        public static Metric of(String name, String description) {
            return new Metric(name, "", description, Map.of());
        }

        public Metric withUnit(String newUnit) {
            return new Metric(name, newUnit, description, labels);
        }

        public Metric withLabel(String label, String value) {
            Map<String, String> all = new HashMap<>(labels);
            all.put(label, value);
            return new Metric(name, unit, description, Map.copyOf(all));
        }
    }
}
