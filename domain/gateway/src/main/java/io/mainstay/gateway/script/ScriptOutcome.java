package io.mainstay.gateway.script;

import io.mainstay.gateway.http.HeaderFields;

import java.util.concurrent.CompletableFuture;

/// The reason why a script has stopped running.
public sealed interface ScriptOutcome {

    /// The script has ended, and the request or response continues.
    record Passed() implements ScriptOutcome {}

    /// The script has called `respond`.
    record Responded(int status, HeaderFields fields, byte[] body) implements ScriptOutcome {}

    /// The script must be resumed once the lookup has completed.
    record Waiting(CompletableFuture<?> lookup) implements ScriptOutcome {}

    /// @param reason for the log only, because it may quote the script's data
    record Failed(int status, String reason) implements ScriptOutcome {}
}
