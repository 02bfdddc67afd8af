package io.mainstay.server.history;

import io.mainstay.platform.Clock;
import io.mainstay.platform.Disk;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// The node's last day: each [HistorySeries] every five seconds of the last hour and every minute
/// of the last day, and events. Some 2 MB in memory and as much on disk, whatever the node has.
/// What is told to it is in its files on return, so a process that is killed loses nothing but the
/// step that it was in. Thread-safe.
///
/// Of a minute the mean is kept of what is a rate, and of a level the worst moment.
public final class NodeHistory implements AutoCloseable {

    public static final long STEP_MS = 5_000;
    public static final long LONG_STEP_MS = 60_000;
    static final long HOUR_MS = 3_600_000;

    /// How far back it goes.
    public static final long DAY_MS = 24 * HOUR_MS;

    private static final String CLEAN_SHUTDOWN_TEXT = "The node ended in order";
    private static final int MAX_EVENTS = 2_000;
    private static final HistorySeries[] ALL = HistorySeries.values();
    private static final Logger LOG = LoggerFactory.getLogger(NodeHistory.class);

    private final Clock clock;
    private final SampleRing hour;
    private final SampleRing day;
    private final EventRing events;

    /// The minute that is not over.
    private final double[] sums = new double[ALL.length];

    private final int[] counts = new int[ALL.length];
    private long minuteMs;

    private NodeHistory(Disk disk, Clock clock) {
        this.clock = clock;
        this.hour =
                new SampleRing(
                        disk, "history/5s", STEP_MS, (int) (HOUR_MS / STEP_MS), NodeHistory::onFileFailure);
        this.day =
                new SampleRing(
                        disk,
                        "history/1min",
                        LONG_STEP_MS,
                        (int) (DAY_MS / LONG_STEP_MS),
                        NodeHistory::onFileFailure);
        this.events = new EventRing(disk, "history/events", MAX_EVENTS, NodeHistory::onFileFailure);
    }

    /// Opens what there is. A disk that fails costs the history's past or future, never the node: it goes on in memory.
    public static NodeHistory open(Disk disk, Clock clock) {
        return new NodeHistory(disk, clock);
    }

    private static void onFileFailure(IOException reason) {
        LOG.warn("The history file failed; the node's history is now kept in memory only", reason);
    }

    /// Keeps the figures of the step that ended a moment ago.
    ///
    /// @param sample in the order of [HistorySeries]; NaN: not known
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
        return series.aggregation() == HistorySeries.Aggregation.MEAN ? sums[index] / counts[index] : sums[index];
    }

    /// The process serves. If the one before it did not end in order, the event says when it was seen last.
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

    /// The process ends in order.
    public synchronized void recordStop() {
        recordEvent(HistoryEvent.Kind.NODE, CLEAN_SHUTDOWN_TEXT);
    }

    public synchronized void recordEvent(HistoryEvent.Kind kind, String text) {
        events.add(new HistoryEvent(clock.wallMs(), kind, text));
    }

    /// What was, as the admin API tells it.
    ///
    /// @param lastMs how far back, up to [#DAY_MS]
    /// @param stepMs [#STEP_MS], of which there is an hour, or [#LONG_STEP_MS]
    public synchronized Map<String, Object> query(long lastMs, long stepMs) {
        long now = clock.wallMs();
        SampleRing ring = stepMs == STEP_MS ? hour : day;
        List<SampleRing.Sample> samples = ring.between(now - lastMs, now);
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("nowMs", now);
        fields.put("stepMs", stepMs);
        fields.put("atMs", samples.stream().map(SampleRing.Sample::atMs).toList());
        Map<String, Object> columns = new LinkedHashMap<>();
        for (HistorySeries series : ALL) {
            List<Object> column = new ArrayList<>();
            for (SampleRing.Sample sample : samples) {
                column.add(toJsonNumber(sample.values()[series.ordinal()]));
            }
            columns.put(series.externalName(), column);
        }
        fields.put("series", columns);
        fields.put("events", events.since(now - lastMs));
        return fields;
    }

    /// Whole numbers as such, others in thousandths; `null` if not known.
    @SuppressWarnings("NullAway") // a list in JSON may hold null
    private static Object toJsonNumber(double value) {
        if (!Double.isFinite(value)) {
            return null;
        }
        return value == Math.rint(value) ? (Object) (long) value : Math.round(value * 1e3) / 1e3;
    }

    @Override
    public synchronized void close() {
        hour.close();
        day.close();
        events.close();
    }
}
