package io.mainstay.kernel.peer;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.timeout.IdleStateEvent;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.slf4j.event.Level;

import java.util.concurrent.TimeUnit;

import javax.net.ssl.SSLException;

/// Handles a connection that another node opened: first its hello, then its requests. Responses
/// return on the same connection. Confined to the event loop.
final class InboundPeerConnection extends SimpleChannelInboundHandler<ByteBuf> {

    private static final Logger LOG = LoggerFactory.getLogger(InboundPeerConnection.class);

    private final TcpPeerLink link;
    private final PeerLimits limits;
    private final RejectedConnectionLog rejectionLog;
    private volatile @Nullable PeerHello hello;

    /// Set together with `hello`.
    private @Nullable LaneHandler laneHandler;

    InboundPeerConnection(TcpPeerLink link, PeerLimits limits, RejectedConnectionLog rejectionLog) {
        this.link = link;
        this.limits = limits;
        this.rejectionLog = rejectionLog;
    }

    @Override
    public void channelActive(ChannelHandlerContext context) {
        context.executor()
                .schedule(
                        () -> {
                            if (hello == null) {
                                context.close();
                            }
                        },
                        limits.handshakeTimeout().toMillis(),
                        TimeUnit.MILLISECONDS);
    }

    @Override
    protected void channelRead0(ChannelHandlerContext context, ByteBuf frame) {
        if (hello == null || laneHandler == null) {
            onHello(context, frame);
        } else if (frame.isReadable()) {
            laneHandler.onRequest(hello.from(), PeerFraming.copy(frame), context.channel());
        } else {
            PeerFraming.sendHeartbeat(context);
        }
    }

    private void onHello(ChannelHandlerContext context, ByteBuf frame) {
        PeerHello caller = PeerHello.decode(frame);
        if (caller == null) {
            rejectionLog.log(Level.WARN, context.channel(), "was rejected: not a Mainstay node");
            context.close();
            return;
        }
        PeerLane lane = PeerLane.of(caller.lane());
        String rejection = link.rejectionReason(caller, lane, context.channel());
        if (rejection != null || lane == null) {
            // A joining or starting node may connect before this node is ready for it.
            boolean early = link.isEarly(caller);
            rejectionLog.log(
                    early ? Level.INFO : Level.WARN,
                    context.channel(),
                    "was rejected: " + rejection);
            context.writeAndFlush(PeerHello.encodeRejection(String.valueOf(rejection)))
                    .addListener(ChannelFutureListener.CLOSE);
            return;
        }
        laneHandler = link.laneHandler(lane);
        hello = caller;
        PeerFraming.raiseFrameLimit(
                context.pipeline(),
                lane.equals(PeerLane.JOIN) ? JoinClient.MAX_REQUEST_BYTES : limits.frameBytes());
        link.onHelloAccepted(lane, caller.from(), context.channel());
    }

    /// Applies backpressure: stops reading requests while the peer does not read its responses.
    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        context.channel().config().setAutoRead(context.channel().isWritable());
    }

    /// Closes an idle connection. A live peer sends heartbeats more often than the idle timeout.
    @Override
    public void userEventTriggered(ChannelHandlerContext context, Object event) {
        if (event instanceof IdleStateEvent) {
            context.close();
        }
    }

    /// Closes the connection if the remote node is no longer a peer. Callable on any thread.
    void recheck(ChannelHandlerContext context) {
        PeerHello caller = hello;
        if (caller != null
                && link.rejectionReason(caller, PeerLane.of(caller.lane()), context.channel())
                        != null) {
            context.close();
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        if (hello == null && cause.getCause() instanceof SSLException) {
            rejectionLog.log(
                    Level.INFO,
                    context.channel(),
                    "failed in the TLS handshake: the client aborted or does not trust this node's certificate");
            context.close();
            return;
        }
        LOG.info(
                "Connection from {} closed: {}",
                hello == null ? context.channel().remoteAddress() : link.displayName(hello.from()),
                cause.toString());
        context.close();
    }
}
