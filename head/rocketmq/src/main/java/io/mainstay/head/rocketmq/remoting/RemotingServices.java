package io.mainstay.head.rocketmq.remoting;

import io.mainstay.access.api.AccessKeys;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.common.memory.ResponseScheduler;
import io.mainstay.head.base.Authenticator;
import io.mainstay.rocketmq.broker.Broker;

import java.util.concurrent.Semaphore;

/// The services that all connections share.
///
/// @param largeRequests see [RemotingLogin]
record RemotingServices(
        Broker broker,
        RemotingRoutes routes,
        RouteTable routeTable,
        Authenticator authenticator,
        AccessKeys keys,
        MemoryTree memory,
        ResponseScheduler responses,
        Semaphore largeRequests) {}
