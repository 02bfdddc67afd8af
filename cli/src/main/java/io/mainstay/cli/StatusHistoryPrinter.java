package io.mainstay.cli;

import org.jspecify.annotations.Nullable;

import java.io.PrintWriter;
import java.time.Instant;
import java.time.ZoneId;
import java.time.format.DateTimeFormatter;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Prints the history for `mainstay status --since`: a row of metrics per time interval, then the
/// events.
final class StatusHistoryPrinter {

    private static final long DAY_MS = 86_400_000;
    private static final int MAX_ROWS = 12;
    private static final int MAX_EVENTS = 100;
    private static final Pattern DURATION = Pattern.compile("(\\d{1,5})\\s*(s|min|m|h|d)");

    private StatusHistoryPrinter() {}

    /// Parses a duration such as `30min` into milliseconds.
    ///
    /// @throws CliException if it is invalid, or longer than the history that a node retains
    static long parseDurationMs(String text) {
        Matcher matcher = DURATION.matcher(text.strip().toLowerCase(Locale.ROOT));
        long ms = 0;
        if (matcher.matches()) {
            long unit =
                    switch (matcher.group(2)) {
                        case "s" -> 1_000;
                        case "h" -> 3_600_000;
                        case "d" -> DAY_MS;
                        default -> 60_000;
                    };
            ms = Long.parseLong(matcher.group(1)) * unit;
        }
        if (ms < 1 || ms > DAY_MS) {
            throw new CliException(
                    ExitCode.USAGE,
                    "--since is '%s'; allowed: 1s to 1d, such as 90s, 30min or 3h".formatted(text));
        }
        return ms;
    }

    static void print(@Nullable Object history, long durationMs, PrintWriter out) {
        DateTimeFormatter timeFormat =
                DateTimeFormatter.ofPattern(
                                durationMs > DAY_MS / 2 ? "MM-dd HH:mm:ss" : "HH:mm:ss",
                                Locale.ROOT)
                        .withZone(ZoneId.systemDefault());
        metricsTable(history, timeFormat).print(out);
        out.println();
        List<?> events = CliJson.list(history, "events");
        if (events.size() > MAX_EVENTS) {
            out.println(
                    "%s omitted; -o json shows all"
                            .formatted(
                                    QuantityFormatter.plural(
                                            events.size() - MAX_EVENTS, "earlier event")));
        }
        if (events.isEmpty()) {
            out.println("No events.");
        } else {
            for (Object event :
                    events.subList(Math.max(0, events.size() - MAX_EVENTS), events.size())) {
                out.println(
                        timeFormat.format(
                                        Instant.ofEpochMilli(number(CliJson.member(event, "atMs"))))
                                + "  "
                                + TextTable.printableMessage(CliJson.member(event, "text")));
            }
        }
        out.flush();
    }

    private static TextTable metricsTable(@Nullable Object history, DateTimeFormatter timeFormat) {
        TextTable table =
                new TextTable(
                        "from",
                        "published/s",
                        "delivered/s",
                        "ready",
                        "instances UP",
                        "memory",
                        "free disk",
                        "cpu cores");
        List<?> times = CliJson.list(history, "atMs");
        int samplesPerRow = Math.max(1, (times.size() + MAX_ROWS - 1) / MAX_ROWS);
        for (int from = 0; from < times.size(); from += samplesPerRow) {
            int to = Math.min(times.size(), from + samplesPerRow);
            table.row(
                    timeFormat.format(Instant.ofEpochMilli(number(times.get(from)))),
                    QuantityFormatter.count(
                            Math.round(mean(history, "publishedPerSecond", from, to))),
                    QuantityFormatter.count(
                            Math.round(mean(history, "deliveredPerSecond", from, to))),
                    QuantityFormatter.count((long) max(history, "ready", from, to)),
                    QuantityFormatter.count((long) -max(history, "instancesUp", from, to, -1)),
                    QuantityFormatter.bytes((long) max(history, "memoryUsedBytes", from, to)),
                    QuantityFormatter.bytes((long) -max(history, "diskFreeBytes", from, to, -1)),
                    "%.2f".formatted(mean(history, "cpuCores", from, to)));
        }
        return table;
    }

    private static long number(@Nullable Object value) {
        return value instanceof Number number ? number.longValue() : 0;
    }

    private static List<?> column(@Nullable Object history, String name, int from, int to) {
        List<?> column = CliJson.list(CliJson.at(history, "series." + name), "");
        return column.subList(Math.min(from, column.size()), Math.min(to, column.size()));
    }

    private static double mean(@Nullable Object history, String name, int from, int to) {
        return column(history, name, from, to).stream()
                .filter(Number.class::isInstance)
                .mapToDouble(value -> ((Number) value).doubleValue())
                .average()
                .orElse(0);
    }

    private static double max(@Nullable Object history, String name, int from, int to) {
        return max(history, name, from, to, 1);
    }

    /// @param sign -1 returns the negated minimum
    private static double max(@Nullable Object history, String name, int from, int to, int sign) {
        return column(history, name, from, to).stream()
                .filter(Number.class::isInstance)
                .mapToDouble(value -> sign * ((Number) value).doubleValue())
                .max()
                .orElse(0);
    }
}
