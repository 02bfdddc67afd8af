package io.mainstay.gateway.file;

/// One flattened property of a route file.
///
/// @param key the flat key in Spring's notation: `spring.cloud.gateway.routes[0].uri`
/// @param value the value as Spring loads it: YAML's `on` becomes `true`
/// @param rawValue the value before that conversion
/// @param line the 1-based line of the value
record PropertyEntry(String key, String value, String rawValue, int line) {

    /// Also bounds the nesting depth of a property.
    static final int MAX_KEY_CHARS = 2_000;

    static void checkKey(String key, int line) throws RouteFileException {
        if (key.length() > MAX_KEY_CHARS) {
            throw new RouteFileException(
                    line,
                    "the key has %d characters, allowed: %d"
                            .formatted(key.length(), MAX_KEY_CHARS));
        }
    }
}
