package io.mainstay.head.gateway;

import io.mainstay.head.gateway.http1.HttpHeadWriter;
import io.mainstay.head.gateway.upstream.UpstreamConnectionPool;

import java.util.random.RandomGenerator;

/// The resources shared by the connections of one event loop.
///
/// @param random one per event loop, since a generator is not thread-safe
record EventLoopResources(
        UpstreamConnectionPool pool, HttpHeadWriter headWriter, RandomGenerator random) {}
