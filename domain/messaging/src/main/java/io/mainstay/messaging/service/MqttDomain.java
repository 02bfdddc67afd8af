package io.mainstay.messaging.service;

import io.mainstay.common.Check;
import io.mainstay.common.HealthChecks;
import io.mainstay.common.MetricRegistry;
import io.mainstay.common.NodeServices;
import io.mainstay.common.Result;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.common.memory.StoreKind;
import io.mainstay.common.setting.Setting;
import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.domain.Domain;
import io.mainstay.kernel.domain.DomainContext;
import io.mainstay.kernel.domain.DomainFactory;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.MqttAdmin;
import io.mainstay.messaging.fanout.TopicFanout;
import io.mainstay.messaging.mqtt.LeaderQueueAccess;
import io.mainstay.messaging.mqtt.MqttService;
import io.mainstay.messaging.mqtt.command.BatchReply;
import io.mainstay.messaging.mqtt.command.MqttCommand;
import io.mainstay.messaging.mqtt.service.MqttAdminService;
import io.mainstay.messaging.mqtt.service.MqttMemory;
import io.mainstay.messaging.mqtt.service.MqttStore;
import io.mainstay.messaging.mqtt.service.NodeTimeout;
import io.mainstay.messaging.mqtt.state.MqttMachine;
import io.mainstay.platform.Clock;
import io.mainstay.platform.LazyWorker;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Plugs MQTT's sessions and retained messages into the node. Starts after [MessagingDomain].
public final class MqttDomain implements Domain {
    private static final int RESTORE_ATTEMPTS = 12;
    private static final Setting MAX_STATE =
            Setting.number(
                    "mqtt.max-state-bytes",
                    "0",
                    "bytes",
                    0,
                    1L << 40,
                    "Max heap for each of MQTT's sessions, retained messages and QoS 2 messages in flight; 0 for a sixteenth of the smallest heap. Other stored state can lower it; see memory.state-bytes. Use the same value on all nodes.");
    private static final Setting MAX_EXPIRY =
            Setting.number(
                    "mqtt.max-session-expiry-seconds",
                    "604800",
                    "s",
                    0,
                    0xffff_ffffL,
                    "Max time that an MQTT session and its messages are kept without a connection.");

    private final ReplicatedService<MqttMachine, BatchReply> machines = MqttStore.newService();
    private final DomainContext context;
    private final LazyWorker leaderThread;
    private final LazyWorker readerThread;
    private @Nullable MqttStore store;

    private MqttDomain(DomainContext context) {
        this.context = context;
        this.leaderThread = new LazyWorker(context.platform().threads(), "mqtt-leader");
        this.readerThread = new LazyWorker(context.platform().threads(), "mqtt-reader");
    }

    public static DomainFactory factory() {
        return new DomainFactory() {
            @Override
            public List<Setting> settings() {
                return List.of(MAX_STATE, MAX_EXPIRY);
            }

            @Override
            public Domain open(DomainContext context) {
                return new MqttDomain(context);
            }
        };
    }

    @Override
    public String name() {
        return "mqtt";
    }

    @Override
    public List<StateMachine<?, ?>> machines(GroupInfo group) {
        return ReplicatedService.machinesFor(group, List.of(machines));
    }

    @Override
    public void start(RaftGroups groups) {
        NodeServices services = context.services();
        Clock clock = context.platform().clock();
        MqttMemory memory =
                new MqttMemory(
                        services.get(MemoryTree.class),
                        context.settings().number(MAX_STATE.key()),
                        () -> MqttStore.localStats(machines));
        services.get(MemoryTree.class)
                .store(StoreKind.MQTT)
                .measureNamespacesWith(
                        sink ->
                                machines.locals()
                                        .forEach(
                                                replica ->
                                                        replica.machine()
                                                                .namespaceBytes()
                                                                .forEach(sink)));
        store =
                new MqttStore(
                        machines,
                        services.get(ServiceRuntime.class),
                        services.get(PeerRpc.class),
                        context.platform(),
                        leaderThread,
                        readerThread,
                        new LeaderQueueAccess(
                                services.get(Messaging.class), groups.meta(), leaderThread, clock),
                        new NodeTimeout(
                                context.settings().number(MessagingDomain.LEADER_TIMEOUT.key()),
                                services.get(ClusterManager.class).link()::silentMs),
                        memory::partLimitBytes);
        MqttService service =
                new MqttService(
                        store,
                        services.get(TopicFanout.class),
                        clock,
                        context.settings().number(MAX_EXPIRY.key()),
                        context.platform().memory());
        service.registerChecks(services.get(HealthChecks.class));
        services.register(MqttService.class, service);
        services.register(MqttAdmin.class, new MqttAdminService(machines));
    }

    /// Forgets which messages the sessions have claimed, because their queues may be older. The last
    /// messages arrive again. A client whose session is lost sees that in its CONNACK.
    @Override
    public void afterRestore() throws IOException {
        if (machines.locals().stream()
                .allMatch(replica -> replica.machine().stats().sessions() == 0)) {
            return;
        }
        for (int attempt = 0; attempt < RESTORE_ATTEMPTS; attempt++) {
            CompletableFuture<Result<BatchReply>> result = new CompletableFuture<>();
            Check.present(store, "The MQTT domain is not started")
                    .write(new MqttCommand.ClearClaims(), result::complete);
            if (result.join() instanceof Result.Applied) {
                return;
            }
        }
        throw new IOException(
                "cannot reset the MQTT deliveries after the restore: their raft group does not accept writes");
    }

    @Override
    public void registerMetrics(MetricRegistry meters) {
        context.services().get(MqttService.class).registerMetrics(meters);
    }

    @Override
    public void close() {
        machines.close();
        leaderThread.close();
        readerThread.close();
    }
}
