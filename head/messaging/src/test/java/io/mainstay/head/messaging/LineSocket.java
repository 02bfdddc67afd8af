package io.mainstay.head.messaging;

import static java.nio.charset.StandardCharsets.US_ASCII;

import io.mainstay.access.api.ClientProtocol;
import io.mainstay.common.memory.JvmMemory;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.head.base.Authenticator;
import io.mainstay.messaging.api.PublishAlarm;
import io.mainstay.messaging.client.ClientException;
import io.mainstay.messaging.client.ClientQuotas;
import io.mainstay.messaging.client.ClientServices;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.ByteToMessageDecoder;
import io.netty.handler.codec.CorruptedFrameException;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// A connection in virtual time that never logs in, for a protocol with one frame per line.
///
/// The line `wait` awaits [#pending], and `malformed` fails in the decoder. Others are echoed.
final class LineSocket extends MessagingSocket {
    private static final int STEP_MS = 50;

    final EmbeddedChannel socket = new EmbeddedChannel();
    final CompletableFuture<String> pending = new CompletableFuture<>();
    private final LineDecoder decoder = new LineDecoder();
    private final PublishAlarm alarm;

    private static final class LineDecoder extends ByteToMessageDecoder {
        @Override
        protected void decode(ChannelHandlerContext context, ByteBuf in, List<Object> out) {
            int length = in.bytesBefore((byte) '\n');
            if (length >= 0) {
                String line = in.readCharSequence(length + 1, US_ASCII).toString().strip();
                if (line.equals("malformed")) {
                    throw new CorruptedFrameException("bad line");
                }
                out.add(line);
            }
        }

        int bufferedBytes() {
            return actualReadableBytes();
        }
    }

    LineSocket() {
        this(newMemory(), PublishAlarm.never());
    }

    LineSocket(MemoryTree memory, PublishAlarm alarm) {
        super(newListener(memory, alarm));
        this.alarm = alarm;
        socket.freezeTime();
        addHandlers(socket.pipeline());
    }

    static MemoryTree newMemory() {
        return new MemoryTree(JvmMemory.ofHeap(1 << 30), 0);
    }

    private static MessagingListener newListener(MemoryTree memory, PublishAlarm alarm) {
        ClientServices services =
                new ClientServices(
                        null, new ClientQuotas(1, memory), alarm, null, null, null, null, 0, 0);
        return new MessagingListener(
                ClientProtocol.STOMP,
                services,
                new ConnectionCleanupTracker(),
                Authenticator.allowAll(),
                Set.of(),
                null,
                "test");
    }

    void receive(String input) {
        socket.writeInbound(Unpooled.copiedBuffer(input, US_ASCII));
    }

    void writeLine(String line) {
        write(Unpooled.copiedBuffer(line, US_ASCII));
    }

    /// Returns the lines that were sent since the last call.
    List<String> takeOutput() {
        socket.runPendingTasks();
        List<String> lines = new ArrayList<>();
        while (socket.readOutbound() instanceof ByteBuf line) {
            if (line.isReadable()) {
                lines.add(line.toString(US_ASCII));
            }
            line.release();
        }
        return lines;
    }

    void advanceMs(long ms) {
        for (long passed = 0; passed < ms; passed += STEP_MS) {
            socket.runPendingTasks();
            socket.advanceTimeBy(STEP_MS, TimeUnit.MILLISECONDS);
            socket.runScheduledPendingTasks();
        }
        socket.runPendingTasks();
    }

    /// The default has no alarm before the login.
    @Override
    String alarmReason() {
        return alarm.reason("/");
    }

    @Override
    protected void addCodecs(ChannelPipeline pipeline) {
        pipeline.addLast(decoder);
    }

    @Override
    public long incompleteInputBytes() {
        return decoder.bufferedBytes();
    }

    @Override
    protected void onFrame(Object frame) {
        if (frame.equals("wait")) {
            await(pending, this::writeLine);
        } else {
            writeLine((String) frame);
        }
    }

    @Override
    protected void onError(ClientException error) {
        writeLine("error " + error.kind());
    }

    @Override
    protected void sendHeartbeat() {
        writeLine("heartbeat");
    }

    @Override
    protected void onBlocked(String reason) {
        writeLine("blocked: " + reason);
    }

    @Override
    protected void onUnblocked() {
        writeLine("unblocked");
    }
}
