package io.mainstay.rocketmq.pop;

import io.mainstay.common.memory.ResponseScheduler;
import io.mainstay.rocketmq.api.MessageFilter;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/// A request for messages from any queue of a topic.
///
/// @param invisibleMs ignored for a push consumer
/// @param push `null` for a simple consumer
public record ReceiveRequest(
        MessageFilter filter,
        int maxMessages,
        long invisibleMs,
        long waitMs,
        @Nullable Push push,
        Response response) {
    /// @param permit acquired before large messages are taken; the caller closes it
    /// @param encoder runs the caller's handling of the result, and later tasks after it
    public record Response(ResponseScheduler.Permit permit, Executor encoder) {}

    /// A consumer whose messages stay invisible while it is connected.
    ///
    /// @param attemptId repeated by a client that got no response; may be empty
    /// @param isConnected called on any thread
    public record Push(String attemptId, BooleanSupplier isConnected) {}
}
