package io.mainstay.head.rabbitmq;

/// Writes the Prometheus text format, version 0.0.4. Not thread-safe.
final class RabbitMetricsWriter {

    private final StringBuilder text = new StringBuilder();
    private String family = "";

    /// Formats alternating label names and values, without the enclosing braces.
    static String labels(String... namesAndValues) {
        StringBuilder labels = new StringBuilder();
        for (int i = 0; i < namesAndValues.length; i += 2) {
            labels.append(i == 0 ? "" : ",").append(namesAndValues[i]).append("=\"");
            escape(namesAndValues[i + 1], labels);
            labels.append('"');
        }
        return labels.toString();
    }

    private static void escape(String value, StringBuilder into) {
        for (int i = 0; i < value.length(); i++) {
            char c = value.charAt(i);
            switch (c) {
                case '\\' -> into.append("\\\\");
                case '"' -> into.append("\\\"");
                case '\n' -> into.append("\\n");
                default -> into.append(c);
            }
        }
    }

    /// Starts a metric family. Its samples follow.
    ///
    /// @param name the full name; a counter ends with `_total`
    /// @param help a single line
    /// @param type `counter`, `gauge`, `histogram` or `untyped`
    RabbitMetricsWriter family(String type, String name, String help) {
        family = name;
        text.append("# TYPE ").append(name).append(' ').append(type).append('\n');
        text.append("# HELP ").append(name).append(' ').append(help).append('\n');
        return this;
    }

    RabbitMetricsWriter value(double value) {
        return value("", "", value);
    }

    RabbitMetricsWriter value(String labels, double value) {
        return value("", labels, value);
    }

    /// @param suffix appended to the metric name: `_bucket`, `_count` or `_sum` for a histogram
    RabbitMetricsWriter value(String suffix, String labels, double value) {
        text.append(family).append(suffix);
        if (!labels.isEmpty()) {
            text.append('{').append(labels).append('}');
        }
        text.append(' ');
        if (value == Math.rint(value) && Math.abs(value) < 1e15) {
            text.append((long) value);
        } else {
            text.append(value);
        }
        text.append('\n');
        return this;
    }

    /// @param value negative if unknown, in which case the gauge is omitted
    void gauge(String name, String help, double value) {
        if (value >= 0) {
            family("gauge", name, help).value(value);
        }
    }

    void counter(String name, String help, double value) {
        family("counter", name, help).value(value);
    }

    @Override
    public String toString() {
        return text.toString();
    }
}
