package io.mainstay.server.history;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.head.base.status.HistoryEventJson;
import io.mainstay.head.base.status.HistoryJson;
import io.mainstay.platform.sim.SimClock;
import io.mainstay.platform.sim.SimDisk;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/// Tests the retention, the resolution and the crash recovery of the node's history.
class NodeHistoryTest {

    private static final long NOON = 1_800_000_000_000L;
    private static final int HOUR = 3_600_000;

    private final SimDisk disk = new SimDisk(1L << 30);
    private final SimClock clock = new SimClock(NOON);

    private void advance(NodeHistory history, int steps, double ready) {
        for (int i = 0; i < steps; i++) {
            clock.advance(Duration.ofMillis(NodeHistory.STEP_MS));
            double[] sample = new double[HistorySeries.values().length];
            Arrays.fill(sample, Double.NaN);
            sample[HistorySeries.READY.ordinal()] = ready;
            sample[HistorySeries.PUBLISHED.ordinal()] = i % 2 == 0 ? 10 : 20;
            sample[HistorySeries.DISK_FREE.ordinal()] = 1_000 - i;
            history.add(sample);
        }
    }

    private static List<Object> column(HistoryJson response, HistorySeries series) {
        return new ArrayList<>(response.series().get(series.externalName()));
    }

    private static List<?> times(HistoryJson response) {
        return response.atMs();
    }

    private static List<String> texts(HistoryJson response) {
        return response.events().stream().map(HistoryEventJson::text).toList();
    }

    @Test
    void minuteKeepsMeanOfRateAndWorstOfGauge() {
        NodeHistory history = NodeHistory.open(disk, clock);
        advance(history, 6, 7);
        advance(history, 6, 3);
        HistoryJson minutes = history.query(HOUR, NodeHistory.LONG_STEP_MS);
        assertThat(times(minutes)).isEqualTo(List.of(NOON));
        assertThat(column(minutes, HistorySeries.READY)).isEqualTo(List.of(7L));
        assertThat(column(minutes, HistorySeries.PUBLISHED)).isEqualTo(List.of(15L));
        assertThat(column(minutes, HistorySeries.DISK_FREE)).isEqualTo(List.of(995L));
        assertThat(column(minutes, HistorySeries.SYNC)).containsExactly((Object) null);
        HistoryJson steps = history.query(10_000, NodeHistory.STEP_MS);
        assertThat(times(steps)).isEqualTo(List.of(NOON + 50_000, NOON + 55_000));
    }

    @Test
    void killedProcessLosesNoRecordedData() {
        NodeHistory killed = NodeHistory.open(disk, clock);
        killed.recordStart("1");
        advance(killed, 30, 5);
        killed.recordEvent(HistoryEvent.Kind.ALARM, "Publishers are blocked: low on memory");
        disk.killProcess();
        clock.advance(Duration.ofMinutes(3));

        NodeHistory next = NodeHistory.open(disk, clock);
        next.recordStart("2");
        HistoryJson response = next.query(HOUR, NodeHistory.STEP_MS);
        assertThat(column(response, HistorySeries.READY)).hasSize(30).containsOnly(5L);
        assertThat(texts(response))
                .containsExactly(
                        "The node started, version 1",
                        "Publishers are blocked: low on memory",
                        "The node started, version 2; the previous process was killed or crashed, last seen at 2027-01-15T08:02:30Z");
    }

    @Test
    void cleanShutdownIsNotReportedAsCrash() {
        NodeHistory history = NodeHistory.open(disk, clock);
        history.recordStart("1");
        history.recordStop();
        history.close();
        NodeHistory next = NodeHistory.open(disk, clock);
        next.recordStart("1");
        assertThat(texts(next.query(HOUR, NodeHistory.STEP_MS)))
                .containsExactly(
                        "The node started, version 1",
                        "The node ended in order",
                        "The node started, version 1");
    }

    @Test
    void sizeIsBoundedAfterOneDay() throws Exception {
        NodeHistory history = NodeHistory.open(disk, clock);
        long size = size();
        for (int i = 0; i < 5_000; i++) {
            history.recordEvent(HistoryEvent.Kind.REGISTRY, "é".repeat(1_000) + i);
        }
        advance(history, 2 * 24 * 720, 1);
        assertThat(size()).isEqualTo(size).isLessThan(2 << 20);
        assertThat(times(history.query(NodeHistory.DAY_MS, NodeHistory.STEP_MS)))
                .hasSizeBetween(719, 720);
        assertThat(times(history.query(NodeHistory.DAY_MS, NodeHistory.LONG_STEP_MS)))
                .hasSizeBetween(1439, 1440);
        assertThat(texts(history.query(3 * NodeHistory.DAY_MS, NodeHistory.STEP_MS)))
                .hasSize(2_000)
                .allMatch(text -> text.getBytes(StandardCharsets.UTF_8).length <= 340);
        assertThat(
                        texts(
                                NodeHistory.open(disk, clock)
                                        .query(3 * NodeHistory.DAY_MS, NodeHistory.STEP_MS)))
                .isEqualTo(texts(history.query(3 * NodeHistory.DAY_MS, NodeHistory.STEP_MS)));
    }

    private long size() throws IOException {
        long size = 0;
        for (String file : disk.list("history")) {
            size += disk.content("history/" + file).length;
        }
        return size;
    }

    @Test
    void diskFailureLosesOnlyTheFile() {
        NodeHistory history = NodeHistory.open(disk, clock);
        disk.failNextWrite();
        advance(history, 3, 9);
        assertThat(column(history.query(HOUR, NodeHistory.STEP_MS), HistorySeries.READY))
                .isEqualTo(List.of(9L, 9L, 9L));
    }

    @Test
    void corruptSlotsAreSkipped() throws Exception {
        NodeHistory history = NodeHistory.open(disk, clock);
        advance(history, 3, 4);
        history.close();
        byte[] bytes = disk.content("history/5s");
        int slot = 8 + 8 + 8 * HistorySeries.values().length;
        int second = (int) ((NOON / NodeHistory.STEP_MS + 1) % 720);
        bytes[4096 + second * slot + 40] ^= 1;
        disk.replace("history/5s", bytes);
        assertThat(times(NodeHistory.open(disk, clock).query(HOUR, NodeHistory.STEP_MS)))
                .isEqualTo(List.of(NOON, NOON + 10_000));
    }

    @Test
    void fileOfAnotherVersionIsReadBySeriesName() throws Exception {
        ByteBuffer slot = ByteBuffer.allocate(24);
        slot.putLong(NOON).putDouble(1).putDouble(42).flip();
        try (SlotFile file =
                SlotFile.open(disk, "history/5s", "gone,ready", 32, 10, (names, bytes) -> {})) {
            file.put(3, slot);
        }
        clock.advance(Duration.ofSeconds(10));
        for (int open = 0; open < 2; open++) {
            NodeHistory history = NodeHistory.open(disk, clock);
            HistoryJson response = history.query(HOUR, NodeHistory.STEP_MS);
            assertThat(column(response, HistorySeries.READY)).isEqualTo(List.of(42L));
            assertThat(column(response, HistorySeries.QUEUES)).containsExactly((Object) null);
            history.close();
        }
    }
}
