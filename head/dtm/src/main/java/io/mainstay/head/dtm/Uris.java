package io.mainstay.head.dtm;

import java.net.URI;
import java.net.URISyntaxException;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/// Addresses of branches that were read of late: most transactions name the same few, and each is read at every check and call. Thread-safe.
final class Uris {

    private static final int MOST = 1_000;

    /// Longer ones have data in them, and do not come again.
    private static final int MOST_CHARACTERS = 300;

    private final Map<String, URI> known = new ConcurrentHashMap<>();

    URI of(String text) throws URISyntaxException {
        URI uri = known.get(text);
        if (uri == null) {
            uri = new URI(text);
            if (text.length() <= MOST_CHARACTERS) {
                if (known.size() >= MOST) {
                    known.clear();
                }
                known.put(text, uri);
            }
        }
        return uri;
    }
}
