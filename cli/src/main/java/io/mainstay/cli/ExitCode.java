package io.mainstay.cli;

import java.util.Map;
import java.util.TreeMap;

/// The exit codes of every command; scripts may rely on them.
public final class ExitCode {
    public static final int OK = 0;

    /// A check failed, the node is unhealthy, or it responded with a server error.
    public static final int FAILED = 1;

    /// The command line or one of its values is invalid.
    public static final int USAGE = 2;

    public static final int CANNOT_CONNECT = 3;

    /// Credentials are missing, wrong, or lack a permission.
    public static final int AUTH = 4;

    public static final int NOT_FOUND = 5;

    /// The resource already exists, or conflicts with a newer registration, a port in use or
    /// another node.
    public static final int CONFLICT = 6;

    public static final int TIMEOUT = 7;

    /// SIGINT. The JVM itself exits with this code.
    public static final int INTERRUPTED = 130;

    private ExitCode() {}

    /// Returns the meaning of each exit code, in ascending order.
    public static Map<Integer, String> descriptions() {
        return new TreeMap<>(
                Map.of(
                        OK, "Success.",
                        FAILED, "A check failed, or the node is unhealthy or reported an error.",
                        USAGE, "Invalid command line or value.",
                        CANNOT_CONNECT, "Cannot connect to the node.",
                        AUTH, "Credentials are missing, wrong, or lack a permission.",
                        NOT_FOUND, "Not found.",
                        CONFLICT, "Already exists, or conflicts with the current state.",
                        TIMEOUT, "Timeout.",
                        INTERRUPTED, "Interrupted."));
    }

    /// Returns the exit code for an HTTP error status.
    public static int ofStatus(int status) {
        return switch (status) {
            case 401, 403 -> AUTH;
            case 404, 410 -> NOT_FOUND;
            case 409, 412 -> CONFLICT;
            case 408, 504 -> TIMEOUT;
            case 400, 413, 414, 415, 422 -> USAGE;
            default -> FAILED;
        };
    }
}
