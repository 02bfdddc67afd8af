package io.mainstay.keyspace.service;

import io.mainstay.keyspace.relay.RelayStream;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.function.Consumer;

/// Connects a stream from another node to a [ShardSession], with flow control. Confined to the relay's loop.
final class RelayedSession implements RelayStream.Receiver, ShardLink.Client {
    /// No request starts while this many bytes of events lack a [ShardRequest.Credit].
    static final int WINDOW_BYTES = 256 << 10;

    private static final int MAX_UNREAD_BYTES = 32 << 20;

    private final ShardConnector connector;
    private final RelayStream stream;
    private @Nullable ShardSession session;
    private long uncreditedBytes;
    private boolean hasLostMessages;

    RelayedSession(ShardConnector connector, RelayStream stream) {
        this.connector = connector;
        this.stream = stream;
    }

    @Override
    public void onFrame(ByteBuffer frame) {
        connector.loop.execute(() -> onRequest(ShardRequest.CODEC.decode(frame)));
    }

    private void onRequest(ShardRequest request) {
        if (request instanceof ShardRequest.Open open) {
            session = connector.openLocally(open, connector.loop, this);
            if (session == null) {
                onEvent(new ShardEvent.Ended(false));
            }
        } else if (request instanceof ShardRequest.Credit(long bytes)) {
            uncreditedBytes -= bytes;
        } else if (request instanceof ShardRequest.Close) {
            stream.close();
        }
        if (session != null) {
            session.send(request);
        }
    }

    @Override
    public void onDrained() {
        withSession(ShardSession::resume);
    }

    @Override
    public void onBroken(long transmittedFrames) {
        withSession(open -> open.close(true));
    }

    private void withSession(Consumer<ShardSession> action) {
        connector.loop.execute(
                () -> {
                    if (session != null) {
                        action.accept(session);
                    }
                });
    }

    @Override
    public boolean isRemote() {
        return true;
    }

    @Override
    public boolean isWritable() {
        return uncreditedBytes < WINDOW_BYTES && !stream.isCongested();
    }

    @Override
    public void onEvent(ShardEvent event) {
        boolean isPush =
                event instanceof ShardEvent.Message || event instanceof ShardEvent.Invalidated;
        if (isPush
                && !hasLostMessages
                && (uncreditedBytes > MAX_UNREAD_BYTES
                        || (stream.isCongested() && connector.responses.isFull()))) {
            hasLostMessages = true;
            onEvent(
                    new ShardEvent.MessagesLost(
                            "too many messages are waiting for this subscriber"));
        }
        if (isPush && hasLostMessages) {
            return;
        }
        ByteBuffer frame = ShardEvent.CODEC.encode(event);
        uncreditedBytes += frame.remaining();
        stream.send(frame);
        if (event instanceof ShardEvent.Ended) {
            stream.close();
        }
    }
}
