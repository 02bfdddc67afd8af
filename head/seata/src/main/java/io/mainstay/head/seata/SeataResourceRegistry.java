package io.mainstay.head.seata;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;

/// The connections that have registered each resource: a database, a TCC action or a saga engine.
/// Thread-safe.
final class SeataResourceRegistry {

    /// The lists are immutable and never empty.
    private final Map<String, List<SeataConnection>> byName = new ConcurrentHashMap<>();

    private final AtomicInteger counter = new AtomicInteger();

    /// Call once for each resource of a connection.
    void add(String resource, SeataConnection connection) {
        byName.merge(
                resource,
                List.of(connection),
                (old, added) -> {
                    List<SeataConnection> all = new ArrayList<>(old);
                    all.addAll(added);
                    return List.copyOf(all);
                });
    }

    void remove(String resource, SeataConnection connection) {
        byName.computeIfPresent(
                resource,
                (_, old) -> {
                    List<SeataConnection> rest =
                            old.stream().filter(each -> !each.equals(connection)).toList();
                    return rest.isEmpty() ? null : rest;
                });
    }

    Set<String> names() {
        return Set.copyOf(byName.keySet());
    }

    /// Omits those on [probation][RmProbation].
    List<SeataConnection> connections(String resource) {
        return byName.getOrDefault(resource, List.of()).stream()
                .filter(each -> !each.isOnProbation())
                .toList();
    }

    /// Selects the connections that may commit or roll back a branch: first the one that registered
    /// it, then others from the same host, then the rest, as in Seata. The instance that ran phase
    /// one may hold state in memory that phase two needs. Equal candidates are used round robin.
    <T extends ResourceManager> List<T> rank(SeataBranchTarget target, List<T> all) {
        List<T> found = new ArrayList<>(all);
        found.removeIf(each -> !each.application().equals(target.application()));
        if (found.isEmpty() && target.allowsOtherApplications()) {
            found.addAll(all);
        }
        Collections.rotate(found, counter.getAndIncrement());
        found.sort(Comparator.comparingInt(each -> distance(each.address(), target.client())));
        return found;
    }

    private static int distance(String address, String origin) {
        if (address.equals(origin)) {
            return 0;
        }
        return host(address).equals(host(origin)) ? 1 : 2;
    }

    private static String host(String address) {
        return address.substring(0, address.lastIndexOf(':') + 1);
    }
}
