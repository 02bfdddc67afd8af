package io.mainstay.registry.push;

import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.ServiceName;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Function;

/// The changes between two revisions of a service, limited to the instances that match one
/// [InstanceSelector]. Immutable. All subscribers with that selector and the same revision share
/// one object, so a protocol listener encodes it only once.
public final class ServiceDelta {

    private final ServiceName service;
    private final long fromRevision;
    private final long toRevision;
    private final boolean full;
    private final int rounds;
    private final List<RegisteredInstance> put;
    private final List<String> removed;
    private volatile @Nullable Object encoded;

    ServiceDelta(
            ServiceName service,
            long fromRevision,
            long toRevision,
            boolean full,
            int rounds,
            List<RegisteredInstance> put,
            List<String> removed) {
        this.service = service;
        this.fromRevision = fromRevision;
        this.toRevision = toRevision;
        this.full = full;
        this.rounds = rounds;
        this.put = List.copyOf(put);
        this.removed = List.copyOf(removed);
    }

    public String namespace() {
        return service.namespace();
    }

    public String service() {
        return service.service();
    }

    /// Returns the base revision; 0 for a full update.
    public long fromRevision() {
        return fromRevision;
    }

    public long toRevision() {
        return toRevision;
    }

    /// Returns whether this is a full update: the subscriber must drop every instance of the
    /// service that is not in [#put()].
    public boolean full() {
        return full;
    }

    /// Returns the number of push rounds that this delta covers: more than one if the subscriber
    /// was slow or disconnected, 0 if nothing changed.
    int rounds() {
        return rounds;
    }

    /// Returns the new and changed instances, sorted by id.
    public List<RegisteredInstance> put() {
        return put;
    }

    /// Returns the ids of removed instances, sorted.
    public List<String> removed() {
        return removed;
    }

    /// Returns the cached result of `encoder`. All callers must pass the same encoder, that of the
    /// head. Two threads may encode concurrently; either result is valid.
    @SuppressWarnings("unchecked")
    public <T> T encoded(Function<ServiceDelta, T> encoder) {
        Object cached = encoded;
        if (cached == null) {
            cached = encoder.apply(this);
            encoded = cached;
        }
        return (T) cached;
    }
}
