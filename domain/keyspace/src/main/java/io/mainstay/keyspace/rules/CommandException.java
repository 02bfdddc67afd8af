package io.mainstay.keyspace.rules;

import io.mainstay.keyspace.api.Reply;

/// Ends one command with an error, and undoes its writes. A script or transaction continues.
public final class CommandException extends RuntimeException {

    private static final long serialVersionUID = 1;

    /// @param message starts with the error code
    public CommandException(String message) {
        super(message, null, false, false);
    }

    /// Returns an error with the code `ERR`.
    public static CommandException of(String reason) {
        return new CommandException("ERR " + reason);
    }

    public static CommandException syntax() {
        return of("syntax error");
    }

    public static CommandException noSuchKey() {
        return of("no such key");
    }

    public static CommandException wrongType() {
        return new CommandException(
                "WRONGTYPE Operation against a key holding the wrong kind of value");
    }

    public static CommandException wrongArity(String command) {
        return of("wrong number of arguments for '" + command + "' command");
    }

    public Reply.Failure reply() {
        return new Reply.Failure(String.valueOf(getMessage()));
    }
}
