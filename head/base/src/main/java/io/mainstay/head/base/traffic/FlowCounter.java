package io.mainstay.head.base.traffic;

/// Counts the messages, records, requests or branches of one flow. Thread-safe.
public final class FlowCounter {

    final FlowKey key;
    final RateCounter count = new RateCounter();
    final RateCounter errors = new RateCounter();

    /// Makes connections drop this counter from their caches.
    volatile boolean isExpired;

    /// The number of samples without traffic. Guarded by the [TrafficMonitor].
    int idleSamples;

    FlowCounter(FlowKey key) {
        this.key = key;
    }

    public void add(long delta) {
        count.add(delta);
    }

    public void addError() {
        errors.add(1);
    }
}
