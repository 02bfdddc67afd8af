package io.mainstay.rocketmq.broker;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.Principal;
import io.mainstay.common.MetricRegistry;
import io.mainstay.common.NamespaceName;
import io.mainstay.common.NodeServices;
import io.mainstay.common.memory.PoolKind;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.common.table.Tables;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.kernel.timer.ClockReading;
import io.mainstay.kernel.timer.ClusterClock;
import io.mainstay.platform.Clock;
import io.mainstay.platform.Platform;
import io.mainstay.rocketmq.api.GroupMember;
import io.mainstay.rocketmq.api.Message;
import io.mainstay.rocketmq.api.RocketMqNames;
import io.mainstay.rocketmq.api.StoredMessage;
import io.mainstay.rocketmq.index.KeyIndex;
import io.mainstay.topics.api.GroupSetting;
import io.mainstay.topics.api.HeldRecords;
import io.mainstay.topics.api.KafkaAcl;
import io.mainstay.topics.api.MessageId;
import io.mainstay.topics.api.QueueLocks;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.namespace.GroupAdmission;
import io.mainstay.topics.namespace.GroupQuota;
import io.mainstay.topics.namespace.TopicNamespace;
import io.mainstay.topics.namespace.TopicNamespaces;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;

/// The broker of one node, which heads get from the node's services. Thread-safe.
public final class Broker implements AutoCloseable {
    private static final int MAX_ADMITTED_GROUPS = 10_000;

    final Clock clock;
    final HeldRecords held;
    final OrderlyLocks locks;
    final BrokerScheduler scheduler;
    final OffsetCommitter offsets;
    final StoredFilters filters;
    final LostOffsetGuard lostOffsets;
    final BrokerMetrics metrics = new BrokerMetrics();

    private final ClusterClock clusterClock;
    private final PeerRpc rpc;
    private final TopicNamespaces namespaces;
    private final BrokerSettings settings;
    private final MessageReader reader;
    private final MessageWriter writer;
    private final ClientRegistry clients;
    private final KeyIndex keyIndex;
    private final MessageRates rates;

    /// The groups that have recently passed their namespace's quota.
    private final Set<GroupKey> withinQuota = ConcurrentHashMap.newKeySet();

    public Broker(NodeServices services, Platform platform, SettingValues values) {
        clock = platform.clock();
        clusterClock = services.get(ClusterClock.class);
        rpc = services.get(PeerRpc.class);
        settings = BrokerSettings.of(values);
        namespaces = services.get(TopicNamespaces.class);
        held = services.get(HeldRecords.class);
        locks = new OrderlyLocks(services.get(QueueLocks.class));
        scheduler = new BrokerScheduler(platform.threads());
        reader =
                new MessageReader(
                        name -> namespaces.in(name).store(),
                        scheduler,
                        clock,
                        platform.memory().pool(PoolKind.ROCKETMQ_READS));
        lostOffsets = new LostOffsetGuard(services.find(Tables.class), reader);
        writer = new MessageWriter(name -> namespaces.in(name).store(), held, scheduler, clock);
        offsets = new OffsetCommitter(name -> namespaces.in(name).groupOffsets(), scheduler, clock);
        filters = new StoredFilters(name -> namespaces.in(name).groupSettings(), clock);
        clients =
                new ClientRegistry(
                        rpc,
                        clock,
                        platform.memory().pool(PoolKind.ROCKETMQ_CLIENTS),
                        key ->
                                Boolean.parseBoolean(
                                        namespaces
                                                .in(key.namespace())
                                                .groupSettings()
                                                .value(key.name(), GroupSetting.ROCKETMQ_NOTIFY)));
        keyIndex = new KeyIndex(platform, rpc, namespaces);
        rates = new MessageRates(rpc, clock, platform.memory().pool(PoolKind.ROCKETMQ_CLIENTS));
        namespaces.onReleased(rates::onNamespaceDeleted);
        rpc.serve(
                ClientRpcs.OFFSETS_RESET,
                (_, reset, done) -> {
                    clients.onReset(reset);
                    var _ = offsets.flush(reset.group()).thenRun(() -> done.accept(true));
                });
        held.setChecker(this::checkTransaction, settings.checkIntervalMs(), settings.maxChecks());
        ServiceRuntime runtime = services.get(ServiceRuntime.class);
        runtime.every(ServiceRuntime.TICK, scheduler::tick);
        runtime.every(ServiceRuntime.TICK, reader::tick);
        runtime.every(ServiceRuntime.TICK, clients::notifyChanges);
        runtime.every(Duration.ofSeconds(1), offsets::flushAll);
        runtime.every(Duration.ofSeconds(10), clients::expireMembers);
        runtime.every(Duration.ofSeconds(30), withinQuota::clear);
        runtime.every(Duration.ofSeconds(30), filters::forgetAttempts);
        runtime.every(Duration.ofSeconds(30), rates::expire);
        runtime.every(Duration.ofSeconds(5), keyIndex::tick);
        OffsetRenewer renewer = new OffsetRenewer(namespaces, clock);
        runtime.every(Duration.ofSeconds(5), renewer::tick);
    }

    /// Returns whether remoting consumers of a group read a topic. They keep their own positions, and
    /// would overwrite offsets that are changed without notifying them.
    public CompletableFuture<Boolean> hasRemotingConsumers(String group, TopicView topic) {
        String name = RocketMqNames.clientTopic(topic.name());
        return clients.members(new GroupKey(topic.namespace(), group, false))
                .thenApply(
                        members ->
                                members.stream()
                                        .filter(member -> member.kind() != GroupMember.Kind.POP)
                                        .flatMap(member -> member.subscriptions().stream())
                                        .anyMatch(each -> each.topic().equals(name)));
    }

    /// Keeps the last commits of consumers that have just unregistered from undoing a reset that follows.
    public CompletableFuture<?> fenceFormerMembers(String group, TopicView topic) {
        Map<Long, Long> offsets = new TreeMap<>();
        topic.partitionIds().forEach(id -> offsets.put(id, ClientRpcs.OffsetsReset.UNANNOUNCED));
        return fenceCommits(
                new ClientRpcs.OffsetsReset(
                        new GroupKey(topic.namespace(), group, false), offsets));
    }

    /// Returns the broker as a user may use it in its home namespace. Cheap.
    ///
    /// @param host the client's IP address, for ACLs
    public BrokerSession session(Principal user, String host) {
        TopicNamespace namespace = namespaces.in(user.home());
        BrokerPermissions permissions = new BrokerPermissions(user, host, namespace.acls());
        permissions.checkRole(Action.READ);
        return new BrokerSession(this, namespace, permissions);
    }

    /// Returns the producer group that gets the checks of a topic's half messages that name no group.
    public static String producerGroupOf(String topic) {
        return "topic:" + topic;
    }

    /// Asks the producers in turn, because one may not know the outcome.
    private boolean checkTransaction(MessageId id, HeldRecords.Content content) {
        StoredMessage stored = RecordMapping.decodeHeld(id, content.batch());
        StoredMessage half =
                stored.withMessage(
                        stored.message()
                                .with(
                                        Message.CHECK_TIMES,
                                        Integer.toString(content.status().checks() + 1)));
        String group =
                half.message()
                        .properties()
                        .getOrDefault(Message.PRODUCER_GROUP, producerGroupOf(half.topic()));
        var producers = clients.local(new GroupKey(id.topic().namespace(), group, true));
        for (int i = 0; i < producers.size(); i++) {
            var producer =
                    producers.get(
                            Math.floorMod(
                                    id.offset() + content.status().checks() + i, producers.size()));
            if (producer.permissions().allowsTopic(KafkaAcl.WRITE, half.topic())
                    && producer.channel().checkTransaction(half)) {
                metrics.checks.increment();
                return true;
            }
        }
        return false;
    }

    CompletableFuture<?> fenceCommits(ClientRpcs.OffsetsReset reset) {
        CompletableFuture<Object> fenced = new CompletableFuture<>();
        rpc.callAll(ClientRpcs.OFFSETS_RESET, reset, fenced::complete);
        return fenced;
    }

    /// Returns the time up to which timers are due.
    long reachedMs() {
        ClockReading reading = clusterClock.read();
        return reading.reachedMs(reading.localMs());
    }

    CompletableFuture<GroupAdmission> checkQuota(GroupKey key, GroupQuota quota) {
        if (!quota.needsCheck(key.name()) || withinQuota.contains(key)) {
            return completedFuture(GroupAdmission.ADMITTED);
        }
        return quota.admit(key.name())
                .thenApply(
                        admission -> {
                            if (admission instanceof GroupAdmission.Admitted
                                    && withinQuota.size() < MAX_ADMITTED_GROUPS) {
                                withinQuota.add(key);
                            }
                            return admission;
                        });
    }

    /// Returns the `host:port` of a listener at the other serving nodes, by node id.
    public SortedMap<Integer, String> remoteEndpoints(String listener) {
        return servingEndpoints(namespaces.in(NamespaceName.DEFAULT).store(), listener);
    }

    /// Like [#remoteEndpoints], as a store knows them.
    public static SortedMap<Integer, String> servingEndpoints(TopicStore store, String listener) {
        SortedMap<Integer, String> all = new TreeMap<>(store.remoteEndpoints(listener));
        all.keySet().removeIf(node -> !store.replication().isServing(node));
        return all;
    }

    public int nodeId() {
        return namespaces.in(NamespaceName.DEFAULT).store().nodeId();
    }

    public BrokerSettings settings() {
        return settings;
    }

    public MessageReader reader() {
        return reader;
    }

    public MessageWriter writer() {
        return writer;
    }

    public ClientRegistry clients() {
        return clients;
    }

    public KeyIndex keyIndex() {
        return keyIndex;
    }

    public MessageRates rates() {
        return rates;
    }

    /// Returns the executor for work that is too expensive for an event loop or an apply thread.
    public Executor workers() {
        return scheduler;
    }

    public void registerMetrics(MetricRegistry meters) {
        metrics.register(meters, reader);
    }

    @Override
    public void close() {
        keyIndex.close();
        scheduler.close();
    }
}
