package io.mainstay.gateway.file;

/// One property of a file.
///
/// @param key flat, as Spring has it: `spring.cloud.gateway.routes[0].uri`
/// @param value as Spring loads it: YAML's `on` is `true`
/// @param rawValue the value before that conversion
/// @param line of the value, from 1
record PropertyEntry(String key, String value, String rawValue, int line) {

    /// Bounds the depth of a property, too.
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
