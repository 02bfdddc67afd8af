package io.mainstay.common;

import java.util.Map;
import java.util.function.DoubleSupplier;

/// Where a part of the node registers its figures for `/metrics`. Names of clients are never a part of one: the number of figures does not grow with them.
public interface MetricRegistry {

    /// Registers a figure that goes up and down.
    ///
    /// @param value read at each scrape, on any thread; must not block
    void gauge(Metric metric, DoubleSupplier value);

    /// Registers one that only grows while the process runs. See [#gauge].
    void counter(Metric metric, DoubleSupplier value);

    /// @param name words joined by dots, beginning with `mainstay.`
    /// @param unit `bytes`, `seconds`, or empty for a plain number
    /// @param description what it is; empty if the name says it
    /// @param labels tell figures of one name apart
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
