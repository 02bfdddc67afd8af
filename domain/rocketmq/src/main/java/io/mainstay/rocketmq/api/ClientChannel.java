package io.mainstay.rocketmq.api;

import java.util.concurrent.CompletableFuture;

/// The broker's way to a connected client. Called on any thread; no method may block.
public interface ClientChannel {
    /// Asks a producer for the outcome of a transaction.
    ///
    /// @return false if the client cannot take a request now
    boolean checkTransaction(StoredMessage half);

    /// Notifies a consumer that its group has other members now.
    default void onMembersChanged(String group) {}

    /// Whether the client has connected to the VIP port, to which it sends no heartbeats.
    default boolean isVip() {
        return false;
    }

    /// Sends a request of the remoting protocol, and returns the response. Both are whole frames.
    default CompletableFuture<byte[]> request(byte[] frame) {
        return CompletableFuture.failedFuture(
                BrokerException.invalid("The client does not use the remoting protocol"));
    }
}
