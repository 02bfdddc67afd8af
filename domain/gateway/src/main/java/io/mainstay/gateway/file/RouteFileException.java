package io.mainstay.gateway.file;

/// Signals a route file that cannot be parsed at all.
final class RouteFileException extends Exception {
    private static final long serialVersionUID = 1L;

    private final int line;

    /// @param line the 1-based line; 0 if the error has no particular line
    RouteFileException(int line, String message) {
        super(message);
        this.line = line;
    }

    int line() {
        return line;
    }
}
