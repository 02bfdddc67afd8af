package io.mainstay.client.internal;

import io.mainstay.configuration.v1.WatchRequest;
import io.mainstay.configuration.v1.WatchResponse;

/// Carries the calls of a [DocumentLink], one at a time.
public interface DocumentTransport extends AutoCloseable {
    /// Starts a call, and cancels the previous one. One method of the listener is called later, on the
    /// event loop, unless the call is cancelled.
    void watch(String address, WatchRequest request, Listener listener);

    /// Cancels the call and closes its connection.
    @Override
    void close();

    interface Listener {
        void onResponse(WatchResponse response);

        /// @param rejected whether the node rejected this client
        void onFailure(boolean rejected, String reason);
    }
}
