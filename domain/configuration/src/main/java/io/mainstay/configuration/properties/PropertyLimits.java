package io.mainstay.configuration.properties;

/// Bounds the size of a file after its aliases are expanded.
///
/// @param maxChars the max total length of keys and values
/// @param advice appended to the error message
public record PropertyLimits(long maxValues, long maxChars, String advice) {
    /// Returns the cost of a value towards `maxChars`. Each comma may produce another string.
    public static long chars(String value) {
        return value.length() + 40 * value.chars().filter(c -> c == ',').count();
    }

    void check(long values, long chars, int line) throws PropertyFileException {
        if (values > maxValues || chars > maxChars) {
            throw new PropertyFileException(
                    line,
                    "the file expands to more than %,d values or %,d characters%s"
                            .formatted(maxValues, maxChars, advice));
        }
    }
}
