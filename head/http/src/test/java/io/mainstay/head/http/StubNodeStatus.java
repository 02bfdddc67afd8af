package io.mainstay.head.http;

import io.mainstay.head.base.NodeStatus;
import io.mainstay.head.base.ProcessStats;
import io.mainstay.head.base.status.HealthJson;
import io.mainstay.head.base.status.HistoryJson;
import io.mainstay.head.base.status.JournalJson;
import io.mainstay.head.base.status.MemoryJson;
import io.mainstay.head.base.status.MemoryUseJson;
import io.mainstay.head.base.status.NodeSummaryJson;
import io.mainstay.head.base.status.ProblemJson;

import org.jspecify.annotations.Nullable;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// A node that is ready and reports fixed stats.
final class StubNodeStatus implements NodeStatus {

    @Override
    public NodeSummaryJson summary() {
        return new NodeSummaryJson(
                "n",
                "1",
                "",
                0,
                addresses(),
                new HealthJson("HEALTHY", List.of(), List.of()),
                new MemoryJson(
                        0,
                        0,
                        0,
                        0,
                        new MemoryUseJson(0, 0),
                        Map.of(),
                        new MemoryUseJson(0, 0),
                        new MemoryUseJson(0, 0),
                        Map.of()),
                new JournalJson(0, 0, 0, 0, 0, 0, 0, 0, 0, false, false),
                List.of());
    }

    @Override
    public Map<String, Map<String, Object>> domainStats() {
        return Map.of();
    }

    @Override
    public Map<String, String> addresses() {
        return Map.of();
    }

    @Override
    public HistoryJson history(long lastMs, long stepMs) {
        return new HistoryJson(
                0,
                stepMs,
                List.of(0L),
                Map.of("ready", List.of(1), "beatsPerSecond", List.of(2)),
                List.of());
    }

    @Override
    public boolean isLocallyReady() {
        return true;
    }

    @Override
    public boolean isReady() {
        return true;
    }

    @Override
    public List<ProblemJson> problemsWithoutSubjects() {
        return summary().health().problems();
    }

    @Override
    public String metrics(Predicate<String> namespaces) {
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
