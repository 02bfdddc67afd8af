package io.mainstay.head.kafka;

import io.mainstay.access.api.AccessControl;
import io.mainstay.head.base.ClientPrincipal;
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

import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.EnumMap;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/// Dispatches each request to the handler for its API key. Shared by all connections.
final class KafkaRequestDispatcher {

    private static final Logger LOG = LoggerFactory.getLogger(KafkaRequestDispatcher.class);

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
                    ApiKeys.CONSUMER_GROUP_HEARTBEAT,
                    ApiKeys.SHARE_GROUP_HEARTBEAT,
                    ApiKeys.ALTER_SHARE_GROUP_OFFSETS,
                    ApiKeys.DELETE_SHARE_GROUP_OFFSETS);

    private static final Set<ApiKeys> GROUP_DESCRIBE_KEYS =
            Set.of(
                    ApiKeys.DESCRIBE_GROUPS,
                    ApiKeys.CONSUMER_GROUP_DESCRIBE,
                    ApiKeys.SHARE_GROUP_DESCRIBE);

    /// The highest supported version of requests that are not supported in all versions. Later
    /// versions name topics by id only, or are sent by brokers.
    private static final Map<ApiKeys, Short> MAX_VERSIONS =
            Map.of(
                    ApiKeys.OFFSET_COMMIT, (short) 9,
                    ApiKeys.OFFSET_FETCH, (short) 9,
                    ApiKeys.ADD_PARTITIONS_TO_TXN, (short) 3,
                    ApiKeys.TXN_OFFSET_COMMIT, (short) 5);

    /// The highest version of EndTxn and TxnOffsetCommit until an upgrade is finalized.
    private static final short LAST_WITHOUT_EPOCH_BUMP = 4;

    /// The fraction (1/n) of the heap for records that clients have not read yet.
    private static final int RESPONSE_HEAP_DIVISOR = 8;

    /// The fraction (1/n) of the heap for large requests.
    private static final int REQUEST_HEAP_DIVISOR = 8;

    private final KafkaConfig config;
    private final ProducerTransactions transactions;
    private final KafkaAclAuthorizer aclAuthorizer;
    private final QuotaMeter meter;

    private final ResponseMemory responseMemory =
            new ResponseMemory(Runtime.getRuntime().maxMemory() / RESPONSE_HEAP_DIVISOR);

    private final RequestMemory produceMemory =
            new RequestMemory(TopicStore.MAX_APPEND_BYTES_IN_FLIGHT);

    /// Matches the raft log's limit for large commands, so that producers wait instead of being
    /// rejected.
    private final RequestMemory requestMemory =
            new RequestMemory(Runtime.getRuntime().maxMemory() / REQUEST_HEAP_DIVISOR);

    private final Map<ApiKeys, Consumer<KafkaCall>> handlers = new EnumMap<>(ApiKeys.class);

    /// Handlers whose response depends on the client's permissions.
    private final Map<ApiKeys, BiConsumer<KafkaCall, KafkaPermissions>> permissionAwareHandlers =
            new EnumMap<>(ApiKeys.class);

    KafkaRequestDispatcher(
            KafkaConfig config,
            TopicStore logs,
            ConsumerGroupCoordinator consumers,
            ProducerTransactions transactions,
            PartitionProducers producers,
            AccessControl access,
            AclStore acls,
            QuotaStore quotas,
            ShareGroupDelivery shares,
            GroupSettingStore groupSettings,
            Platform platform) {
        this.config = config;
        this.transactions = transactions;
        TopicResolver topics = new TopicResolver(logs);
        BrokerAddresses brokers = new BrokerAddresses(config, logs);
        MetadataCalls metadata =
                new MetadataCalls(
                        config,
                        logs,
                        brokers,
                        Map.of(
                                ConsumerGroupCoordinator.TOPIC, consumers::ensureTopic,
                                TransactionCoordinator.TOPIC, transactions::ensureTopic));
        TopicCalls topicCalls = new TopicCalls(config, logs, topics);
        ConfigCalls configCalls =
                new ConfigCalls(
                        logs,
                        new GroupConfigs(groupSettings),
                        new BrokerConfigs(config, logs, brokers));
        OffsetCalls offsets = new OffsetCalls(logs, topics);
        handlers.put(
                ApiKeys.API_VERSIONS,
                new ApiVersionsCall(this, transactions, logs.nodeId())::apiVersions);
        permissionAwareHandlers.put(ApiKeys.METADATA, metadata::metadata);
        permissionAwareHandlers.put(
                ApiKeys.DESCRIBE_TOPIC_PARTITIONS, metadata::describeTopicPartitions);
        KafkaClusterCalls cluster = new KafkaClusterCalls(config, logs, brokers, platform.clock());
        permissionAwareHandlers.put(ApiKeys.DESCRIBE_CLUSTER, cluster::describe);
        handlers.put(ApiKeys.DESCRIBE_QUORUM, cluster::describeQuorum);
        handlers.put(ApiKeys.PRODUCE, new ProduceCall(logs, topics)::produce);
        handlers.put(
                ApiKeys.FETCH,
                new FetchCall(logs, topics, responseMemory, acls, platform.clock())::fetch);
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
        this.aclAuthorizer = new KafkaAclAuthorizer(logs, acls);
        this.meter = new QuotaMeter(quotas, platform.clock());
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
    }

    KafkaConfig config() {
        return config;
    }

    /// Returns the meter that tracks quota usage.
    QuotaMeter meter() {
        return meter;
    }

    RequestMemory produceMemory() {
        return produceMemory;
    }

    RequestMemory requestMemory() {
        return requestMemory;
    }

    ResponseMemory responseMemory() {
        return responseMemory;
    }

    /// Returns the API keys that are advertised to clients.
    Set<ApiKeys> supportedKeys() {
        Set<ApiKeys> keys = EnumSet.copyOf(handlers.keySet());
        keys.addAll(permissionAwareHandlers.keySet());
        return keys;
    }

    short maxVersion(ApiKeys key) {
        if ((key == ApiKeys.END_TXN || key == ApiKeys.TXN_OFFSET_COMMIT)
                && !transactions.supportsEpochBump()) {
            return LAST_WITHOUT_EPOCH_BUMP;
        }
        return MAX_VERSIONS.getOrDefault(key, key.latestVersion(false));
    }

    /// Whether this API key and version are supported. [ApiKeys#API_VERSIONS] gets a response in
    /// any version.
    boolean supports(ApiKeys key, short version) {
        boolean known =
                handlers.containsKey(key)
                        || permissionAwareHandlers.containsKey(key)
                        || key == ApiKeys.SASL_HANDSHAKE
                        || key == ApiKeys.SASL_AUTHENTICATE;
        return known
                && (key == ApiKeys.API_VERSIONS
                        || (key.isVersionSupported(version) && version <= maxVersion(key)));
    }

    /// @param user the sender, whose role has already been checked
    void dispatch(KafkaCall call, ClientPrincipal user) {
        ApiKeys key = call.context().header.apiKey();
        Consumer<KafkaCall> plain = handlers.get(key);
        BiConsumer<KafkaCall, KafkaPermissions> handler =
                plain == null
                        ? permissionAwareHandlers.get(key)
                        : (allowed, _) -> plain.accept(allowed);
        if (handler == null) {
            call.reject(Errors.UNSUPPORTED_VERSION.exception());
            return;
        }
        try {
            aclAuthorizer.authorize(call, user, handler);
        } catch (ApiException rejected) {
            call.reject(rejected);
        } catch (RuntimeException e) {
            LOG.error(
                    "Request {} from Kafka client {} failed",
                    key.name,
                    call.context().clientId(),
                    e);
            call.reject(Errors.UNKNOWN_SERVER_ERROR.exception());
        }
    }
}
