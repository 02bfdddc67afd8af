package io.mainstay.rocketmq.service;

import io.mainstay.common.AdvertisedAddress;
import io.mainstay.common.HealthChecks;
import io.mainstay.common.MetricRegistry;
import io.mainstay.common.Result;
import io.mainstay.common.codec.WriteCondition;
import io.mainstay.common.memory.StoreKind;
import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.common.setting.SettingViolation;
import io.mainstay.common.table.Tables;
import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.domain.Domain;
import io.mainstay.kernel.domain.DomainContext;
import io.mainstay.kernel.domain.DomainFactory;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.kernel.timer.ClusterClock;
import io.mainstay.rocketmq.admin.BrokerAdmin;
import io.mainstay.rocketmq.admin.SubscriptionConflicts;
import io.mainstay.rocketmq.api.NodeEndpoints;
import io.mainstay.rocketmq.api.RestoreTime;
import io.mainstay.rocketmq.broker.Broker;
import io.mainstay.rocketmq.broker.BrokerSettings;
import io.mainstay.rocketmq.pop.PopConsumers;
import io.mainstay.rocketmq.pop.state.PopMachine;
import io.mainstay.rocketmq.pop.state.PopReply;
import io.mainstay.topics.namespace.TopicNamespaces;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/// Starts the [Broker] on top of the topics domain.
public final class RocketMqDomain implements Domain {
    private final DomainContext context;
    private final ReplicatedService<PopMachine, PopReply> cursors = PopConsumers.newService();
    private @Nullable Broker broker;

    private RocketMqDomain(DomainContext context) {
        this.context = context;
    }

    public static DomainFactory factory() {
        return new DomainFactory() {
            @Override
            public List<Setting> settings() {
                return BrokerSettings.ALL;
            }

            @Override
            public List<SettingViolation> check(SettingValues values) {
                return BrokerSettings.check(values);
            }

            @Override
            public Domain open(DomainContext context) {
                return new RocketMqDomain(context);
            }
        };
    }

    @Override
    public String name() {
        return "rocketmq";
    }

    @Override
    public List<StateMachine<?, ?>> machines(GroupInfo group) {
        return ReplicatedService.machinesFor(group, List.of(cursors));
    }

    @Override
    public void start(RaftGroups groups) {
        broker = new Broker(context.services(), context.platform(), context.settings());
        context.services().register(Broker.class, broker);
        SubscriptionConflicts.addCheck(
                context.services().get(HealthChecks.class),
                broker.clients(),
                context.platform().clock());
        context.platform()
                .memory()
                .store(StoreKind.TOPICS)
                .alsoMeasure(
                        cursors.perReplica(replica -> replica.machine()).values(),
                        PopMachine::heapBytes);
        TopicNamespaces namespaces = context.services().get(TopicNamespaces.class);
        var consumers =
                new PopConsumers(
                        context.platform(),
                        context.services().get(ClusterClock.class),
                        context.services().get(ServiceRuntime.class),
                        cursors,
                        name -> namespaces.in(name).conditionalOffsets(),
                        namespaces::view);
        context.services().register(PopConsumers.class, consumers);
        context.services()
                .register(
                        BrokerAdmin.class,
                        new BrokerAdmin(broker, context.services(), context.platform()));
        context.services().register(NodeEndpoints.class, this::endpoints);
    }

    private Map<Integer, String> endpoints(String listener) {
        Map<Integer, String> found = new TreeMap<>();
        context.services()
                .get(ClusterManager.class)
                .members()
                .byNode()
                .forEach(
                        (node, member) -> {
                            if (member.clients().get(listener) instanceof String url) {
                                found.put(node, AdvertisedAddress.of(url, member.address()));
                            }
                        });
        return found;
    }

    @Override
    public void registerMetrics(MetricRegistry meters) {
        if (broker != null) {
            broker.registerMetrics(meters);
        }
    }

    /// Offsets and message ids go back with their messages. Records the time, so that a running consumer is
    /// sent back to its group's offset instead of skipping new messages. Pop receipts include the time, and
    /// queue locks expire.
    @Override
    public void afterRestore() throws IOException {
        CompletableFuture<Result<Result.Empty>> stored = new CompletableFuture<>();
        context.services()
                .get(Tables.class)
                .put(
                        RestoreTime.TABLE,
                        new RestoreTime(RestoreTime.NAME, context.platform().clock().wallMs()),
                        WriteCondition.ALWAYS,
                        stored::complete);
        if (!stored.join().isApplied()) {
            throw new IOException(
                    "cannot record the time of the restore: " + stored.join().message());
        }
    }

    @Override
    public void close() {
        cursors.close();
        if (broker != null) {
            broker.close();
        }
    }
}
