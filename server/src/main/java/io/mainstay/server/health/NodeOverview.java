package io.mainstay.server.health;

import io.mainstay.cli.BuildInfo;
import io.mainstay.kernel.domain.Domain;
import io.mainstay.kernel.group.RaftGroups;
import io.mainstay.kernel.journal.Journal;
import io.mainstay.platform.Clock;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// Builds the overview response of the admin API.
public final class NodeOverview {

    private final String nodeId;
    private final BuildInfo build;
    private final RaftGroups groups;
    private final Journal journal;
    private final List<Domain> domains;
    private final Supplier<Map<String, String>> addresses;
    private final Supplier<Map<String, Object>> health;
    private final LongSupplier liveBytes;
    private final Clock clock;
    private final long startedNanos;

    /// @param addresses the URL of each listener, by name
    /// @param health see [NodeHealth]
    /// @param liveBytes the memory in use excluding garbage, as recorded in the history
    public NodeOverview(
            String nodeId,
            BuildInfo build,
            RaftGroups groups,
            Journal journal,
            List<Domain> domains,
            Supplier<Map<String, String>> addresses,
            Supplier<Map<String, Object>> health,
            LongSupplier liveBytes,
            Clock clock) {
        this.nodeId = nodeId;
        this.build = build;
        this.groups = groups;
        this.journal = journal;
        this.health = health;
        this.liveBytes = liveBytes;
        this.domains = domains;
        this.addresses = addresses;
        this.clock = clock;
        this.startedNanos = clock.nanoTime();
    }

    Map<String, String> addresses() {
        return addresses.get();
    }

    Map<String, Object> report() {
        Map<String, Object> fields = new LinkedHashMap<>();
        fields.put("node", nodeId);
        fields.put("version", build.version());
        fields.put("commit", build.commit());
        fields.put("uptimeMs", (clock.nanoTime() - startedNanos) / 1_000_000);
        fields.put("addresses", addresses.get());
        fields.put("health", health.get());
        Runtime runtime = Runtime.getRuntime();
        fields.put(
                "memory",
                Map.of(
                        "neededBytes",
                        liveBytes.getAsLong(),
                        "heapUsedBytes",
                        runtime.totalMemory() - runtime.freeMemory(),
                        "heapMaxBytes",
                        runtime.maxMemory()));
        fields.put("journal", journal.stats());
        List<Object> states = new ArrayList<>();
        groups.hosted().forEach(group -> states.add(group.status()));
        fields.put("groups", states);
        for (Domain domain : domains) {
            Map<String, Object> domainOverview = domain.overview();
            if (!domainOverview.isEmpty()) {
                fields.put(domain.name(), domainOverview);
            }
        }
        return fields;
    }
}
