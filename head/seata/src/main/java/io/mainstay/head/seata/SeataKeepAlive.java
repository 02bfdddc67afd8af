package io.mainstay.head.seata;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.timeout.IdleStateEvent;
import io.netty.handler.timeout.IdleStateHandler;

import java.util.function.BooleanSupplier;

/// Sends unsolicited heartbeat responses while a client waits for a response.
///
/// Seata's client disconnects 15 s after its last read, but sends a heartbeat only 10 s after its
/// last write. A slow request that follows a pause of 5 to 10 s would therefore lose its response.
final class SeataKeepAlive extends IdleStateHandler {

    private static final int INTERVAL_SECONDS = 2;

    private static final SeataFrame HEARTBEAT =
            new SeataFrame(
                    SeataFrame.HEARTBEAT_RESPONSE, SeataFrame.SEATA, (byte) 0, 0, new byte[0]);

    private final BooleanSupplier hasRequestsInFlight;

    SeataKeepAlive(BooleanSupplier hasRequestsInFlight) {
        super(0, INTERVAL_SECONDS, 0);
        this.hasRequestsInFlight = hasRequestsInFlight;
    }

    @Override
    protected void channelIdle(ChannelHandlerContext context, IdleStateEvent event) {
        if (hasRequestsInFlight.getAsBoolean() && context.channel().isWritable()) {
            ByteBuf out = context.alloc().buffer(SeataFrame.HEADER_BYTES);
            HEARTBEAT.write(out);
            context.writeAndFlush(out);
        }
    }
}
