package io.mainstay.cli.resource;

import io.mainstay.cli.TimestampFormatter;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;

/// Computes a table cell from the value of a field.
public enum CellFormat {
    /// Unix milliseconds, as [TimestampFormatter] prints them.
    TIME,
    /// Unix milliseconds, as an ISO 8601 instant in whole seconds.
    INSTANT,
    /// A number that is negative if the node does not know it.
    COUNT,
    /// Milliseconds that are negative if the node does not know them, in whole seconds.
    SECONDS,
    /// A list of restrictions.
    ALL_IF_EMPTY;

    @Nullable Object apply(@Nullable Object value) {
        return switch (this) {
            case TIME ->
                    value instanceof Number ms ? TimestampFormatter.format(ms.longValue()) : null;
            case INSTANT ->
                    value instanceof Number ms
                            ? Instant.ofEpochMilli(ms.longValue()).truncatedTo(ChronoUnit.SECONDS)
                            : null;
            case COUNT -> ifKnown(value, 1);
            case SECONDS -> ifKnown(value, 1_000);
            case ALL_IF_EMPTY -> value instanceof List<?> list && !list.isEmpty() ? list : "all";
        };
    }

    private static @Nullable Long ifKnown(@Nullable Object value, long unit) {
        return value instanceof Number number && number.longValue() >= 0
                ? number.longValue() / unit
                : null;
    }
}
