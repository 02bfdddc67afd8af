package io.mainstay.head.gateway;

import io.mainstay.head.gateway.http1.HttpHeadWriter;
import io.mainstay.head.gateway.upstream.UpstreamConnectionPool;
import io.netty.channel.Channel;
import io.netty.channel.EventLoop;
import io.netty.channel.epoll.Epoll;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;

import java.util.Map;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/// Holds the resources of each event loop, and creates them when the loop's first client connects.
/// Thread-safe.
final class EventLoopResourceRegistry implements Function<EventLoop, EventLoopResources> {

    private static final long IDLE_CHECK_INTERVAL_MS = 5_000;

    private final UpstreamConnectionPool.Context poolContext;
    private final RandomGenerator random;
    private final Map<EventLoop, EventLoopResources> resources = new ConcurrentHashMap<>();
    private final Class<? extends Channel> channelType =
            Epoll.isAvailable() ? EpollSocketChannel.class : NioSocketChannel.class;

    /// @param random seeds each event loop's generator
    EventLoopResourceRegistry(UpstreamConnectionPool.Context poolContext, RandomGenerator random) {
        this.poolContext = poolContext;
        this.random = random;
    }

    @Override
    public EventLoopResources apply(EventLoop loop) {
        EventLoopResources existing = resources.get(loop);
        return existing != null ? existing : resources.computeIfAbsent(loop, this::create);
    }

    private synchronized EventLoopResources create(EventLoop loop) {
        UpstreamConnectionPool pool = new UpstreamConnectionPool(loop, channelType, poolContext);
        loop.scheduleWithFixedDelay(
                pool::closeExpired,
                IDLE_CHECK_INTERVAL_MS,
                IDLE_CHECK_INTERVAL_MS,
                TimeUnit.MILLISECONDS);
        return new EventLoopResources(
                pool, new HttpHeadWriter(), new SplittableRandom(random.nextLong()));
    }
}
