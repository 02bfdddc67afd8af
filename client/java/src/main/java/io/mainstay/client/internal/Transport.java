package io.mainstay.client.internal;

import io.mainstay.registry.v1.ClientFrame;
import io.mainstay.registry.v1.ServerFrame;

/// Opens the bidirectional streams on which the service registry client exchanges frames with
/// nodes.
public interface Transport extends AutoCloseable {

    /// Starts connecting. `listener` is called on the event loop, at the latest when the stream
    /// closes.
    Stream open(String address, Listener listener);

    /// Closes all streams.
    @Override
    void close();

    /// One connection attempt and the resulting stream.
    interface Stream {
        /// Sends the frame once connected. Does nothing after the stream has closed.
        void send(ClientFrame frame);

        /// Half-closes the stream: the client sends no more frames.
        void finish();

        /// Closes the stream immediately, without further calls to the listener.
        void abandon();
    }

    interface Listener {
        void received(ServerFrame frame);

        /// @param rejected whether the node rejected this client, so that a quick retry is
        ///     pointless
        /// @param reason the error message
        void ended(boolean rejected, String reason);
    }
}
