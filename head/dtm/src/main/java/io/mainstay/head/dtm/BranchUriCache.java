package io.mainstay.head.dtm;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Addresses of branches that were read of late: most transactions name the same few, and each is read at every check and call. Thread-safe.
final class BranchUriCache {

    private static final int MAX_ENTRIES = 1_000;

    /// Longer ones have data in them, and do not come again.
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
