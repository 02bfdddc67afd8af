package io.mainstay.head.gateway.upstream;

import io.mainstay.gateway.http.GatewayRequest;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.head.gateway.http1.HopByHopHeaders;
import io.mainstay.head.gateway.http1.Http1MessageReader;
import io.mainstay.head.gateway.http1.Http2HeaderConverter;
import io.mainstay.head.gateway.http1.ResponseHead;
import io.mainstay.head.gateway.upstream.UpstreamFailure.Cause;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.codec.http2.DefaultHttp2DataFrame;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.Http2DataFrame;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2HeadersFrame;
import io.netty.util.ReferenceCountUtil;

import org.jspecify.annotations.Nullable;

/// Carries one request to a service over an HTTP/2 stream.
final class Http2UpstreamStream extends ChannelInboundHandlerAdapter implements UpstreamChannel {

    private final BackendInstance backend;
    private final UpstreamListener listener;
    private final boolean reused;
    private @Nullable ChannelHandlerContext context;
    private boolean responseStarted;
    private boolean finished;

    Http2UpstreamStream(BackendInstance backend, UpstreamListener listener, boolean reused) {
        this.backend = backend;
        this.listener = listener;
        this.reused = reused;
    }

    @Override
    public void handlerAdded(ChannelHandlerContext added) {
        context = added;
    }

    private ChannelHandlerContext context() {
        return io.mainstay.common.Check.present(context, "stream has no channel");
    }

    @Override
    public void sendHead(GatewayRequest request, SendOptions options) {
        HeaderFields fields = request.fields();
        // `TE: trailers` is the only hop-by-hop header that HTTP/2 allows, and gRPC servers require
        // it.
        boolean trailers = fields.listValues("te").contains("trailers");
        HopByHopHeaders.remove(fields);
        Http2Headers headers =
                Http2HeaderConverter.convert(fields)
                        .method(request.method())
                        .path(request.target())
                        .scheme(backend.secure() ? "https" : "http")
                        .authority(options.host().isEmpty() ? backend.authority() : options.host());
        if (trailers) {
            headers.set("te", "trailers");
        }
        context().write(new DefaultHttp2HeadersFrame(headers));
    }

    @Override
    public void sendBody(ByteBuf chunk) {
        context().write(new DefaultHttp2DataFrame(chunk));
    }

    @Override
    public void endRequest() {
        context().write(new DefaultHttp2DataFrame(true));
        context().flush();
    }

    @Override
    public void flush() {
        context().flush();
    }

    @Override
    public boolean isWritable() {
        return context().channel().isWritable();
    }

    @Override
    public void setAutoRead(boolean enabled) {
        context().channel().config().setAutoRead(enabled);
    }

    @Override
    public void abort() {
        finished = true;
        context().close();
    }

    @Override
    public boolean isReused() {
        return reused;
    }

    @Override
    public void startTunnel() {
        // Upgrades are never requested over HTTP/2.
    }

    @Override
    public void channelRead(ChannelHandlerContext from, Object message) {
        if (finished) {
            ReferenceCountUtil.release(message);
        } else if (message instanceof Http2HeadersFrame headers) {
            onHeadersFrame(headers);
        } else if (message instanceof Http2DataFrame data) {
            boolean endStream = data.isEndStream();
            listener.onBody(data.content());
            if (endStream) {
                complete(Http1MessageReader.NO_TRAILERS);
            }
        } else {
            ReferenceCountUtil.release(message);
        }
    }

    private void onHeadersFrame(Http2HeadersFrame frame) {
        HeaderFields fields = Http2HeaderConverter.convert(frame.headers());
        if (responseStarted) {
            complete(fields);
            return;
        }
        CharSequence text = frame.headers().status();
        int status = text == null ? 0 : Integer.parseInt(text.toString());
        if (status < 100) {
            fail(new UpstreamFailure(Cause.BAD_RESPONSE, "sent a response without a status"));
        } else if (status < 200) {
            listener.onInterim(new ResponseHead(status, fields, 0, true, false));
        } else {
            responseStarted = true;
            String length = fields.first("content-length");
            boolean endStream = frame.isEndStream();
            boolean lengthKnown = length != null && length.matches("\\d{1,18}");
            listener.onHead(
                    new ResponseHead(
                            status,
                            fields,
                            endStream
                                    ? 0
                                    : lengthKnown ? Long.parseLong(length) : ResponseHead.CHUNKED,
                            true,
                            false));
            if (endStream) {
                complete(Http1MessageReader.NO_TRAILERS);
            }
        }
    }

    private void complete(HeaderFields trailers) {
        if (!finished) {
            finished = true;
            backend.recordSuccess();
            listener.onComplete(trailers);
        }
    }

    void failForMemory() {
        fail(new UpstreamFailure(Cause.SHED, "sent more than the gateway has memory for"));
        setAutoRead(true);
    }

    private void fail(UpstreamFailure failure) {
        if (!finished) {
            finished = true;
            context().close();
            listener.onFailure(failure);
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext from) {
        listener.onReadComplete();
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext from) {
        if (!finished) {
            listener.onWritabilityChanged(from.channel().isWritable());
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext from) {
        fail(
                new UpstreamFailure(
                        Cause.CLOSED,
                        responseStarted
                                ? "closed the stream in the middle of its response"
                                : "closed the stream before responding"));
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext from, Throwable cause) {
        fail(
                new UpstreamFailure(
                        Cause.CLOSED, "aborted the stream", String.valueOf(cause.getMessage())));
    }
}
