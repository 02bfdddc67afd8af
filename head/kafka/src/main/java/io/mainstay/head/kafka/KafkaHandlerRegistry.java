package io.mainstay.head.kafka;

import io.mainstay.access.api.AccessControl;
import io.mainstay.common.Check;
import io.mainstay.common.NamespaceName;
import io.mainstay.common.NodeServices;
import io.mainstay.common.memory.PoolKind;
import io.mainstay.platform.Platform;
import io.mainstay.topics.api.AclStore;
import io.mainstay.topics.api.GroupSettingStore;
import io.mainstay.topics.api.PartitionProducers;
import io.mainstay.topics.api.ProducerTransactions;
import io.mainstay.topics.api.QuotaStore;
import io.mainstay.topics.api.ShareGroupDelivery;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.coordinator.ConsumerGroupCoordinator;
import io.mainstay.topics.coordinator.TransactionCoordinator;
import io.mainstay.topics.namespace.TopicNamespace;

import org.apache.kafka.common.protocol.ApiKeys;
import org.jspecify.annotations.Nullable;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Creates the request handlers of one namespace and maps each API key to one. Register a new
/// request type here. The handlers get only the services of that [TopicNamespace], so they use the
/// names of clients as they are. Immutable after construction.
final class KafkaHandlerRegistry {

    /// Requests that the group coordinator handles.
    private static final Set<ApiKeys> GROUP_COORDINATOR_KEYS =
            Set.of(
                    ApiKeys.JOIN_GROUP,
                    ApiKeys.SYNC_GROUP,
                    ApiKeys.HEARTBEAT,
                    ApiKeys.LEAVE_GROUP,
                    ApiKeys.OFFSET_COMMIT,
                    ApiKeys.OFFSET_DELETE,
                    ApiKeys.TXN_OFFSET_COMMIT,
                    ApiKeys.LIST_GROUPS,
                    ApiKeys.DELETE_GROUPS,
                    ApiKeys.SHARE_GROUP_HEARTBEAT,
                    ApiKeys.ALTER_SHARE_GROUP_OFFSETS,
                    ApiKeys.DELETE_SHARE_GROUP_OFFSETS);

    /// Requests that change a group's members or offsets, and so must pass the [GroupGuard].
    private static final Set<ApiKeys> GROUP_MEMBER_KEYS =
            Set.of(
                    ApiKeys.JOIN_GROUP,
                    ApiKeys.SYNC_GROUP,
                    ApiKeys.HEARTBEAT,
                    ApiKeys.LEAVE_GROUP,
                    ApiKeys.OFFSET_COMMIT,
                    ApiKeys.TXN_OFFSET_COMMIT,
                    ApiKeys.CONSUMER_GROUP_HEARTBEAT,
                    ApiKeys.SHARE_GROUP_HEARTBEAT,
                    ApiKeys.SHARE_FETCH,
                    ApiKeys.SHARE_ACKNOWLEDGE,
                    ApiKeys.ALTER_SHARE_GROUP_OFFSETS);

    private static final Set<ApiKeys> GROUP_DESCRIBE_KEYS =
            Set.of(
                    ApiKeys.DESCRIBE_GROUPS,
                    ApiKeys.CONSUMER_GROUP_DESCRIBE,
                    ApiKeys.SHARE_GROUP_DESCRIBE);

    private final Map<ApiKeys, Consumer<KafkaCall>> handlers = new EnumMap<>(ApiKeys.class);

    /// Handlers whose response depends on the client's permissions.
    private final Map<ApiKeys, BiConsumer<KafkaCall, KafkaPermissions>> permissionAwareHandlers =
            new EnumMap<>(ApiKeys.class);

    KafkaHandlerRegistry(
            KafkaConfig config,
            TopicNamespace namespace,
            NodeServices services,
            ResponseMemory responseMemory,
            Platform platform) {
        TopicStore logs = namespace.store();
        ConsumerGroupCoordinator consumers = namespace.groups();
        ProducerTransactions transactions = namespace.transactions();
        PartitionProducers producers = services.get(PartitionProducers.class);
        AccessControl access = services.get(AccessControl.class);
        AclStore acls = namespace.acls();
        QuotaStore quotas = services.get(QuotaStore.class);
        ShareGroupDelivery shares = namespace.shares();
        GroupSettingStore groupSettings = namespace.groupSettings();
        TopicResolver topics = new TopicResolver(logs);
        BrokerAddresses brokers = new BrokerAddresses(config, logs);
        MetadataCalls metadata =
                new MetadataCalls(
                        config,
                        logs,
                        brokers,
                        namespace.name().equals(NamespaceName.DEFAULT)
                                ? Map.of(
                                        ConsumerGroupCoordinator.TOPIC, consumers::ensureTopic,
                                        TransactionCoordinator.TOPIC, transactions::ensureTopic)
                                : Map.of(ConsumerGroupCoordinator.TOPIC, consumers::ensureTopic));
        TopicCalls topicCalls = new TopicCalls(config, logs, topics);
        ConfigCalls configCalls =
                new ConfigCalls(
                        logs,
                        new GroupConfigs(groupSettings),
                        new BrokerConfigs(config, logs, brokers));
        OffsetCalls offsets = new OffsetCalls(logs, topics);
        handlers.put(
                ApiKeys.API_VERSIONS,
                new ApiVersionsCall(config, this, logs.nodeId())::apiVersions);
        permissionAwareHandlers.put(ApiKeys.METADATA, metadata::metadata);
        permissionAwareHandlers.put(
                ApiKeys.DESCRIBE_TOPIC_PARTITIONS, metadata::describeTopicPartitions);
        KafkaClusterCalls cluster = new KafkaClusterCalls(config, logs, brokers, platform.clock());
        permissionAwareHandlers.put(ApiKeys.DESCRIBE_CLUSTER, cluster::describe);
        handlers.put(ApiKeys.DESCRIBE_QUORUM, cluster::describeQuorum);
        handlers.put(ApiKeys.PRODUCE, new ProduceCall(logs, topics)::produce);
        permissionAwareHandlers.put(
                ApiKeys.FETCH,
                new FetchCall(
                                logs,
                                topics,
                                responseMemory,
                                platform.memory().pool(PoolKind.KAFKA_SESSIONS),
                                platform.clock())
                        ::fetch);
        handlers.put(ApiKeys.LIST_OFFSETS, new ListOffsetsCall(logs)::list);
        handlers.put(ApiKeys.OFFSET_FOR_LEADER_EPOCH, offsets::offsetForLeaderEpoch);
        handlers.put(ApiKeys.DELETE_RECORDS, offsets::deleteRecords);
        handlers.put(ApiKeys.CREATE_TOPICS, topicCalls::create);
        handlers.put(ApiKeys.DELETE_TOPICS, topicCalls::delete);
        handlers.put(ApiKeys.CREATE_PARTITIONS, topicCalls::createPartitions);
        handlers.put(ApiKeys.DESCRIBE_CONFIGS, configCalls::describe);
        handlers.put(ApiKeys.ALTER_CONFIGS, configCalls::legacyAlterConfigs);
        handlers.put(ApiKeys.INCREMENTAL_ALTER_CONFIGS, configCalls::alterConfigs);
        ScramCalls scramCalls = new ScramCalls(access);
        handlers.put(ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS, scramCalls::describe);
        handlers.put(ApiKeys.ALTER_USER_SCRAM_CREDENTIALS, scramCalls::alter);
        GroupCalls groups = new GroupCalls(consumers, transactions, brokers);
        KafkaTransactionCalls transactionCalls =
                new KafkaTransactionCalls(logs, transactions, config.transactionMaxTimeoutMs());
        AclCalls aclCalls = new AclCalls(acls);
        handlers.put(ApiKeys.CREATE_ACLS, aclCalls::create);
        handlers.put(ApiKeys.DESCRIBE_ACLS, aclCalls::describe);
        handlers.put(ApiKeys.DELETE_ACLS, aclCalls::delete);
        ShareCalls shareCalls = new ShareCalls(logs, topics, shares, responseMemory);
        permissionAwareHandlers.put(ApiKeys.SHARE_FETCH, shareCalls::fetch);
        handlers.put(ApiKeys.SHARE_ACKNOWLEDGE, shareCalls::acknowledge);
        QuotaCalls quotaCalls = new QuotaCalls(quotas);
        handlers.put(ApiKeys.ALTER_CLIENT_QUOTAS, quotaCalls::alter);
        handlers.put(ApiKeys.DESCRIBE_CLIENT_QUOTAS, quotaCalls::describe);
        handlers.put(ApiKeys.FIND_COORDINATOR, groups::findCoordinator);
        GROUP_COORDINATOR_KEYS.forEach(key -> handlers.put(key, groups::forwardToCoordinator));
        permissionAwareHandlers.put(
                ApiKeys.CONSUMER_GROUP_HEARTBEAT, groups::consumerGroupHeartbeat);
        GROUP_DESCRIBE_KEYS.forEach(
                key ->
                        permissionAwareHandlers.put(
                                key,
                                UnauthorizedTopicFilter.wrap(
                                        GroupAuthorizedOperations.wrap(
                                                groups::forwardToCoordinator))));
        for (ApiKeys key : List.of(ApiKeys.OFFSET_FETCH, ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS)) {
            permissionAwareHandlers.put(
                    key,
                    UnauthorizedTopicFilter.wrap((call, _) -> groups.forwardToCoordinator(call)));
        }
        handlers.put(
                ApiKeys.INIT_PRODUCER_ID,
                new InitProducerIdCall(platform.random(), transactionCalls)::initProducerId);
        handlers.put(ApiKeys.ADD_PARTITIONS_TO_TXN, transactionCalls::addPartitions);
        handlers.put(ApiKeys.ADD_OFFSETS_TO_TXN, transactionCalls::addOffsets);
        handlers.put(ApiKeys.END_TXN, transactionCalls::endTransaction);
        TransactionAdminCalls transactionAdminCalls =
                new TransactionAdminCalls(logs, transactions, platform.clock());
        handlers.put(ApiKeys.LIST_TRANSACTIONS, transactionAdminCalls::list);
        permissionAwareHandlers.put(
                ApiKeys.DESCRIBE_TRANSACTIONS,
                UnauthorizedTopicFilter.wrap((call, _) -> transactionAdminCalls.describe(call)));
        ProducerStateCalls producerStateCalls = new ProducerStateCalls(logs, producers);
        handlers.put(ApiKeys.DESCRIBE_PRODUCERS, producerStateCalls::describe);
        handlers.put(ApiKeys.WRITE_TXN_MARKERS, producerStateCalls::abortTransaction);
        PartitionPlacementCalls placementCalls = new PartitionPlacementCalls(logs, platform.disk());
        handlers.put(ApiKeys.DESCRIBE_LOG_DIRS, placementCalls::describeLogDirs);
        handlers.put(ApiKeys.ELECT_LEADERS, placementCalls::electLeaders);
        handlers.put(ApiKeys.LIST_PARTITION_REASSIGNMENTS, placementCalls::listReassignments);
        handlers.put(ApiKeys.ALTER_PARTITION_REASSIGNMENTS, placementCalls::alterReassignments);
        GroupGuard guard =
                new GroupGuard(
                        namespace.name(),
                        namespace.groupOwnership(),
                        namespace.groupQuota(),
                        access);
        for (ApiKeys key : GROUP_MEMBER_KEYS) {
            permissionAwareHandlers.put(
                    key, guard.wrap(Check.present(find(key), "No handler for %s", key)));
            handlers.remove(key);
        }
    }

    /// Returns the API keys that are advertised to clients.
    Set<ApiKeys> supportedKeys() {
        Set<ApiKeys> keys = EnumSet.copyOf(handlers.keySet());
        keys.addAll(permissionAwareHandlers.keySet());
        return keys;
    }

    /// Returns `null` if the API key has no handler.
    @Nullable BiConsumer<KafkaCall, KafkaPermissions> find(ApiKeys key) {
        Consumer<KafkaCall> plain = handlers.get(key);
        return plain == null
                ? permissionAwareHandlers.get(key)
                : (allowed, _) -> plain.accept(allowed);
    }
}
