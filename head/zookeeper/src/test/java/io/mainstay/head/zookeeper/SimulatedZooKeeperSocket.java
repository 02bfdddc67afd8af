package io.mainstay.head.zookeeper;

import static io.mainstay.head.zookeeper.SimulatedZooKeeperServer.MS;

import io.mainstay.kernel.group.SimHost;
import io.netty.buffer.ByteBuf;
import io.netty.channel.embedded.EmbeddedChannel;

import java.util.function.Consumer;

/// A connection to a simulated node. Frames arrive in order after a delay, or are lost.
final class SimulatedZooKeeperSocket {

    /// The interval at which the node's event loop runs tasks from other threads.
    private static final long ITERATION_INTERVAL = 2 * MS;

    private final SimHost host;
    private final EmbeddedChannel channel = new EmbeddedChannel();
    private final Consumer<ByteBuf> received;
    private final Runnable onClosed;

    /// The arrival time of the last frame in each direction.
    private long lastArrivalAtServer;

    private long lastArrivalAtClient;
    private boolean isClosed;

    /// @param received receives each frame without its length prefix
    /// @param onClosed called once if the node closes the connection
    SimulatedZooKeeperSocket(
            SimHost host, ZooKeeperHead head, Consumer<ByteBuf> received, Runnable onClosed) {
        this.host = host;
        this.received = received;
        this.onClosed = onClosed;
        new ZooKeeperConnection(head).addHandlers(channel.pipeline());
        scheduleIterations();
    }

    private void scheduleIterations() {
        runIteration();
        if (!isClosed) {
            host.schedule(ITERATION_INTERVAL, this::scheduleIterations);
        }
    }

    private void runIteration() {
        if (isClosed) {
            return;
        }
        channel.runPendingTasks();
        for (ByteBuf frame = channel.readOutbound();
                frame != null;
                frame = channel.readOutbound()) {
            ByteBuf response = frame.skipBytes(Integer.BYTES);
            deliver(
                    () -> {
                        received.accept(response);
                        response.release();
                    });
        }
        if (!channel.isOpen()) {
            isClosed = true;
            deliver(onClosed);
        }
    }

    private void deliver(Runnable action) {
        lastArrivalAtClient =
                Math.max(lastArrivalAtClient, host.nanos() + host.random().nextLong(2 * MS));
        host.scheduleExternal(lastArrivalAtClient - host.nanos(), action);
    }

    void send(ByteBuf frame) {
        lastArrivalAtServer =
                Math.max(lastArrivalAtServer, host.nanos() + host.random().nextLong(2 * MS));
        host.schedule(
                lastArrivalAtServer - host.nanos(),
                () -> {
                    if (!isClosed && channel.isOpen()) {
                        channel.writeInbound(frame);
                        runIteration();
                    } else {
                        frame.release();
                    }
                });
    }

    /// Disconnects the client. The node notices later.
    void drop() {
        host.schedule(
                host.random().nextLong(50 * MS),
                () -> {
                    isClosed = true;
                    channel.close();
                    channel.releaseOutbound();
                });
    }
}
