package io.mainstay.head.zookeeper;

import static io.mainstay.head.zookeeper.SimulatedServer.MS;

import io.mainstay.kernel.group.SimHost;
import io.netty.buffer.ByteBuf;
import io.netty.channel.embedded.EmbeddedChannel;

import java.util.function.Consumer;

/// A connection to a node of a simulation: what is sent arrives in order and some time later, or not at all.
final class SimulatedLine {

    /// How often the node's event loop turns for what other threads have for it.
    private static final long TURN = 2 * MS;

    private final SimHost host;
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final Consumer<ByteBuf> received;
    private final Runnable ended;

    /// When the last frame of each direction arrives.
    private long thereAt;

    private long hereAt;
    private boolean isOver;

    /// @param received takes each frame, without its length
    /// @param ended called once if the node closes the connection
    SimulatedLine(SimHost host, ZooKeeperHead head, Consumer<ByteBuf> received, Runnable ended) {
        this.host = host;
        this.received = received;
        this.ended = ended;
        new ZooKeeperConnection(head).addTo(channel.pipeline());
        turns();
    }

    private void turns() {
        turn();
        if (!isOver) {
            host.schedule(TURN, this::turns);
        }
    }

    private void turn() {
        if (isOver) {
            return;
        }
        channel.runPendingTasks();
        for (ByteBuf frame = channel.readOutbound();
                frame != null;
                frame = channel.readOutbound()) {
            ByteBuf answer = frame.skipBytes(Integer.BYTES);
            arrives(
                    () -> {
                        received.accept(answer);
                        answer.release();
                    });
        }
        if (!channel.isOpen()) {
            isOver = true;
            arrives(ended);
        }
    }

    private void arrives(Runnable what) {
        hereAt = Math.max(hereAt, host.nanos() + host.random().nextLong(2 * MS));
        host.scheduleExternal(hereAt - host.nanos(), what);
    }

    void send(ByteBuf frame) {
        thereAt = Math.max(thereAt, host.nanos() + host.random().nextLong(2 * MS));
        host.schedule(
                thereAt - host.nanos(),
                () -> {
                    if (!isOver && channel.isOpen()) {
                        channel.writeInbound(frame);
                        turn();
                    } else {
                        frame.release();
                    }
                });
    }

    /// The client has gone; the node notices later.
    void drop() {
        host.schedule(
                host.random().nextLong(50 * MS),
                () -> {
                    isOver = true;
                    channel.close();
                    channel.releaseOutbound();
                });
    }
}
