package io.mainstay.head.grpc;

import java.util.Collections;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// The set of authenticated streams. Thread-safe.
final class OpenRegistryStreams {

    private final Set<RegistryStream> streams = ConcurrentHashMap.newKeySet();

    void add(RegistryStream stream) {
        streams.add(stream);
    }

    void remove(RegistryStream stream) {
        streams.remove(stream);
    }

    /// Returns a live view.
    Set<RegistryStream> all() {
        return Collections.unmodifiableSet(streams);
    }

    int count() {
        return streams.size();
    }

    /// Rechecks the credentials of every stream. Unless users have changed, that only compares a
    /// revision number.
    void tick() {
        streams.forEach(RegistryStream::reauthenticate);
    }
}
