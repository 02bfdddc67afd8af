package io.mainstay.gateway.file;

/// A file that cannot be read at all.
final class RouteFileException extends Exception {
    private static final long serialVersionUID = 1L;

    private final int line;

    /// @param line from 1; 0: none in particular
    RouteFileException(int line, String message) {
        super(message);
        this.line = line;
    }

    int line() {
        return line;
    }
}
