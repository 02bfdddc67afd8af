package io.mainstay.head.kafka;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.common.memory.ReservationQueue;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.LengthFieldBasedFrameDecoder;
import io.netty.handler.codec.TooLongFrameException;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;

/// Splits a connection's bytes into requests. A large request is read only when [ReservationQueue] has
/// room for it, so many producers of large records get backpressure and not errors.
///
/// ```
/// NONE → (size of a large request read) → WAITING → READING → HANDLING → (responded) → NONE
/// ```
/// The socket is not read while `WAITING` or `HANDLING`. Requests that are complete in the buffer
/// are emitted in every state, so none is lost when the client's input ends.
///
/// Confined to the connection's event loop.
final class KafkaRequestDecoder extends LengthFieldBasedFrameDecoder {

    private static final Logger LOG = LoggerFactory.getLogger(KafkaRequestDecoder.class);

    /// Above the largest request that clients send with their default settings.
    static final int LARGE_BYTES = (1 << 20) + (64 << 10);

    /// A client must send [#LARGE_BYTES] of a large request in this time, because other clients may
    /// be waiting for the memory.
    private static final long PROGRESS_SECONDS = 30;

    private enum State {
        NONE,
        WAITING,
        READING,
        HANDLING
    }

    private final int maxBytes;
    private final ReservationQueue memory;
    private final MemoryPool socketBuffers;
    private final BooleanSupplier authenticated;
    private final Runnable resume;
    private State state = State.NONE;
    private ReservationQueue.@Nullable Reservation reservation;
    private @Nullable Future<?> progressCheck;

    /// The part of the large request received so far.
    private @Nullable ByteBuf partial;

    private int bytesAtLastCheck;

    /// @param socketBuffers counts the direct buffer of an incomplete large request
    /// @param resume called when [#isPaused] has become false, except in [#onIdle]
    KafkaRequestDecoder(
            int maxBytes,
            ReservationQueue memory,
            MemoryPool socketBuffers,
            BooleanSupplier authenticated,
            Runnable resume) {
        super(maxBytes, 0, Integer.BYTES, 0, Integer.BYTES);
        this.maxBytes = maxBytes;
        this.memory = memory;
        this.socketBuffers = socketBuffers;
        this.authenticated = authenticated;
        this.resume = resume;
    }

    /// Whether the socket must not be read now.
    boolean isPaused() {
        return state == State.WAITING || state == State.HANDLING;
    }

    /// The bytes of an incomplete request, unless [ReservationQueue] accounts for it.
    int bufferedBytes() {
        return actualReadableBytes();
    }

    /// Called when every emitted request has its response.
    void onIdle() {
        if (state == State.HANDLING) {
            release();
        }
    }

    @Override
    protected @Nullable Object decode(ChannelHandlerContext context, ByteBuf in) throws Exception {
        ByteBuf request = partial;
        if (request == null) {
            int length = in.readableBytes() < Integer.BYTES ? 0 : in.getInt(in.readerIndex());
            if (length <= LARGE_BYTES
                    || length > maxBytes - Integer.BYTES
                    || in.readableBytes() - Integer.BYTES >= length) {
                Object frame = super.decode(context, in);
                if (frame != null && (state == State.WAITING || state == State.READING)) {
                    state = State.HANDLING;
                }
                return frame;
            }
            if (state == State.NONE) {
                reserve(context, length);
            }
            if (isPaused()) {
                context.channel().config().setAutoRead(false);
                return null;
            }
            in.skipBytes(Integer.BYTES);
            request = context.alloc().directBuffer(length, length);
            partial = request;
            socketBuffers.add(length);
        }
        request.writeBytes(in, Math.min(in.readableBytes(), request.writableBytes()));
        if (request.isWritable()) {
            return null;
        }
        partial = null;
        socketBuffers.release(request.capacity());
        state = State.HANDLING;
        return request;
    }

    private void reserve(ChannelHandlerContext context, int length) {
        if (!authenticated.getAsBoolean()) {
            throw new TooLongFrameException(
                    "request of %d bytes is too large before authentication".formatted(length));
        }
        ReservationQueue.Reservation[] holder = new ReservationQueue.Reservation[1];
        Runnable granted =
                () -> {
                    if (reservation == holder[0] && state == State.WAITING) {
                        startReading(context);
                        resume.run();
                    }
                };
        holder[0] =
                new ReservationQueue.Reservation(length, () -> context.executor().execute(granted));
        reservation = holder[0];
        state = State.WAITING;
        if (memory.reserve(holder[0])) {
            startReading(context);
        }
    }

    private void startReading(ChannelHandlerContext context) {
        state = State.READING;
        bytesAtLastCheck = 0;
        progressCheck =
                context.executor()
                        .scheduleWithFixedDelay(
                                () -> checkProgress(context),
                                PROGRESS_SECONDS,
                                PROGRESS_SECONDS,
                                TimeUnit.SECONDS);
    }

    private void checkProgress(ChannelHandlerContext context) {
        if (state == State.HANDLING) {
            // A long-running request, such as a fetch, no longer needs its buffer by now.
            release();
            resume.run();
            return;
        }
        int bytes = partial == null ? 0 : partial.readableBytes();
        if (bytes - bytesAtLastCheck < LARGE_BYTES) {
            LOG.info(
                    "Disconnecting Kafka client {}: it sent only {} bytes of a large request in {} s",
                    context.channel().remoteAddress(),
                    bytes - bytesAtLastCheck,
                    PROGRESS_SECONDS);
            context.close();
        }
        bytesAtLastCheck = bytes;
    }

    /// The superclass would trigger another read whenever it has no complete request.
    @Override
    public void channelReadComplete(ChannelHandlerContext context) throws Exception {
        if (isPaused()) {
            context.fireChannelReadComplete();
        } else {
            super.channelReadComplete(context);
        }
    }

    @Override
    protected void handlerRemoved0(ChannelHandlerContext context) {
        if (partial != null) {
            socketBuffers.release(partial.capacity());
            partial.release();
            partial = null;
        }
        release();
    }

    private void release() {
        state = State.NONE;
        if (progressCheck != null) {
            progressCheck.cancel(false);
            progressCheck = null;
        }
        if (reservation != null) {
            memory.release(reservation);
            reservation = null;
        }
    }
}
