package io.mainstay.head.seata;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicInteger;

/// Which applications have which resource (a database, an action of TCC) at this moment. Thread-safe.
final class Resources {

    private final Map<String, List<SeataConnection>> byName = new ConcurrentHashMap<>();
    private final AtomicInteger turn = new AtomicInteger();

    void add(String resource, SeataConnection connection) {
        List<SeataConnection> all =
                byName.computeIfAbsent(resource, _ -> new CopyOnWriteArrayList<>());
        if (!all.contains(connection)) {
            all.add(connection);
        }
    }

    void remove(SeataConnection connection) {
        byName.values().forEach(all -> all.remove(connection));
    }

    /// One of those that have it; of the given application if that has one.
    Optional<SeataConnection> find(String resource, String application) {
        List<SeataConnection> all = List.copyOf(byName.getOrDefault(resource, List.of()));
        if (all.size() == 1) {
            return Optional.of(all.getFirst());
        }
        List<SeataConnection> same =
                all.stream().filter(each -> each.application().equals(application)).toList();
        List<SeataConnection> best = same.isEmpty() ? all : same;
        return best.isEmpty()
                ? Optional.empty()
                : Optional.of(best.get(Math.floorMod(turn.getAndIncrement(), best.size())));
    }
}
