package io.mainstay.server.node;

import io.mainstay.registry.api.ServiceRegistry;
import io.mainstay.registry.api.RegistryView.Change;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/// Services whose last instance went within the last hour, and that have none since. The node is well without them, and whoever is called at night wants to know.
/// One thread changes it, all may read the sentence.
final class LostServices {

    static final long REMEMBERED_MS = 3_600_000;

    private static final int MOST = 1_000;
    private static final int NAMED = 5;

    private record Service(String namespace, String name) {}

    private final ServiceRegistry registry;
    private final Map<Service, Long> gone = new LinkedHashMap<>();
    private volatile List<String> sentence = List.of();

    LostServices(ServiceRegistry registry) {
        this.registry = registry;
    }

    /// An instance went.
    void went(Change change) {
        if (gone.size() < MOST) {
            var key = change.instance().key();
            Service service = new Service(key.namespace(), key.service());
            gone.remove(service);
            gone.put(service, change.atMs());
        }
    }

    /// Forgets who is back, and what is long ago.
    void look(long nowMs) {
        gone.entrySet()
                .removeIf(
                        each ->
                                nowMs - each.getValue() > REMEMBERED_MS
                                        || registry.view(each.getKey().namespace())
                                                        .service(each.getKey().name())
                                                != null);
        sentence = gone.isEmpty() ? List.of() : List.of(said());
    }

    /// One sentence without its end, or none.
    List<String> sentence() {
        return sentence;
    }

    private String said() {
        String names =
                gone.keySet().stream()
                        .limit(NAMED)
                        .map(LostServices::shown)
                        .collect(Collectors.joining(", "));
        int more = gone.size() - NAMED;
        return gone.size() == 1
                ? names + " lost its last instance within the last hour"
                : "%d services lost their last instance within the last hour: %s%s"
                        .formatted(gone.size(), names, more > 0 ? " and " + more + " more" : "");
    }

    private static String shown(Service service) {
        return RegistryEvents.shown(service.namespace(), service.name());
    }
}
