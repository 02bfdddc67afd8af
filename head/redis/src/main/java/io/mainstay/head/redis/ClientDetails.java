package io.mainstay.head.redis;

import io.mainstay.keyspace.api.Reply;

import org.jspecify.annotations.Nullable;

import java.util.regex.Pattern;

/// The fields of `CLIENT LIST` that have no effect on commands. Confined to the event loop.
final class ClientDetails {
    private static final Pattern VALID_NAME = Pattern.compile("[!-~]{0,1024}");

    final long id;
    final long connectedNanos;
    String name = "";
    String library = "";
    String libraryVersion = "";
    String lastCommand = "NULL";
    long lastCommandNanos;

    ClientDetails(long id, long nowNanos) {
        this.id = id;
        this.connectedNanos = nowNanos;
        this.lastCommandNanos = nowNanos;
    }

    /// Returns the error for a value that would break the format of `CLIENT LIST`, or null.
    static @Nullable Reply validate(String subject, String value) {
        return VALID_NAME.matcher(value).matches()
                ? null
                : Replies.error(
                        subject
                                + " cannot contain spaces, newlines or special characters, or exceed 1024 bytes.");
    }

    void onCommand(String command, long nowNanos) {
        lastCommand = command;
        lastCommandNanos = nowNanos;
    }

    String displayName() {
        return name.isEmpty() ? (library + " " + libraryVersion).strip() : name;
    }
}
