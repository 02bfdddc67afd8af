package io.mainstay.it.rocketmq;

/// A load that runs in the background, with any [RocketMqClientVersion].
public interface VerifiedLoad extends AutoCloseable {
    void begin() throws Exception;

    /// Waits until each kind of send has succeeded a few more times.
    void awaitProgress();

    /// Stops sending, and compares the received messages with the acknowledged ones.
    void verify() throws Exception;

    @Override
    void close();
}
