package io.mainstay.gateway.script;

import io.mainstay.gateway.token.JwtRule;
import io.mainstay.keyspace.api.Reply;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/// The services that a script uses for one request. Called on its event loop, and never blocks.
public interface ScriptLookups {

    /// The result of verifying a JWT.
    sealed interface JwtCheck {
        /// @param claims a JSON object
        record Verified(String claims) implements JwtCheck {}

        record Rejected(String reason) implements JwtCheck {}

        /// @param download completes when the issuer's keys have been fetched again
        record UnknownKey(Supplier<CompletableFuture<?>> download) implements JwtCheck {}
    }

    JwtCheck verify(String token, JwtRule rule, long nowMs);

    /// Runs a read on the script's database. A timeout or any other failure is an error reply.
    CompletableFuture<Reply> read(GatewayScript script, byte[][] command);

    /// Returns the request body, or `null` if it is larger than `maxBytes`.
    CompletableFuture<byte @Nullable []> body(int maxBytes);
}
