package io.mainstay.common;

import java.io.IOException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/// The result of a request to replicated state. Each head maps the failures to its protocol in one place.
///
/// @param <T> the value on success
public sealed interface Result<T> {

    /// The write is durable and applied, or the read was served.
    record Applied<T>(T value) implements Result<T> {}

    /// The request had no effect and never will.
    ///
    /// @param message says what was rejected and what is allowed
    record Rejected<T>(Reason reason, String message) implements Result<T> {

        public Kind kind() {
            return reason.kind();
        }
    }

    /// The write may or may not be applied. A read never has this result.
    record Unknown<T>(String message) implements Result<T> {}

    /// The reason of a rejection. A domain defines its own where a protocol needs more than the [Kind].
    interface Reason {

        Kind kind();

        /// The error code of the admin API.
        String code();
    }

    /// The classes of rejections that every protocol distinguishes.
    enum Kind implements Reason {
        /// The request is wrong, and a retry will not help.
        INVALID,
        NOT_FOUND,
        /// The present state does not allow the request.
        CONFLICT,
        /// A limit or a quota is reached.
        LIMIT,
        /// There is no leader, the node is overloaded or stopping, or the disk is full. A retry may succeed.
        UNAVAILABLE;

        @Override
        public Kind kind() {
            return this;
        }

        @Override
        public String code() {
            return name();
        }
    }

    /// The value of a write that returns nothing.
    enum Empty {
        VALUE
    }

    Result<Empty> DONE = new Applied<>(Empty.VALUE);

    /// Returns a state machine's own result, or the failure that kept the command from reaching it.
    static <T> Result<T> flatten(Result<Result<T>> result) {
        return result.flatMap(reply -> reply);
    }

    default boolean isApplied() {
        return this instanceof Applied;
    }

    default boolean isRejectedAs(Kind kind) {
        return this instanceof Rejected<T> rejected && rejected.kind() == kind;
    }

    /// Whether the same request may succeed later. After an [Unknown] result, retry only an idempotent one.
    default boolean isRetriable() {
        return this instanceof Unknown || isRejectedAs(Kind.UNAVAILABLE);
    }

    /// Returns the message of a failure; empty on success.
    default String message() {
        return "";
    }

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
    /// Not for a write whose caller must know whether it may be applied.
    default void complete(CompletableFuture<T> future) {
        if (this instanceof Applied<T>(T value)) {
            future.complete(value);
        } else {
            future.completeExceptionally(new IOException(message()));
        }
    }

    /// Converts the value, and keeps a failure.
    default <U> Result<U> map(Function<T, U> convert) {
        return flatMap(value -> new Applied<>(convert.apply(value)));
    }

    /// Continues with the value, and keeps a failure.
    default <U> Result<U> flatMap(Function<T, Result<U>> next) {
        return switch (this) {
            case Applied<T>(T value) -> next.apply(value);
            case Rejected<T>(Reason reason, String message) -> new Rejected<>(reason, message);
            case Unknown<T>(String message) -> new Unknown<>(message);
        };
    }
}
