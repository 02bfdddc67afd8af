package io.mainstay.head.gateway.upstream;

import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.head.gateway.http1.BadMessageException;
import io.mainstay.head.gateway.http1.ChunkedBodyWriter;
import io.mainstay.head.gateway.http1.Http1MessageReader;
import io.mainstay.head.gateway.http1.HttpHeadWriter;
import io.mainstay.head.gateway.http1.ResponseHead;
import io.mainstay.head.gateway.upstream.UpstreamFailure.Cause;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;

import org.jspecify.annotations.Nullable;

/// One HTTP/1.1 connection to a service. Carries one request at a time, and is reused if both the
/// request and the response were complete.
public final class Http1UpstreamConnection extends ChannelInboundHandlerAdapter
        implements Http1MessageReader.ReadListener, UpstreamChannel {

    private final BackendInstance backend;
    private final UpstreamConnectionPool pool;
    private final Http1MessageReader reader = new Http1MessageReader(this);
    private @Nullable ChannelHandlerContext context;
    private @Nullable UpstreamListener listener;
    private boolean headRequest;
    private boolean keepAlive;
    private boolean interim;
    private boolean responseStarted;
    private boolean requestComplete;
    private boolean chunked;
    private @Nullable HeaderFields pendingTrailers;
    private boolean tunnel;
    private int requests;
    private long idleSinceNanos;

    Http1UpstreamConnection(BackendInstance backend, UpstreamConnectionPool pool) {
        this.backend = backend;
        this.pool = pool;
    }

    public BackendInstance backend() {
        return backend;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        context = added;
    }

    public ChannelHandlerContext context() {
        return io.mainstay.common.Check.present(context, "connection has no channel");
    }

    boolean isActive() {
        return context != null && context.channel().isActive();
    }

    @Override
    public boolean isReused() {
        return requests > 1;
    }

    long idleSinceNanos() {
        return idleSinceNanos;
    }

    void markIdle(long nanos) {
        idleSinceNanos = nanos;
    }

    /// Treats a preconnected connection as reused, because the service may close it before its
    /// first request.
    void markPreconnected() {
        requests = 1;
    }

    void assign(UpstreamListener next) {
        listener = next;
        requests++;
        responseStarted = false;
        requestComplete = false;
        pendingTrailers = null;
        keepAlive = false;
    }

    @Override
    public void sendHead(GatewayRequest request, SendOptions options) {
        headRequest = request.method().equals("HEAD");
        chunked = options.chunked();
        HttpHeadWriter head =
                pool.headWriter()
                        .requestLine(request.method(), request.target())
                        .header(
                                "Host",
                                options.host().isEmpty() ? backend.authority() : options.host())
                        .headers(request.fields(), options.hasHopByHopHeaders());
        if (options.upgrade()) {
            head.header("Connection", "Upgrade").header("Upgrade", "websocket");
        }
        if (chunked) {
            head.chunked();
        }
        write(head.finish(context().alloc()));
    }

    private void write(ByteBuf bytes) {
        context().write(bytes, context().voidPromise());
    }

    @Override
    public void sendBody(ByteBuf chunk) {
        if (chunked) {
            ChunkedBodyWriter.write(context(), chunk);
        } else {
            write(chunk);
        }
    }

    @Override
    public void flush() {
        context().flush();
    }

    @Override
    public void endRequest() {
        if (chunked) {
            ChunkedBodyWriter.end(context(), Http1MessageReader.NO_TRAILERS);
        }
        requestComplete = true;
    }

    @Override
    public boolean isWritable() {
        return context().channel().isWritable();
    }

    @Override
    public void setAutoRead(boolean enabled) {
        if (context().channel().config().isAutoRead() != enabled) {
            context().channel().config().setAutoRead(enabled);
        }
    }

    @Override
    public void abort() {
        listener = null;
        context().close();
    }

    @Override
    public void startTunnel() {
        tunnel = true;
    }

    @Override
    public void channelRead(ChannelHandlerContext from, Object message) {
        ByteBuf in = (ByteBuf) message;
        UpstreamListener current = listener;
        if (current == null) {
            // Unsolicited bytes must not become the response to the next request.
            in.release();
            from.close();
            return;
        }
        if (tunnel) {
            current.onBody(in);
            return;
        }
        try {
            reader.read(in);
            if (tunnel && in.isReadable()) {
                current.onBody(in.readRetainedSlice(in.readableBytes()));
            }
            if (pendingTrailers != null) {
                // Bytes after the end of a response must not become the next response.
                finish(!in.isReadable());
            }
        } catch (BadMessageException e) {
            fail(
                    new UpstreamFailure(
                            Cause.BAD_RESPONSE,
                            "sent an invalid HTTP response",
                            String.valueOf(e.getMessage())));
        } finally {
            in.release();
        }
    }

    @Override
    public long onHead(byte[] bytes, int end) throws BadMessageException {
        ResponseHead head = ResponseHead.parse(bytes, end, headRequest);
        UpstreamListener current = listener;
        interim = head.status() < 200 && head.status() != 101;
        if (current != null) {
            if (interim) {
                current.onInterim(head);
            } else {
                responseStarted = true;
                keepAlive = head.keepAlive();
                current.onHead(head);
            }
        }
        return head.length();
    }

    @Override
    public void onBody(ByteBuf chunk) {
        UpstreamListener current = listener;
        if (current == null) {
            chunk.release();
        } else {
            current.onBody(chunk);
        }
    }

    @Override
    public void onMessageEnd(HeaderFields trailers) {
        if (interim || tunnel) {
            return;
        }
        pendingTrailers = trailers;
    }

    /// Returns the connection to the pool before notifying the listener, so that the client's next
    /// request can reuse it.
    private void finish(boolean clean) {
        UpstreamListener current = listener;
        HeaderFields trailers = pendingTrailers;
        boolean reusable = clean && requestComplete && keepAlive && isActive();
        listener = null;
        pendingTrailers = null;
        backend.recordSuccess();
        if (reusable) {
            pool.release(this);
        } else {
            context().close();
        }
        if (current != null && trailers != null) {
            current.onComplete(trailers);
        }
    }

    @Override
    public boolean isPaused() {
        return listener == null || tunnel || pendingTrailers != null;
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext from) {
        UpstreamListener current = listener;
        if (current != null) {
            current.onReadComplete();
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext from) {
        UpstreamListener current = listener;
        if (current != null) {
            current.onWritabilityChanged(from.channel().isWritable());
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext from) {
        UpstreamListener current = listener;
        if (current == null) {
            pool.onConnectionClosed(this);
        } else if (!tunnel && responseStarted && reader.onConnectionClosed()) {
            finish(false);
        } else {
            fail(
                    new UpstreamFailure(
                            Cause.CLOSED,
                            responseStarted
                                    ? "closed the connection in the middle of its response"
                                    : "closed the connection before responding"));
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext from, Throwable cause) {
        fail(
                new UpstreamFailure(
                        Cause.CLOSED,
                        "aborted the connection",
                        String.valueOf(cause.getMessage())));
    }

    private void fail(UpstreamFailure failure) {
        UpstreamListener current = listener;
        listener = null;
        context().close();
        if (current != null) {
            current.onFailure(failure);
        }
    }
}
