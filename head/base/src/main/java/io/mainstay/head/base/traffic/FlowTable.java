package io.mainstay.head.base.traffic;

import java.time.Duration;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/// The flows of one node. A flow expires after 15 minutes without traffic. Thread-safe.
///
/// A full table does not count new flows, and expires idle ones at the next sample. It reports the
/// overflow until the missing flows would have expired.
final class FlowTable {

    static final int MAX_IDLE_SAMPLES =
            (int) Duration.ofMinutes(15).dividedBy(TrafficMonitor.SAMPLE_INTERVAL);

    private final int maxFlows;
    private final Map<FlowKey, FlowCounter> byKey = new ConcurrentHashMap<>();

    /// The same flows in the order of their creation, for paging.
    private final ConcurrentSkipListMap<Long, FlowCounter> byId = new ConcurrentSkipListMap<>();

    private final AtomicLong lastId = new AtomicLong();
    private final AtomicInteger samplesSinceOverflow = new AtomicInteger(MAX_IDLE_SAMPLES);
    private final FlowCounter discarded =
            new FlowCounter(new FlowKey(FlowKind.ROUTE, "", "", "", "", ""));

    FlowTable(int maxFlows) {
        this.maxFlows = maxFlows;
    }

    FlowCounter counter(FlowKey key) {
        FlowCounter known = byKey.get(key);
        if (known != null) {
            return known;
        }
        if (byKey.size() >= maxFlows) {
            samplesSinceOverflow.set(0);
            return discarded;
        }
        return byKey.computeIfAbsent(key, this::create);
    }

    private FlowCounter create(FlowKey key) {
        FlowCounter flow = new FlowCounter(key);
        byId.put(lastId.incrementAndGet(), flow);
        return flow;
    }

    void sample() {
        int maxIdle = samplesSinceOverflow.getAndIncrement() == 0 ? 1 : MAX_IDLE_SAMPLES;
        byId.forEach(
                (id, flow) -> {
                    flow.errors.sample();
                    flow.idleSamples = flow.count.sample() ? 0 : flow.idleSamples + 1;
                    if (flow.idleSamples >= maxIdle) {
                        flow.isExpired = true;
                        byKey.remove(flow.key);
                        byId.remove(id);
                    }
                });
    }

    boolean hasOverflowed() {
        return samplesSinceOverflow.get() < MAX_IDLE_SAMPLES;
    }

    SortedMap<Long, FlowCounter> after(long id) {
        return byId.tailMap(id, false);
    }
}
