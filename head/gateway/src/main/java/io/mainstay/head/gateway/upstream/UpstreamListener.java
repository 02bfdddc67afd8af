package io.mainstay.head.gateway.upstream;

import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.head.gateway.http1.ResponseHead;
import io.netty.buffer.ByteBuf;

/// Who has sent a request over a connection and takes the answer. On the event loop of both.
public interface UpstreamListener {

    /// @param connection ready for the request
    void onConnected(UpstreamChannel connection);

    /// An answer before the answer, as `100 Continue`.
    void onInterim(ResponseHead head);

    void onHead(ResponseHead head);

    /// @param chunk the asker's to release
    void onBody(ByteBuf chunk);

    /// The answer is complete; the connection is no longer the asker's.
    ///
    /// @param trailers fields behind the body; to be read only
    void onComplete(HeaderFields trailers);

    /// There will be no (more) answer; the connection is gone. May come before [#onConnected].
    void onFailure(UpstreamFailure failure);

    /// What was read just now is complete: time to send it on.
    void onReadComplete();

    /// Whether more of the request can be written.
    void onWritabilityChanged(boolean writable);
}
