package io.mainstay.server.health;

import io.mainstay.cli.BuildInfo;
import io.mainstay.head.base.status.HealthJson;
import io.mainstay.head.base.status.JournalJson;
import io.mainstay.head.base.status.NodeSummaryJson;
import io.mainstay.head.base.status.RaftGroupJson;
import io.mainstay.kernel.domain.Domain;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.kernel.journal.JournalStats;
import io.mainstay.platform.Clock;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// Builds the overview response of the admin API.
public final class NodeOverview {

    private final String nodeId;
    private final BuildInfo build;
    private final RaftGroups groups;
    private final Journal journal;
    private final List<Domain> domains;
    private final Supplier<Map<String, String>> addresses;
    private final Supplier<HealthJson> health;
    private final MemoryMonitor memory;
    private final Clock clock;
    private final long startedNanos;

    /// @param addresses the URL of each listener, by name
    /// @param health see [NodeHealth]
    public NodeOverview(
            String nodeId,
            BuildInfo build,
            RaftGroups groups,
            Journal journal,
            List<Domain> domains,
            Supplier<Map<String, String>> addresses,
            Supplier<HealthJson> health,
            MemoryMonitor memory,
            Clock clock) {
        this.nodeId = nodeId;
        this.build = build;
        this.groups = groups;
        this.journal = journal;
        this.health = health;
        this.memory = memory;
        this.domains = domains;
        this.addresses = addresses;
        this.clock = clock;
        this.startedNanos = clock.nanoTime();
    }

    Map<String, String> addresses() {
        return addresses.get();
    }

    NodeSummaryJson summary() {
        return new NodeSummaryJson(
                nodeId,
                build.version(),
                build.commit(),
                (clock.nanoTime() - startedNanos) / 1_000_000,
                addresses.get(),
                health.get(),
                memory.toJson(),
                toJson(journal.stats()),
                groups.hosted().stream().map(group -> toJson(group.status())).toList());
    }

    private static JournalJson toJson(JournalStats stats) {
        return new JournalJson(
                stats.end(),
                stats.synced(),
                stats.segments(),
                stats.spareSegments(),
                stats.segmentBytes(),
                stats.records(),
                stats.syncs(),
                stats.syncNanos(),
                stats.bytesCutAtStart(),
                stats.full(),
                stats.failed());
    }

    private static RaftGroupJson toJson(RaftGroup.GroupStatus status) {
        return new RaftGroupJson(
                status.id(),
                status.name(),
                status.role().name(),
                status.term(),
                status.leader(),
                status.voters(),
                status.appliedOffset(),
                status.highWatermark(),
                status.endOffset(),
                status.snapshotOffset(),
                status.logStartOffset(),
                status.bytesUnderWay(),
                status.rebuilds(),
                status.appendedBytes());
    }

    Map<String, Map<String, Object>> domainStats() {
        Map<String, Map<String, Object>> byDomain = new LinkedHashMap<>();
        for (Domain domain : domains) {
            Map<String, Object> stats = domain.overview();
            if (!stats.isEmpty()) {
                byDomain.put(domain.name(), stats);
            }
        }
        return byDomain;
    }
}
