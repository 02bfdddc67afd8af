package io.mainstay.common;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;

/// What the parts of a node give each other, by type: a domain its api, a head what others may ask of it. So nobody in between needs a line for any of them.
/// Thread-safe.
public final class NodeServices {

    private final Map<Class<?>, Object> byType = new ConcurrentHashMap<>();

    /// Gives `service` to whoever asks for `type` from now on, in the place of what was offered before.
    public <T> void register(Class<T> type, T service) {
        byType.put(type, service);
    }

    /// What is offered now; that somebody does so is an assumption.
    public <T> T get(Class<T> type) {
        return Check.present(find(type).orElse(null), "no service is registered for %s", type);
    }

    /// What is offered now, if there is a part that does so.
    public <T> Optional<T> find(Class<T> type) {
        return Optional.ofNullable(type.cast(byType.get(type)));
    }
}
