package io.mainstay.rocketmq.pop;

import io.mainstay.rocketmq.api.MessageFilter;

import org.jspecify.annotations.Nullable;

import java.util.function.BooleanSupplier;

/// A request for messages from any queue of a topic.
///
/// @param invisibleMs ignored for a push consumer
/// @param push `null` for a simple consumer
public record ReceiveRequest(
        MessageFilter filter, int maxMessages, long invisibleMs, long waitMs, @Nullable Push push) {
    /// A consumer whose messages stay invisible while it is connected.
    ///
    /// @param attemptId repeated by a client that got no response; may be empty
    /// @param isConnected called on any thread
    public record Push(String attemptId, BooleanSupplier isConnected) {}
}
