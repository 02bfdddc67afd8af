package io.mainstay.head.tcp;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.common.memory.MemoryPool;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpHeaders;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpServerCodec;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.codec.http.websocketx.BinaryWebSocketFrame;
import io.netty.handler.codec.http.websocketx.CloseWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PingWebSocketFrame;
import io.netty.handler.codec.http.websocketx.PongWebSocketFrame;
import io.netty.handler.codec.http.websocketx.TextWebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocket13FrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocketCloseStatus;
import io.netty.handler.codec.http.websocketx.WebSocketFrame;
import io.netty.handler.codec.http.websocketx.WebSocketFrameDecoder;
import io.netty.handler.codec.http.websocketx.WebSocketHandshakeException;
import io.netty.handler.codec.http.websocketx.WebSocketServerHandshaker13;
import io.netty.util.ReferenceCountUtil;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;

/// Accepts the WebSocket upgrade, and then converts between frames and the bytes of the wrapped protocol. Confined to the event loop.
final class WebSocketConnection extends ChannelDuplexHandler implements TcpConnection {
    private static final Logger LOG = LoggerFactory.getLogger(WebSocketConnection.class);

    private enum State {
        HANDSHAKE,
        OPEN,
        CLOSING
    }

    private static final class FrameDecoder extends WebSocket13FrameDecoder {
        FrameDecoder(int maxFrameBytes) {
            super(true, false, maxFrameBytes);
        }

        int bufferedBytes() {
            return actualReadableBytes();
        }
    }

    private final WebSocketEndpoint endpoint;
    private final TcpConnection protocol;
    private final FrameDecoder decoder;
    private State state = State.HANDSHAKE;

    WebSocketConnection(WebSocketEndpoint endpoint, TcpConnection protocol) {
        this.endpoint = endpoint;
        this.protocol = protocol;
        this.decoder = new FrameDecoder(endpoint.maxFrameBytes());
    }

    @Override
    public void addHandlers(ChannelPipeline pipeline) {
        pipeline.addLast(new HttpServerCodec(), new HttpObjectAggregator(0), this);
        protocol.addHandlers(pipeline);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        try {
            if (state == State.HANDSHAKE && message instanceof FullHttpRequest request) {
                onRequest(context, request);
            } else if (state == State.OPEN && message instanceof WebSocketFrame frame) {
                onFrame(context, frame);
            }
        } finally {
            ReferenceCountUtil.release(message);
        }
    }

    private void onRequest(ChannelHandlerContext context, FullHttpRequest request) {
        HttpHeaders headers = request.headers();
        List<String> requested =
                List.of(
                        String.join(",", headers.getAll(HttpHeaderNames.SEC_WEBSOCKET_PROTOCOL))
                                .replace(" ", "")
                                .split(","));
        String subprotocol =
                endpoint.subprotocols().stream()
                        .filter(requested::contains)
                        .findFirst()
                        .orElse(null);
        SocketTrust trust = endpoint.trustOf(headers);
        if (request.decoderResult().isFailure()) {
            reject(context, HttpResponseStatus.BAD_REQUEST, "Malformed HTTP request");
        } else if (!endpoint.paths().contains(new QueryStringDecoder(request.uri()).rawPath())) {
            reject(
                    context,
                    HttpResponseStatus.NOT_FOUND,
                    "Unknown path, allowed: " + endpoint.paths());
        } else if (!"13".equals(headers.get(HttpHeaderNames.SEC_WEBSOCKET_VERSION))) {
            reject(
                    context,
                    HttpResponseStatus.UPGRADE_REQUIRED,
                    "This port requires WebSocket version 13");
        } else if (trust == null) {
            // A browser does not show the response to the page's developer.
            LOG.info(
                    "Rejected WebSocket client {}: origin '{}' is not in the allowed-origins setting of {}",
                    context.channel().remoteAddress(),
                    "%.200s".formatted(headers.get(HttpHeaderNames.ORIGIN)),
                    context.channel().localAddress());
            reject(
                    context,
                    HttpResponseStatus.FORBIDDEN,
                    "The origin is not allowed; add it to the allowed-origins setting of this port");
        } else if (subprotocol == null
                && headers.contains(HttpHeaderNames.SEC_WEBSOCKET_PROTOCOL)) {
            reject(
                    context,
                    HttpResponseStatus.BAD_REQUEST,
                    "Unknown subprotocol, allowed: " + endpoint.subprotocols());
        } else {
            context.channel().attr(SocketTrust.KEY).set(trust);
            upgrade(context, request, subprotocol);
        }
    }

    private void upgrade(
            ChannelHandlerContext context, FullHttpRequest request, @Nullable String subprotocol) {
        if (subprotocol != null) {
            request.headers().set(HttpHeaderNames.SEC_WEBSOCKET_PROTOCOL, subprotocol);
        }
        var handshaker =
                new WebSocketServerHandshaker13(
                        request.uri(), subprotocol, false, endpoint.maxFrameBytes()) {
                    @Override
                    protected WebSocketFrameDecoder newWebsocketDecoder() {
                        return decoder;
                    }
                };
        try {
            state = State.OPEN;
            handshaker
                    .handshake(context.channel(), request)
                    .addListener(ChannelFutureListener.CLOSE_ON_FAILURE);
        } catch (WebSocketHandshakeException invalid) {
            reject(context, HttpResponseStatus.BAD_REQUEST, "Invalid WebSocket upgrade request");
        }
    }

    private void reject(ChannelHandlerContext context, HttpResponseStatus status, String reason) {
        LOG.debug("Rejected WebSocket client {}: {}", context.channel().remoteAddress(), reason);
        state = State.CLOSING;
        TcpServer.trafficOf(context.channel()).onError();
        var response =
                new DefaultFullHttpResponse(
                        HttpVersion.HTTP_1_1, status, Unpooled.copiedBuffer(reason + "\n", UTF_8));
        response.headers()
                .set(HttpHeaderNames.CONTENT_TYPE, HttpHeaderValues.TEXT_PLAIN)
                .set(HttpHeaderNames.SEC_WEBSOCKET_VERSION, "13")
                .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE)
                .setInt(HttpHeaderNames.CONTENT_LENGTH, response.content().readableBytes());
        context.writeAndFlush(response).addListener(ChannelFutureListener.CLOSE);
    }

    private void onFrame(ChannelHandlerContext context, WebSocketFrame frame) {
        switch (frame) {
            case CloseWebSocketFrame _ -> close(context, context.newPromise());
            case PingWebSocketFrame _ ->
                    context.writeAndFlush(new PongWebSocketFrame(frame.content().copy()));
            case PongWebSocketFrame _ -> {}
            default -> context.fireChannelRead(frame.content().retain());
        }
    }

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (!(message instanceof ByteBuf bytes) || !bytes.isReadable()) {
            context.write(message, promise);
        } else if (state != State.OPEN) {
            bytes.release();
            promise.trySuccess();
        } else if (endpoint.prefersText() && ByteBufUtil.isText(bytes, UTF_8)) {
            context.write(new TextWebSocketFrame(bytes), promise);
        } else {
            context.write(new BinaryWebSocketFrame(bytes), promise);
        }
    }

    /// Does not wait until the close frame is written, since the client may have stopped reading.
    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        if (state == State.OPEN && context.channel().isActive()) {
            context.writeAndFlush(new CloseWebSocketFrame(WebSocketCloseStatus.NORMAL_CLOSURE));
        }
        state = State.CLOSING;
        context.close(promise);
    }

    @Override
    public void onShutdown() {
        protocol.onShutdown();
    }

    @Override
    public boolean isAuthenticated() {
        return protocol.isAuthenticated();
    }

    @Override
    public long incompleteInputBytes() {
        return decoder.bufferedBytes() + protocol.incompleteInputBytes();
    }

    @Override
    public @Nullable MemoryPool poolToAwait() {
        return protocol.poolToAwait();
    }

    @Override
    public boolean failForMemory(String reason) {
        return protocol.failForMemory(reason);
    }

    @Override
    public long flowControlledBytes() {
        return protocol.flowControlledBytes();
    }

    @Override
    public long maxUnreadBytes() {
        return protocol.maxUnreadBytes();
    }
}
