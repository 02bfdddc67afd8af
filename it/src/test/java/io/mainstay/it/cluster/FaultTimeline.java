package io.mainstay.it.cluster;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

/// Records a cluster's faults over time, and the gaps in progress that its clients saw.
public final class FaultTimeline implements AutoCloseable {

    private static final long SAMPLE_MS = 50;
    private static final long STALL_MS = 500;

    /// A fault from its start until all nodes have recovered, in milliseconds since the timeline
    /// began.
    record FaultEvent(String description, long fromMs, long toMs) {}

    @FunctionalInterface
    public interface Step {
        void run() throws Exception;
    }

    private final long begin = System.nanoTime();
    private final List<ProgressTracker> lanes = new ArrayList<>();
    private final List<FaultEvent> faults = new CopyOnWriteArrayList<>();
    private final Thread sampler;
    private volatile boolean stopped;
    private long samples;

    public FaultTimeline(List<ProgressTracker> lanes) {
        this.lanes.addAll(lanes);
        // Track the sampler's own stalls, because a late sample shows false gaps.
        this.lanes.add(new ProgressTracker("this machine stands still", STALL_MS, () -> samples));
        this.sampler = Thread.ofPlatform().name("timeline").start(this::sample);
    }

    public long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - begin);
    }

    private void sample() {
        while (!stopped) {
            samples++;
            long now = nowMs();
            lanes.forEach(lane -> lane.sample(now));
            try {
                Thread.sleep(SAMPLE_MS);
            } catch (InterruptedException end) {
                break;
            }
        }
        long end = nowMs();
        lanes.forEach(lane -> lane.finish(end));
    }

    /// Runs a fault step and records its start and end, even if it fails.
    public void during(String what, Step step) throws Exception {
        long from = nowMs();
        try {
            step.run();
        } finally {
            faults.add(new FaultEvent(what, from, nowMs()));
        }
    }

    List<FaultEvent> faults() {
        return List.copyOf(faults);
    }

    /// Returns an HTML page of the faults and gaps. Call it after [#close].
    public String chart(String title) {
        return new TimelinePage(title, nowMs(), faults(), lanes()).html();
    }

    /// Complete after [#close].
    List<ProgressTracker> lanes() {
        return List.copyOf(lanes);
    }

    @Override
    public void close() throws InterruptedException {
        stopped = true;
        sampler.join();
    }
}
