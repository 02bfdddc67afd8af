package io.mainstay.configuration.properties;

/// Signals a YAML or properties file that cannot be parsed at all.
public final class PropertyFileException extends Exception {
    private static final long serialVersionUID = 1L;

    private final int line;

    /// @param line the 1-based line; 0 if the error has no particular line
    public PropertyFileException(int line, String message) {
        super(message);
        this.line = line;
    }

    public int line() {
        return line;
    }
}
