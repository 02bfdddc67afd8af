package io.mainstay.keyspace.service;

import io.mainstay.keyspace.relay.RelayStream;

import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.concurrent.Executor;

/// A link to a [RelayedSession] on another node.
final class RelayedLink implements ShardLink, RelayStream.Receiver {
    private final ShardConnector connector;
    private final Executor loop;
    private final ShardLink.Client client;
    private final RelayStream stream;

    /// The numbers of the frames that await a reply.
    private final ArrayDeque<Long> unanswered = new ArrayDeque<>();

    private long sentFrames = 1;
    private long uncreditedBytes;
    private boolean isClosed;

    RelayedLink(
            ShardConnector connector,
            int node,
            ShardRequest.Open open,
            Executor loop,
            ShardLink.Client client) {
        this.connector = connector;
        this.loop = loop;
        this.client = client;
        this.stream = connector.relay.open(node, ShardRequest.CODEC.encode(open), this);
    }

    @Override
    public void send(ShardRequest request) {
        if (isClosed) {
            return;
        }
        sentFrames++;
        stream.send(ShardRequest.CODEC.encode(request));
        if (request instanceof ShardRequest.Close) {
            close();
        } else if (!(request instanceof ShardRequest.Signal)) {
            unanswered.add(sentFrames);
        }
    }

    @Override
    public void resume() {
        if (uncreditedBytes >= RelayedSession.WINDOW_BYTES / 2 && client.isWritable()) {
            send(new ShardRequest.Credit(uncreditedBytes));
            uncreditedBytes = 0;
        }
    }

    @Override
    public void onFrame(ByteBuffer frame) {
        loop.execute(
                () -> {
                    uncreditedBytes += frame.remaining();
                    onEvent(ShardEvent.CODEC.decode(frame));
                    resume();
                });
    }

    @Override
    public void onBroken(long transmittedFrames) {
        loop.execute(
                () ->
                        onEvent(
                                new ShardEvent.Ended(
                                        !unanswered.isEmpty()
                                                && unanswered.getFirst() <= transmittedFrames)));
    }

    private void onEvent(ShardEvent event) {
        if (isClosed) {
            return;
        }
        if (event instanceof ShardEvent.Replied) {
            unanswered.remove();
            connector.blockedLinks.remove(this);
        } else if (event instanceof ShardEvent.Blocked) {
            connector.blockedLinks.add(this);
        } else if (event instanceof ShardEvent.Ended) {
            close();
        }
        client.onEvent(event);
    }

    private void close() {
        isClosed = true;
        stream.close();
        connector.blockedLinks.remove(this);
    }
}
