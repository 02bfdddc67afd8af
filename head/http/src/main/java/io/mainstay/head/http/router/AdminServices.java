package io.mainstay.head.http.router;

import io.mainstay.access.api.AccessControl;
import io.mainstay.coordination.api.CoordinationTrees;
import io.mainstay.gateway.api.Gateway;
import io.mainstay.head.base.BrokerDefinitions;
import io.mainstay.head.base.ClusterAdmin;
import io.mainstay.head.base.NodeBackup;
import io.mainstay.head.base.ZooKeeperAdminCommands;
import io.mainstay.head.web.PublicUrl;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.platform.Clock;
import io.mainstay.registry.api.ServiceRegistry;
import io.mainstay.registry.push.PushEngine;
import io.mainstay.topics.api.ConsumerGroupAdmin;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.transactions.api.GlobalTransactionCoordinator;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// The services behind the admin API.
///
/// @param push pushes registry changes to subscribers
/// @param overview the node's stats by name, computed on each call; values are strings, numbers,
///     maps and lists
/// @param ready true if the node can serve clients: all raft groups have a leader and the journal
///     accepts writes
/// @param metrics the current metrics in the Prometheus text format
/// @param loopback whether the node is reachable only from this machine
/// @param alarm the reason why publishers are blocked, as sent to AMQP clients; empty if they are
///     not
/// @param messaging queues, exchanges and bindings; `null` if this node serves no messaging
/// @param definitions imports and exports users and topology; `null` without messaging
/// @param history the node's metrics and events of the last day
/// @param publicUrl the URL of a reverse proxy in front of this port; `null` if there is none
/// @param gateway the gateway routes; `null` if this node has no gateway
/// @param backup creates backups; `null` if this node does not support them
/// @param transactions distributed transactions; `null` if this node does not serve them
/// @param logs topics; `null` if this node does not serve them
/// @param groups consumer groups; `null` without topics
/// @param cluster the cluster's nodes; `null` if this node knows of no cluster
/// @param trees znodes and locks; `null` if this node does not serve them
/// @param serverCommands ZooKeeper AdminServer commands; supplies `null` without a ZooKeeper
///     listener
public record AdminServices(
        ServiceRegistry registry,
        PushEngine push,
        AccessControl access,
        Supplier<Map<String, Object>> overview,
        BooleanSupplier ready,
        Supplier<String> metrics,
        Clock clock,
        boolean loopback,
        Supplier<String> alarm,
        @Nullable Messaging messaging,
        @Nullable BrokerDefinitions definitions,
        NodeHistory history,
        @Nullable PublicUrl publicUrl,
        @Nullable Gateway gateway,
        @Nullable NodeBackup backup,
        @Nullable GlobalTransactionCoordinator transactions,
        @Nullable TopicStore logs,
        @Nullable ConsumerGroupAdmin groups,
        @Nullable ClusterAdmin cluster,
        @Nullable CoordinationTrees trees,
        Supplier<@Nullable ZooKeeperAdminCommands> serverCommands) {

    /// The node's recorded metrics and events.
    public interface NodeHistory {

        /// Returns time series and events, by name.
        ///
        /// @param lastMs the time window, at most [#DAY_MS]
        /// @param stepMs [#STEP_MS] or [#LONG_STEP_MS]
        Map<String, Object> query(long lastMs, long stepMs);

        int STEP_MS = 5_000;
        int LONG_STEP_MS = 60_000;
        int HOUR_MS = 3_600_000;
        int DAY_MS = 24 * HOUR_MS;
    }

    /// Creates services without messaging and transactions, whose routes then respond with 503.
    public AdminServices(
            ServiceRegistry registry,
            PushEngine push,
            AccessControl access,
            Supplier<Map<String, Object>> overview,
            BooleanSupplier ready,
            Supplier<String> metrics,
            Clock clock,
            boolean loopback) {
        this(
                registry,
                push,
                access,
                overview,
                ready,
                metrics,
                clock,
                loopback,
                () -> "",
                null,
                null,
                (lastMs, stepMs) -> Map.of(),
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                null,
                () -> null);
    }
}
