package io.mainstay.kernel.runtime;

import io.mainstay.kernel.group.ProposalOutcome.Reason;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// The result of a write or a read of a [ReplicatedService].
///
/// @param <T> the state machine's reply, or the response to a query
public sealed interface Result<T> {

    /// The write is durable and applied, or the read was served.
    record Applied<T>(T value) implements Result<T> {}

    /// The request had no effect and never will; a retry is safe.
    record Rejected<T>(Reason reason, String message) implements Result<T> {}

    /// The write may or may not be applied. A read never has this result.
    record Unknown<T>(String message) implements Result<T> {}

    /// Returns the value, or the domain's outcome for the message of a failure.
    default T orElse(Function<String, T> rejected, Function<String, T> unknown) {
        return switch (this) {
            case Applied<T>(T value) -> value;
            case Rejected<T>(var _, String message) -> rejected.apply(message);
            case Unknown<T>(String message) -> unknown.apply(message);
        };
    }

    /// Returns the value, or `failed` if the request was rejected or its result is unknown.
    default T orElse(T failed) {
        return this instanceof Applied<T>(T value) ? value : failed;
    }

    /// Completes the future with the value, or with an [IOException] that has the failure's message.
    default void complete(CompletableFuture<T> future) {
        switch (this) {
            case Applied<T>(T value) -> future.complete(value);
            case Rejected<T>(var _, String message) ->
                    future.completeExceptionally(new IOException(message));
            case Unknown<T>(String message) ->
                    future.completeExceptionally(new IOException(message));
        }
    }

    /// Converts the value, and keeps a failure.
    default <U> Result<U> map(Function<T, U> convert) {
        return switch (this) {
            case Applied<T>(T value) -> new Applied<>(convert.apply(value));
            case Rejected<T>(Reason reason, String message) -> new Rejected<>(reason, message);
            case Unknown<T>(String message) -> new Unknown<>(message);
        };
    }
}
