package io.mainstay.head.gateway;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.gateway.caller.SignedRequest;
import io.mainstay.gateway.filter.ForwardAuthFilter;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.platform.Clock;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.SequencedMap;

/// Caches the admissions of `ForwardAuth` services, and evicts the least recently used while its pool
/// is full. Thread-safe.
final class ForwardAuthCache {

    /// The key, the map's entry and the objects around the headers.
    private static final int OVERHEAD_BYTES = 800;

    private record Admission(HeaderFields fields, long expiresAtNanos) {
        long bytes() {
            return OVERHEAD_BYTES + fields.wireBytes() + 32L * fields.size();
        }
    }

    private final Clock clock;
    private final MemoryPool memory;

    /// Guarded by `this`.
    private final SequencedMap<String, Admission> admissions = new LinkedHashMap<>(16, 0.75f, true);

    ForwardAuthCache(Clock clock, MemoryPool memory) {
        this.clock = clock;
        this.memory = memory;
        memory.shrinkWith(this::evict);
    }

    /// Returns a digest of everything that the service receives, so that a decision is reused only for
    /// the same input. The cache thus holds no credentials of clients.
    static String keyOf(ForwardAuthFilter filter, HeaderFields sent) {
        String key =
                filter.namespace()
                        + ' '
                        + filter.uri()
                        + ' '
                        + filter.ttlMs()
                        + filter.responseHeaders()
                        + '\n'
                        + sent;
        return SignedRequest.digest(key.getBytes(StandardCharsets.UTF_8));
    }

    synchronized @Nullable HeaderFields find(String key) {
        Admission admission = admissions.get(key);
        return admission == null || isExpired(admission) ? null : admission.fields;
    }

    synchronized void put(String key, HeaderFields fields, long expiresAtNanos) {
        Admission admission = new Admission(fields, expiresAtNanos);
        Admission old = admissions.put(key, admission);
        memory.add(admission.bytes() - (old == null ? 0 : old.bytes()));
        evict();
    }

    private synchronized void evict() {
        while (!admissions.isEmpty()
                && (memory.isFull() || isExpired(admissions.firstEntry().getValue()))) {
            memory.release(admissions.pollFirstEntry().getValue().bytes());
        }
    }

    private boolean isExpired(Admission admission) {
        return clock.nanoTime() - admission.expiresAtNanos >= 0;
    }
}
