package io.mainstay.common;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// A lookup by type through which the components of a node share their APIs: those of domains
/// (features such as messaging), and those of heads (protocol listeners). The code that assembles
/// the node thus needs no wiring for them. Thread-safe.
public final class NodeServices {

    private final Map<Class<?>, Object> byType = new ConcurrentHashMap<>();

    /// Registers `service` under `type`, and replaces any earlier registration.
    public <T> void register(Class<T> type, T service) {
        byType.put(type, service);
    }

    /// Returns the registered service. Fails a check if there is none.
    public <T> T get(Class<T> type) {
        return Check.present(find(type).orElse(null), "no service is registered for %s", type);
    }

    /// Returns the registered service, if there is one.
    public <T> Optional<T> find(Class<T> type) {
        return Optional.ofNullable(type.cast(byType.get(type)));
    }
}
