package io.mainstay.head.tcp;

import io.mainstay.common.memory.MemoryPool;
import io.netty.channel.ChannelPipeline;

import org.jspecify.annotations.Nullable;

/// One client connection of a binary protocol. Confined to its event loop.
///
/// The server limits the memory of every connection with [LoginGuard] and [BufferGuard]. A protocol
/// supplies what only it knows by overriding [#isAuthenticated] and [#incompleteInputBytes].
public interface TcpConnection {

    /// Adds the protocol's handlers. The TLS handler is already in the pipeline.
    void addHandlers(ChannelPipeline pipeline);

    /// Called when the node stops. Notifies the client if the protocol allows it, and closes the
    /// socket promptly.
    void onShutdown();

    /// Whether the client has logged in, or needs no login. Until then it gets little time and
    /// little memory. Not called again once it has returned true.
    default boolean isAuthenticated() {
        return true;
    }

    /// Returns the time from the accept until the client must be [authenticated][#isAuthenticated].
    default long loginTimeoutSeconds() {
        return LoginGuard.DEFAULT_TIMEOUT_SECONDS;
    }

    /// Returns the buffered input that cannot be handled until the client sends or reads more.
    /// Called after each read from the socket.
    default long incompleteInputBytes() {
        return 0;
    }

    /// Returns the output that the protocol holds until the client allows it to be sent.
    default long queuedOutputBytes() {
        return 0;
    }

    /// Returns the output that the protocol limits with its own flow control, such as deliveries to
    /// a consumer. It does not count as unread, so a slow consumer is neither throttled nor closed.
    default long flowControlledBytes() {
        return 0;
    }

    /// Whether other clients wait for [memory][TcpServer#responses] that this one's responses hold.
    default boolean blocksResponses() {
        return false;
    }

    /// Returns the pool that must have room before more input is read, if there is one. Called after
    /// each read from the socket. The pool must empty without further input.
    default @Nullable MemoryPool poolToAwait() {
        return null;
    }

    /// Returns the unread output above which the client's input is not read. The server's own limit
    /// applies if it is lower. It is high, because some clients do not read while they write.
    default long maxUnreadBytes() {
        return Long.MAX_VALUE;
    }

    /// Sends the protocol's error for exhausted memory, and then closes the connection.
    ///
    /// @return false if the protocol has no such error, in which case the caller closes the socket
    default boolean failForMemory(String reason) {
        return false;
    }

    /// Returns the pool to which the protocol itself charges its input and output, if it does.
    default @Nullable MemoryPool ownBufferPool() {
        return null;
    }

    /// Whether the connection streams its data with backpressure, and so needs no [BufferGuard].
    default boolean isStreaming() {
        return false;
    }
}
