package io.mainstay.head.http.coordination;

import io.mainstay.coordination.api.SharedCaches;

/// A key of a shared cache.
record CacheKeyJson(String key, SharedCaches.KeyStatus.State state, long expiresAtMs) {

    static CacheKeyJson of(String key, SharedCaches.KeyStatus status) {
        return new CacheKeyJson(key, status.state(), status.expiresAtMs());
    }
}
