package io.mainstay.head.rabbitmq;

import io.mainstay.head.base.ClusterAdmin.StopCheck;
import io.mainstay.head.base.PeerNodeStats;
import io.mainstay.head.web.WebServerConfig;

import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/// The limits of the management API listener and the node details that it reports.
///
/// @param web the listen address; `web.head()` is `rabbitmq`
/// @param loopback whether the node is reachable from localhost only
/// @param node the node name in RabbitMQ's format, `rabbit@host`
/// @param cluster the cluster name
/// @param rabbitVersion the RabbitMQ version reported to clients, which use it to select requests
/// @param version the Mainstay version
/// @param maxMessageBytes the maximum size of a message published through this API
/// @param consumerTimeoutMs the ack timeout that applies if neither the queue nor a policy sets
///     one; 0 means none
/// @param alarm returns why a virtual host's publishers are blocked, as sent to AMQP clients, or an
///     empty string if they are not
/// @param nodeInfo called for every response; must not block
/// @param stopCheck checks whether the cluster keeps its quorum without this node; must not block
public record RabbitHeadConfig(
        WebServerConfig web,
        boolean loopback,
        String node,
        String cluster,
        String rabbitVersion,
        String version,
        int maxMessageBytes,
        long consumerTimeoutMs,
        UnaryOperator<String> alarm,
        Supplier<RabbitNodeInfo> nodeInfo,
        Supplier<CompletionStage<StopCheck>> stopCheck,
        PeerNodeStats peers) {}
