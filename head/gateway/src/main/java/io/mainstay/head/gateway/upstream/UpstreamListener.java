package io.mainstay.head.gateway.upstream;

import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.head.gateway.http1.ResponseHead;
import io.netty.buffer.ByteBuf;

/// Receives the events of one upstream request, from the connect to the end of the response. Called
/// on the event loop that the client and upstream connections share.
public interface UpstreamListener {

    /// @param connection ready to send the request
    void onConnected(UpstreamChannel connection);

    /// Called for an interim response, such as `100 Continue`.
    void onInterim(ResponseHead head);

    void onHead(ResponseHead head);

    /// @param chunk the listener must release it
    void onBody(ByteBuf chunk);

    /// Called when the response is complete. The listener must not use the connection afterwards.
    ///
    /// @param trailers the headers after the body; must not be modified
    void onComplete(HeaderFields trailers);

    /// Called when the connection is lost and no more of the response will arrive. May be called
    /// before [#onConnected].
    void onFailure(UpstreamFailure failure);

    /// Called at the end of a read, when the received bytes should be flushed to the client.
    void onReadComplete();

    /// Reports whether more of the request can be written.
    void onWritabilityChanged(boolean writable);
}
