package io.mainstay.head.dtm;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Caches parsed branch addresses. Most transactions use the same few, and each is parsed for every
/// validation and call. Thread-safe.
final class BranchUriCache {

    private static final int MAX_ENTRIES = 1_000;

    /// Longer addresses contain request data and are unlikely to repeat.
    private static final int MAX_CACHED_LENGTH = 300;

    private final Map<String, URI> cache = new ConcurrentHashMap<>();

    URI parse(String text) throws URISyntaxException {
        URI uri = cache.get(text);
        if (uri == null) {
            uri = new URI(text);
            if (text.length() <= MAX_CACHED_LENGTH) {
                if (cache.size() >= MAX_ENTRIES) {
                    cache.clear();
                }
                cache.put(text, uri);
            }
        }
        return uri;
    }
}
