package io.mainstay.configuration.properties;

/// One flattened property of a YAML or properties file.
///
/// @param key the flat key in Spring's notation: `spring.cloud.gateway.routes[0].uri`
/// @param typedValue the string, boolean or number that Spring loads: YAML's `on` is `true`
/// @param rawValue the value before that conversion
/// @param line the 1-based line of the value
public record PropertyEntry(String key, Object typedValue, String rawValue, int line) {

    /// Also bounds the nesting depth of a property.
    static final int MAX_KEY_CHARS = 2_000;

    public String value() {
        return typedValue.toString();
    }

    static void checkKey(String key, int line) throws PropertyFileException {
        if (key.length() > MAX_KEY_CHARS) {
            throw new PropertyFileException(
                    line,
                    "the key has %d characters, allowed: %d"
                            .formatted(key.length(), MAX_KEY_CHARS));
        }
    }
}
