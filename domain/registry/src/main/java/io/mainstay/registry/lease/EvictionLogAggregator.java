package io.mainstay.registry.lease;

import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.ServiceName;
import io.mainstay.registry.lease.EvictionDecider.Decision;
import io.mainstay.registry.lease.EvictionDecider.Scope;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/// Builds rate-limited log lines about leases: protection starting or ending (with its counts),
/// failed hosts, and evictions. Events within one second of the previous lines are buffered and
/// merged into one line per kind. Has no clock; confined to one thread.
public final class EvictionLogAggregator {
    private static final long NANOS = 1_000_000L;
    private static final long MIN_INTERVAL_NANOS = 1_000 * NANOS;
    private static final int MAX_NAMES_PER_LINE = 10;
    private static final int MAX_HOST_CHARS = 100;

    /// @param warning whether the line needs an operator's attention
    public record Line(boolean warning, String text) {}

    private final Map<ServiceName, Scope> suspended = new HashMap<>();
    private final List<String> newlySuspended = new ArrayList<>();
    private final List<String> resumed = new ArrayList<>();
    private final TreeSet<String> deadHosts = new TreeSet<>();
    private final TreeSet<Integer> lostNodes = new TreeSet<>();
    private volatile IntFunction<String> nodeNames = node -> "node " + node;
    private final TreeMap<String, Integer> evicted = new TreeMap<>();
    private @Nullable InstanceKey lastEvicted;
    private int failures;
    private String lastFailure = "";
    private boolean hasLogged;
    private long lastLoggedAt;

    /// Records an eviction that failed.
    public void onEvictionFailed(String reason) {
        failures++;
        lastFailure = reason;
    }

    /// Records a decision and returns the lines that are due.
    public List<Line> tick(long now, Decision decision) {
        trackScopes(now, decision.scopes());
        lostNodes.addAll(decision.lostNodes());
        decision.deadHosts().forEach(host -> deadHosts.add(sanitize(host)));
        for (LeaseSlot slot : decision.evictions()) {
            lastEvicted = slot.key();
            evicted.merge(slot.key().service(), 1, Integer::sum);
        }
        boolean isEmpty =
                newlySuspended.isEmpty()
                        && resumed.isEmpty()
                        && deadHosts.isEmpty()
                        && lostNodes.isEmpty()
                        && evicted.isEmpty()
                        && failures == 0;
        if (isEmpty || (hasLogged && now - lastLoggedAt < MIN_INTERVAL_NANOS)) {
            return List.of();
        }
        hasLogged = true;
        lastLoggedAt = now;
        List<Line> lines = buildLines();
        newlySuspended.clear();
        resumed.clear();
        deadHosts.clear();
        lostNodes.clear();
        evicted.clear();
        failures = 0;
        return lines;
    }

    private void trackScopes(long now, List<Scope> scopes) {
        Map<ServiceName, Scope> tripped =
                scopes.stream()
                        .filter(Scope::tripped)
                        .collect(Collectors.toMap(Scope::service, scope -> scope));
        tripped.forEach(
                (name, scope) -> {
                    if (!suspended.containsKey(name)) {
                        newlySuspended.add(
                                "%s (%d of %d missing)"
                                        .formatted(
                                                displayName(name),
                                                scope.missing(),
                                                scope.expected()));
                    }
                });
        suspended.forEach(
                (name, scope) -> {
                    if (!tripped.containsKey(name)) {
                        resumed.add(
                                "%s (after %d s, %d of %d were missing)"
                                        .formatted(
                                                displayName(name),
                                                (now - scope.trippedAt()) / (1_000 * NANOS),
                                                scope.missing(),
                                                scope.expected()));
                    }
                });
        suspended.clear();
        suspended.putAll(tripped);
    }

    /// Sets the function that names a node in log lines. Callable from any thread.
    public void setNodeNameResolver(IntFunction<String> names) {
        nodeNames = names;
    }

    private List<Line> buildLines() {
        List<Line> lines = new ArrayList<>();
        if (!deadHosts.isEmpty()) {
            lines.add(
                    new Line(
                            true,
                            "No heartbeats from %s while other hosts are still sending; the instances there are considered dead"
                                    .formatted(abbreviate(deadHosts))));
        }
        if (!lostNodes.isEmpty()) {
            lines.add(
                    new Line(
                            true,
                            "Lost contact with %s; restarting the leases of instances that sent their heartbeats there"
                                    .formatted(
                                            String.join(
                                                    ", ",
                                                    lostNodes.stream()
                                                            .map(nodeNames::apply)
                                                            .toList()))));
        }
        if (!newlySuspended.isEmpty()) {
            lines.add(
                    new Line(
                            true,
                            "Evictions suspended because too many instances stopped sending heartbeats at the same time: "
                                    + abbreviate(newlySuspended)));
        }
        if (!resumed.isEmpty()) {
            lines.add(new Line(true, "Evictions resumed: " + abbreviate(resumed)));
        }
        if (failures > 0) {
            lines.add(
                    new Line(
                            true,
                            "%d evictions failed and will be retried: %s"
                                    .formatted(failures, lastFailure)));
        }
        int count = evicted.values().stream().mapToInt(Integer::intValue).sum();
        if (count == 1) {
            lines.add(
                    new Line(false, "Lease of " + lastEvicted + " expired; evicting the instance"));
        } else if (count > 1) {
            lines.add(
                    new Line(
                            false,
                            "%d leases expired; evicting instances of %s"
                                    .formatted(
                                            count,
                                            abbreviate(
                                                    evicted.entrySet().stream()
                                                            .map(
                                                                    entry ->
                                                                            entry.getKey()
                                                                                    + " ("
                                                                                    + entry
                                                                                            .getValue()
                                                                                    + ")")
                                                            .toList()))));
        }
        return lines;
    }

    /// Removes control characters and truncates, because a client can give its machine any name.
    private static String sanitize(String host) {
        String line = host.replaceAll("\\p{Cntrl}", "?");
        return line.length() <= MAX_HOST_CHARS ? line : line.substring(0, MAX_HOST_CHARS) + "…";
    }

    private static String displayName(ServiceName name) {
        return name.equals(EvictionDecider.ALL) ? "all services" : name.service();
    }

    private static String abbreviate(Collection<String> names) {
        String first = names.stream().limit(MAX_NAMES_PER_LINE).collect(Collectors.joining(", "));
        return names.size() <= MAX_NAMES_PER_LINE
                ? first
                : first + " and " + (names.size() - MAX_NAMES_PER_LINE) + " more";
    }
}
