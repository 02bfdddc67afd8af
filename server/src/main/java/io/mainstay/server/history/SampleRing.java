package io.mainstay.server.history;

import io.mainstay.platform.Disk;

import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/// A ring buffer of the latest samples at a fixed interval, in memory and in a file. A sample's
/// slot is derived from its time, so no start pointer is stored. Not thread-safe.
final class SampleRing implements Closeable {

    /// @param atMs the Unix time at which the sample's step began
    /// @param values the values in the order of [HistorySeries]; NaN if unknown
    record Sample(long atMs, double[] values) {}

    private static final HistorySeries[] ALL = HistorySeries.values();

    private final long stepMs;
    private final long[] atMs;
    private final double[] values;
    private final BestEffortFile<SlotFile> file;

    /// @param steps the number of samples to retain
    SampleRing(Disk disk, String name, long stepMs, int steps, Consumer<IOException> onFailure) {
        this.stepMs = stepMs;
        this.atMs = new long[steps];
        this.values = new double[steps * ALL.length];
        Map<String, int[]> indexes = new HashMap<>();
        this.file =
                BestEffortFile.open(
                        () ->
                                SlotFile.open(
                                        disk,
                                        name,
                                        HistorySeries.externalNames(),
                                        2 * Long.BYTES + ALL.length * Double.BYTES,
                                        steps,
                                        (names, slot) ->
                                                load(
                                                        slot,
                                                        indexes.computeIfAbsent(
                                                                names, SampleRing::seriesIndexes))),
                        onFailure);
        file.use(
                it -> {
                    for (int slot = 0; it.isNew() && slot < steps; slot++) {
                        if (atMs[slot] != 0) {
                            it.put(slot, encode(slot));
                        }
                    }
                });
    }

    /// Maps the series of a file to their current indexes; -1 for a series that no longer exists.
    private static int[] seriesIndexes(String names) {
        return Arrays.stream(names.split(",")).mapToInt(SampleRing::seriesIndex).toArray();
    }

    private static int seriesIndex(String seriesName) {
        for (HistorySeries series : ALL) {
            if (series.externalName().equals(seriesName)) {
                return series.ordinal();
            }
        }
        return -1;
    }

    private void load(ByteBuffer slot, int[] indexes) {
        long at = slot.getLong();
        if (at % stepMs != 0) {
            return;
        }
        double[] found = new double[ALL.length];
        Arrays.fill(found, Double.NaN);
        for (int index : indexes) {
            double value = slot.remaining() < Double.BYTES ? Double.NaN : slot.getDouble();
            if (index >= 0) {
                found[index] = value;
            }
        }
        set(at, found);
    }

    private int set(long at, double[] sample) {
        int slot = (int) Math.floorMod(at / stepMs, atMs.length);
        atMs[slot] = at;
        System.arraycopy(sample, 0, values, slot * ALL.length, ALL.length);
        return slot;
    }

    /// Stores a sample, replacing an older one or the existing sample of the same step.
    ///
    /// @param wallMs any time within the sample's step
    void put(long wallMs, double[] sample) {
        long at = stepStart(wallMs);
        int slot = set(at, sample);
        file.use(it -> it.put(slot, encode(slot)));
    }

    private ByteBuffer encode(int slot) {
        ByteBuffer bytes = ByteBuffer.allocate(Long.BYTES + ALL.length * Double.BYTES);
        bytes.putLong(atMs[slot]);
        for (int i = 0; i < ALL.length; i++) {
            bytes.putDouble(values[slot * ALL.length + i]);
        }
        return bytes.flip();
    }

    /// Returns the start of the step that contains `wallMs`.
    long stepStart(long wallMs) {
        return Math.floorDiv(wallMs, stepMs) * stepMs;
    }

    /// Returns the end of the latest step that has a sample, or 0 if there is none.
    long latestMs() {
        long latest = Arrays.stream(atMs).max().orElse(0);
        return latest == 0 ? 0 : latest + stepMs;
    }

    /// Returns the samples from the step of `fromMs` to the step of `toMs`, oldest first. Skips
    /// steps without a sample.
    List<Sample> between(long fromMs, long toMs) {
        List<Sample> found = new ArrayList<>();
        long last = stepStart(toMs);
        long first = Math.max(stepStart(fromMs), last - (atMs.length - 1) * stepMs);
        for (long at = first; at <= last; at += stepMs) {
            int slot = (int) Math.floorMod(at / stepMs, atMs.length);
            if (atMs[slot] == at) {
                int from = slot * ALL.length;
                found.add(new Sample(at, Arrays.copyOfRange(values, from, from + ALL.length)));
            }
        }
        return found;
    }

    @Override
    public void close() {
        file.close();
    }
}
