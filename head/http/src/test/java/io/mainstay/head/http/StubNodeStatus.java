package io.mainstay.head.http;

import io.mainstay.head.base.NodeStatus;
import io.mainstay.head.base.ProcessStats;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.Map;

/// A node that is ready and reports fixed stats.
final class StubNodeStatus implements NodeStatus {

    @Override
    public Map<String, Object> overview() {
        return Map.of("node", "n");
    }

    @Override
    public Map<String, String> addresses() {
        return Map.of();
    }

    @Override
    public Map<String, Object> history(long lastMs, long stepMs) {
        return Map.of("stepMs", stepMs, "series", Map.of("ready", 1, "beatsPerSecond", 2));
    }

    @Override
    public boolean isReady() {
        return true;
    }

    @Override
    public String metrics() {
        return "up 1\n";
    }

    @Override
    public Resources resources() {
        throw new UnsupportedOperationException();
    }

    @Override
    public ProcessStats process() {
        throw new UnsupportedOperationException();
    }

    @Override
    public @Nullable Instant certificateExpiry() {
        return null;
    }
}
