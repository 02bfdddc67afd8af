package io.mainstay.common;

import java.util.Map;
import java.util.function.DoubleSupplier;

/// Registers metrics for `/metrics`. Metrics never contain client-chosen names, so their
/// cardinality does not grow with the number of clients.
public interface MetricRegistry {

    /// Registers a gauge, whose value can rise and fall.
    ///
    /// @param value read at each scrape, on any thread; must not block
    void gauge(Metric metric, DoubleSupplier value);

    /// Registers a counter, which only grows while the process runs. See [#gauge].
    void counter(Metric metric, DoubleSupplier value);

    /// @param name dot-separated words, starting with `mainstay.`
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
            return new Metric(name, unit, description, Map.of(label, value));
        }
    }
}
