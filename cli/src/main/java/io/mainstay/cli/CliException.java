package io.mainstay.cli;

/// Fails a command with an error message and an exit code. The message is printed after `mainstay:
/// `, so it starts in lower case.
public final class CliException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private final int exitCode;
    private final String errorCode;

    public CliException(int exitCode, String message) {
        this(exitCode, message, "");
    }

    CliException(int exitCode, String message, String errorCode) {
        super(message);
        this.exitCode = exitCode;
        this.errorCode = errorCode;
    }

    public CliException(int exitCode, String message, Throwable cause) {
        super(message, cause);
        this.exitCode = exitCode;
        this.errorCode = "";
    }

    /// Returns the `code` of the node's error response; empty if there is none.
    public String errorCode() {
        return errorCode;
    }

    public int exitCode() {
        return exitCode;
    }

    /// Returns whether a read that failed this way may succeed after a failover or a restart.
    public boolean isRetriable() {
        return exitCode == ExitCode.FAILED
                || exitCode == ExitCode.CANNOT_CONNECT
                || exitCode == ExitCode.TIMEOUT;
    }
}
