package io.mainstay.head.gateway;

import io.mainstay.head.gateway.http1.HttpHeadWriter;
import io.mainstay.head.gateway.upstream.UpstreamConnectionPool;

import java.util.random.RandomGenerator;

/// What the connections of one event loop share.
///
/// @param random its own, since a generator is for one thread
record EventLoopResources(UpstreamConnectionPool pool, HttpHeadWriter headWriter, RandomGenerator random) {}
