package io.mainstay.kernel.peer;

import io.mainstay.kernel.group.transport.ShardLayout;
import io.mainstay.platform.Threads;
import io.netty.channel.EventLoop;
import io.netty.channel.MultiThreadIoEventLoopGroup;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/// The event loops of a [TcpPeerLink], and the lanes that each serves. The threads for calls and
/// for bulk data start on first use. Thread-safe.
final class PeerEventLoops implements AutoCloseable {
    private final ShardLayout shards;
    private final EventLoop calls;
    private final List<RaftEventLoop> drivers = new ArrayList<>();
    private final List<EventLoop> links = new ArrayList<>();

    PeerEventLoops(Threads threads, PeerThreads counts) {
        this.shards = counts.shards();
        this.calls = newLoop(threads, "mainstay-peer");
        for (int shard = 0; shard <= shards.keyspaceShard(); shard++) {
            drivers.add(new RaftEventLoop(threads, shards.threadName("driver", shard)));
        }
        for (int i = 1; i <= counts.linkThreads(); i++) {
            links.add(newLoop(threads, "peer-link-" + i));
        }
    }

    private static EventLoop newLoop(Threads threads, String name) {
        return new MultiThreadIoEventLoopGroup(
                        1,
                        (Executor) body -> threads.start(name, body),
                        PeerTransport.ioHandlerFactory())
                .next();
    }

    /// Returns the loop that accepts connections and runs the handlers of all calls.
    EventLoop calls() {
        return calls;
    }

    RaftEventLoop driver(int shard) {
        return drivers.get(shard);
    }

    /// Returns the loop for the I/O and the TLS of a connection to or from `node`.
    EventLoop of(PeerLane lane, int node) {
        return switch (lane.kind()) {
            case CALLS, JOIN -> calls;
            case RAFT -> driver(ShardLayout.CONTROL_SHARD).eventLoop();
            case RAFT_DATA -> driver(shards.dataShard(lane.index() + 1)).eventLoop();
            case RAFT_KEYS -> driver(shards.keyspaceShard()).eventLoop();
            case RAFT_BULK, FILES -> link(lane.index() + node);
            // A small machine has no core to spare for the handoff to another thread.
            case QUEUES -> links.size() > 1 ? link(node) : calls;
        };
    }

    private EventLoop link(int number) {
        return links.isEmpty() ? calls : links.get(Math.floorMod(number, links.size()));
    }

    /// Stops the link threads first, because they report closed connections to the loop for calls.
    @Override
    public void close() {
        links.forEach(PeerEventLoops::stop);
        stop(calls);
        drivers.forEach(RaftEventLoop::close);
    }

    private static void stop(EventLoop loop) {
        loop.shutdownGracefully(0, 1, TimeUnit.SECONDS).awaitUninterruptibly();
    }
}
