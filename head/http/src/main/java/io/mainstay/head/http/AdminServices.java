package io.mainstay.head.http;

import io.mainstay.access.api.AccessControl;
import io.mainstay.coordination.api.CoordinationTrees;
import io.mainstay.gateway.api.Gateway;
import io.mainstay.head.base.ClusterAdmin;
import io.mainstay.head.base.BrokerDefinitions;
import io.mainstay.head.base.NodeBackup;
import io.mainstay.head.base.ZooKeeperAdminCommands;
import io.mainstay.head.web.PublicUrl;
import io.mainstay.log.api.ConsumerGroupAdmin;
import io.mainstay.log.api.TopicStore;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.platform.Clock;
import io.mainstay.registry.api.ServiceRegistry;
import io.mainstay.registry.push.PushEngine;
import io.mainstay.transactions.api.GlobalTransactionCoordinator;

import org.jspecify.annotations.Nullable;

import java.util.Map;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/// What the admin API speaks for.
///
/// @param push who is told of changes
/// @param overview figures of the node by name, made anew for each call; values are text, numbers, maps and lists of them
/// @param ready true if clients are served: all raft groups have a leader and the journal takes writes
/// @param metrics the present metrics in Prometheus' text format
/// @param loopback whether only this machine can reach the node
/// @param alarm why publishers are held back at this moment, as AMQP's clients are told; empty: they are not
/// @param messaging queues and what leads to them; `null`: this node serves none
/// @param definitions users and topology as a file; `null` without messaging
/// @param history the node's last day
/// @param publicUrl where people reach the port through a proxy; `null`: nobody does
/// @param gateway its routes; `null`: this node has none
/// @param backup `null`: this node makes none
/// @param transactions across services; `null`: this node serves none
/// @param logs topics; `null`: this node serves none
/// @param groups who reads them; `null` without topics
/// @param cluster the nodes; `null`: this one knows of no others
/// @param trees znodes and locks; `null`: this node serves none
/// @param serverCommands those of ZooKeeper's admin server; `null`: nobody speaks its protocol here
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

    /// What the node remembers.
    public interface NodeHistory {

        /// Series and events, by name.
        ///
        /// @param lastMs how far back, at most [#DAY_MS]
        /// @param stepMs [#STEP_MS] or [#LONG_STEP_MS]
        Map<String, Object> query(long lastMs, long stepMs);

        int STEP_MS = 5_000;
        int LONG_STEP_MS = 60_000;
        int HOUR_MS = 3_600_000;
        int DAY_MS = 24 * HOUR_MS;
    }

    /// Without messaging and transactions: their calls answer 503.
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
