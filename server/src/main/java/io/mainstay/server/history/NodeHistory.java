package io.mainstay.server.history;

import io.mainstay.head.base.status.HistoryEventJson;
import io.mainstay.head.base.status.HistoryJson;
import io.mainstay.platform.Clock;
import io.mainstay.platform.Disk;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Stores the node's last day: each [HistorySeries] every five seconds for the last hour and every
/// minute for the last day, plus events. Uses about 2 MB of memory and as much disk, regardless of
/// the node's data. Every update is in the files on return, so a killed process loses only the
/// current step. Thread-safe.
///
/// A minute's sample holds the mean of a rate and the worst value of a gauge.
public final class NodeHistory implements AutoCloseable {

    public static final long STEP_MS = 5_000;
    public static final long LONG_STEP_MS = 60_000;
    static final long HOUR_MS = 3_600_000;

    /// The retention time.
    public static final long DAY_MS = 24 * HOUR_MS;

    private static final String CLEAN_SHUTDOWN_TEXT = "The node ended in order";
    private static final int MAX_EVENTS = 2_000;
    private static final HistorySeries[] ALL = HistorySeries.values();
    private static final Logger LOG = LoggerFactory.getLogger(NodeHistory.class);

    private final Clock clock;
    private final SampleRing hour;
    private final SampleRing day;
    private final EventRing events;

    /// The running aggregates of the current minute.
    private final double[] sums = new double[ALL.length];

    private final int[] counts = new int[ALL.length];
    private long minuteMs;

    private NodeHistory(Disk disk, Clock clock) {
        this.clock = clock;
        this.hour =
                new SampleRing(
                        disk,
                        "history/5s",
                        STEP_MS,
                        (int) (HOUR_MS / STEP_MS),
                        NodeHistory::onFileFailure);
        this.day =
                new SampleRing(
                        disk,
                        "history/1min",
                        LONG_STEP_MS,
                        (int) (DAY_MS / LONG_STEP_MS),
                        NodeHistory::onFileFailure);
        this.events = new EventRing(disk, "history/events", MAX_EVENTS, NodeHistory::onFileFailure);
    }

    /// Opens the stored history. A disk failure loses stored history but never fails the node:
    /// recording continues in memory.
    public static NodeHistory open(Disk disk, Clock clock) {
        return new NodeHistory(disk, clock);
    }

    private static void onFileFailure(IOException reason) {
        LOG.warn("The history file failed; the node's history is now kept in memory only", reason);
    }

    /// Records the metrics of the step that has just ended.
    ///
    /// @param sample the values in the order of [HistorySeries]; NaN if unknown
    public synchronized void add(double[] sample) {
        long stepStartMs = clock.wallMs() - STEP_MS;
        hour.put(stepStartMs, sample);
        if (day.stepStart(stepStartMs) != minuteMs) {
            minuteMs = day.stepStart(stepStartMs);
            Arrays.fill(sums, 0);
            Arrays.fill(counts, 0);
        }
        double[] aggregated = new double[ALL.length];
        for (HistorySeries series : ALL) {
            aggregated[series.ordinal()] = aggregate(series, sample[series.ordinal()]);
        }
        day.put(stepStartMs, aggregated);
    }

    private double aggregate(HistorySeries series, double value) {
        int index = series.ordinal();
        if (!Double.isNaN(value)) {
            sums[index] =
                    switch (series.aggregation()) {
                        case MEAN -> sums[index] + value;
                        case MAX -> counts[index] == 0 ? value : Math.max(sums[index], value);
                        case MIN -> counts[index] == 0 ? value : Math.min(sums[index], value);
                    };
            counts[index]++;
        }
        if (counts[index] == 0) {
            return Double.NaN;
        }
        return series.aggregation() == HistorySeries.Aggregation.MEAN
                ? sums[index] / counts[index]
                : sums[index];
    }

    /// Records that the process has started. If the previous process did not shut down cleanly, the
    /// event says when it was last seen.
    public synchronized void recordStart(String version) {
        HistoryEvent previous = events.latest(HistoryEvent.Kind.NODE);
        long lastSeenMs = Math.max(hour.latestMs(), events.latestMs());
        recordEvent(
                HistoryEvent.Kind.NODE,
                "The node started, version "
                        + version
                        + (previous == null || previous.text().equals(CLEAN_SHUTDOWN_TEXT)
                                ? ""
                                : "; the previous process was killed or crashed, last seen at "
                                        + Instant.ofEpochMilli(lastSeenMs)));
    }

    /// Records a clean shutdown.
    public synchronized void recordStop() {
        recordEvent(HistoryEvent.Kind.NODE, CLEAN_SHUTDOWN_TEXT);
    }

    public synchronized void recordEvent(HistoryEvent.Kind kind, String text) {
        events.add(new HistoryEvent(clock.wallMs(), kind, text));
    }

    /// Returns the recent history in the format of the admin API.
    ///
    /// @param lastMs the length of the time range, up to [#DAY_MS]
    /// @param stepMs [#STEP_MS], which is retained for an hour, or [#LONG_STEP_MS]
    public synchronized HistoryJson query(long lastMs, long stepMs) {
        long now = clock.wallMs();
        SampleRing ring = stepMs == STEP_MS ? hour : day;
        List<SampleRing.Sample> samples = ring.between(now - lastMs, now);
        Map<String, List<@Nullable Number>> columns = new LinkedHashMap<>();
        for (HistorySeries series : ALL) {
            List<@Nullable Number> column = new ArrayList<>();
            for (SampleRing.Sample sample : samples) {
                column.add(toJsonNumber(sample.values()[series.ordinal()]));
            }
            columns.put(series.externalName(), column);
        }
        List<HistoryEventJson> recent =
                events.since(now - lastMs).stream()
                        .map(
                                event ->
                                        new HistoryEventJson(
                                                event.atMs(), event.kind().name(), event.text()))
                        .toList();
        return new HistoryJson(
                now,
                stepMs,
                samples.stream().map(SampleRing.Sample::atMs).toList(),
                columns,
                recent);
    }

    /// Returns whole numbers as integers and rounds others to three decimals; `null` if unknown.
    private static @Nullable Number toJsonNumber(double value) {
        if (!Double.isFinite(value)) {
            return null;
        }
        return value == Math.rint(value) ? (Number) (long) value : Math.round(value * 1e3) / 1e3;
    }

    @Override
    public synchronized void close() {
        hour.close();
        day.close();
        events.close();
    }
}
