package io.mainstay.head.kafka;

import io.mainstay.access.api.AccessControl;
import io.mainstay.head.base.Principal;
import io.mainstay.log.api.AclStore;
import io.mainstay.log.api.GroupSettingStore;
import io.mainstay.log.api.TopicStore;
import io.mainstay.log.api.PartitionProducers;
import io.mainstay.log.api.ProducerTransactions;
import io.mainstay.log.api.QuotaStore;
import io.mainstay.log.api.ShareGroupDelivery;
import io.mainstay.log.coordinator.ConsumerGroupCoordinator;
import io.mainstay.log.coordinator.TransactionCoordinator;
import io.mainstay.platform.Platform;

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

/// What is served, by the key of the request. Shared by all connections.
final class Calls {

    private static final Logger LOG = LoggerFactory.getLogger(Calls.class);

    /// What the coordinator of consumer groups answers.
    private static final Set<ApiKeys> OF_GROUPS =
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

    private static final Set<ApiKeys> GROUP_DESCRIPTIONS =
            Set.of(
                    ApiKeys.DESCRIBE_GROUPS,
                    ApiKeys.CONSUMER_GROUP_DESCRIBE,
                    ApiKeys.SHARE_GROUP_DESCRIBE);

    /// The newest versions of requests that are not served in all of them: later ones name topics by
    /// id only, or are sent by brokers.
    private static final Map<ApiKeys, Short> NEWEST =
            Map.of(
                    ApiKeys.OFFSET_COMMIT, (short) 9,
                    ApiKeys.OFFSET_FETCH, (short) 9,
                    ApiKeys.ADD_PARTITIONS_TO_TXN, (short) 3,
                    ApiKeys.TXN_OFFSET_COMMIT, (short) 5);

    /// Of EndTxn and TxnOffsetCommit, until an upgrade is finalized.
    private static final short LAST_WITHOUT_EPOCH_BUMP = 4;

    /// Of the heap, for records that clients have not taken yet.
    private static final int ANSWERS_PART = 8;

    /// Of the heap, for large requests.
    private static final int REQUESTS_PART = 8;

    private final KafkaConfig config;
    private final ProducerTransactions transactions;
    private final AclGate gate;
    private final QuotaMeter meter;

    private final AnswersUnderWay answers =
            new AnswersUnderWay(Runtime.getRuntime().maxMemory() / ANSWERS_PART);

    private final RequestMemory produceMemory = new RequestMemory(TopicStore.MAX_APPEND_BYTES_IN_FLIGHT);

    /// As much as the log admits of large commands, so that producers wait and are not rejected.
    private final RequestMemory requestMemory =
            new RequestMemory(Runtime.getRuntime().maxMemory() / REQUESTS_PART);

    private final Map<ApiKeys, Consumer<Call>> served = new EnumMap<>(ApiKeys.class);

    /// Handlers whose response depends on the client's permissions.
    private final Map<ApiKeys, BiConsumer<Call, Permissions>> servedByPermissions =
            new EnumMap<>(ApiKeys.class);

    Calls(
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
        Topics topics = new Topics(logs);
        Brokers brokers = new Brokers(config, logs);
        MetadataCalls metadata =
                new MetadataCalls(
                        config,
                        logs,
                        brokers,
                        Map.of(
                                ConsumerGroupCoordinator.TOPIC, consumers::ensureTopic,
                                TransactionCoordinator.TOPIC, transactions::ensureTopic));
        TopicCalls changes = new TopicCalls(config, logs, topics);
        ConfigCalls settings =
                new ConfigCalls(
                        logs,
                        new GroupConfigs(groupSettings),
                        new BrokerConfigs(config, logs, brokers));
        OffsetCalls offsets = new OffsetCalls(logs, topics);
        served.put(
                ApiKeys.API_VERSIONS, new VersionCall(this, transactions, logs.nodeId())::versions);
        servedByPermissions.put(ApiKeys.METADATA, metadata::metadata);
        servedByPermissions.put(ApiKeys.DESCRIBE_TOPIC_PARTITIONS, metadata::topicPartitions);
        ClusterCalls cluster = new ClusterCalls(config, logs, brokers, platform.clock());
        servedByPermissions.put(ApiKeys.DESCRIBE_CLUSTER, cluster::describe);
        served.put(ApiKeys.DESCRIBE_QUORUM, cluster::quorum);
        served.put(ApiKeys.PRODUCE, new ProduceCall(logs, topics)::produce);
        served.put(
                ApiKeys.FETCH, new FetchCall(logs, topics, answers, acls, platform.clock())::fetch);
        served.put(ApiKeys.LIST_OFFSETS, new ListOffsetsCall(logs)::list);
        served.put(ApiKeys.OFFSET_FOR_LEADER_EPOCH, offsets::epochEnds);
        served.put(ApiKeys.DELETE_RECORDS, offsets::deleteRecords);
        served.put(ApiKeys.CREATE_TOPICS, changes::create);
        served.put(ApiKeys.DELETE_TOPICS, changes::delete);
        served.put(ApiKeys.CREATE_PARTITIONS, changes::grow);
        served.put(ApiKeys.DESCRIBE_CONFIGS, settings::describe);
        served.put(ApiKeys.ALTER_CONFIGS, settings::replace);
        served.put(ApiKeys.INCREMENTAL_ALTER_CONFIGS, settings::change);
        ScramCalls secrets = new ScramCalls(access);
        served.put(ApiKeys.DESCRIBE_USER_SCRAM_CREDENTIALS, secrets::describe);
        served.put(ApiKeys.ALTER_USER_SCRAM_CREDENTIALS, secrets::alter);
        GroupCalls groups = new GroupCalls(consumers, transactions, brokers);
        TransactionCalls ofProducers =
                new TransactionCalls(logs, transactions, config.transactionMaxTimeoutMs());
        this.gate = new AclGate(logs, acls);
        this.meter = new QuotaMeter(quotas, platform.clock());
        AclCalls ofAcls = new AclCalls(acls);
        served.put(ApiKeys.CREATE_ACLS, ofAcls::create);
        served.put(ApiKeys.DESCRIBE_ACLS, ofAcls::describe);
        served.put(ApiKeys.DELETE_ACLS, ofAcls::delete);
        ShareCalls shared = new ShareCalls(logs, topics, shares, answers);
        servedByPermissions.put(ApiKeys.SHARE_FETCH, shared::fetch);
        served.put(ApiKeys.SHARE_ACKNOWLEDGE, shared::acknowledge);
        QuotaCalls ofQuotas = new QuotaCalls(quotas);
        served.put(ApiKeys.ALTER_CLIENT_QUOTAS, ofQuotas::alter);
        served.put(ApiKeys.DESCRIBE_CLIENT_QUOTAS, ofQuotas::describe);
        served.put(ApiKeys.FIND_COORDINATOR, groups::find);
        OF_GROUPS.forEach(key -> served.put(key, groups::ask));
        GROUP_DESCRIPTIONS.forEach(
                key ->
                        servedByPermissions.put(
                                key,
                                HiddenTopics.removedFrom(GroupOperations.addedTo(groups::ask))));
        for (ApiKeys key : List.of(ApiKeys.OFFSET_FETCH, ApiKeys.DESCRIBE_SHARE_GROUP_OFFSETS)) {
            servedByPermissions.put(key, HiddenTopics.removedFrom((call, _) -> groups.ask(call)));
        }
        served.put(
                ApiKeys.INIT_PRODUCER_ID,
                new ProducerIdCall(platform.random(), ofProducers)::begin);
        served.put(ApiKeys.ADD_PARTITIONS_TO_TXN, ofProducers::addPartitions);
        served.put(ApiKeys.ADD_OFFSETS_TO_TXN, ofProducers::addOffsets);
        served.put(ApiKeys.END_TXN, ofProducers::end);
        TransactionLists lists = new TransactionLists(logs, transactions, platform.clock());
        served.put(ApiKeys.LIST_TRANSACTIONS, lists::list);
        servedByPermissions.put(
                ApiKeys.DESCRIBE_TRANSACTIONS,
                HiddenTopics.removedFrom((call, _) -> lists.describe(call)));
        ProducerCalls writers = new ProducerCalls(logs, producers);
        served.put(ApiKeys.DESCRIBE_PRODUCERS, writers::describe);
        served.put(ApiKeys.WRITE_TXN_MARKERS, writers::end);
        PlaceCalls places = new PlaceCalls(logs, platform.disk());
        served.put(ApiKeys.DESCRIBE_LOG_DIRS, places::directories);
        served.put(ApiKeys.ELECT_LEADERS, places::elect);
        served.put(ApiKeys.LIST_PARTITION_REASSIGNMENTS, places::moving);
        served.put(ApiKeys.ALTER_PARTITION_REASSIGNMENTS, places::move);
    }

    KafkaConfig config() {
        return config;
    }

    /// Counts what clients use.
    QuotaMeter meter() {
        return meter;
    }

    RequestMemory produceMemory() {
        return produceMemory;
    }

    RequestMemory requestMemory() {
        return requestMemory;
    }

    AnswersUnderWay answers() {
        return answers;
    }

    /// Those that clients are told of.
    Set<ApiKeys> keys() {
        Set<ApiKeys> keys = EnumSet.copyOf(served.keySet());
        keys.addAll(servedByPermissions.keySet());
        return keys;
    }

    short newest(ApiKeys key) {
        if ((key == ApiKeys.END_TXN || key == ApiKeys.TXN_OFFSET_COMMIT)
                && !transactions.supportsEpochBump()) {
            return LAST_WITHOUT_EPOCH_BUMP;
        }
        return NEWEST.getOrDefault(key, key.latestVersion(false));
    }

    /// Whether a request can be read. Of [ApiKeys#API_VERSIONS] any version is answered.
    boolean has(ApiKeys key, short version) {
        boolean known =
                served.containsKey(key)
                        || servedByPermissions.containsKey(key)
                        || key == ApiKeys.SASL_HANDSHAKE
                        || key == ApiKeys.SASL_AUTHENTICATE;
        return known
                && (key == ApiKeys.API_VERSIONS
                        || (key.isVersionSupported(version) && version <= newest(key)));
    }

    /// @param user whose role allows it
    void begin(Call call, Principal user) {
        ApiKeys key = call.context().header.apiKey();
        Consumer<Call> plain = served.get(key);
        BiConsumer<Call, Permissions> its =
                plain == null
                        ? servedByPermissions.get(key)
                        : (allowed, _) -> plain.accept(allowed);
        if (its == null) {
            call.refuse(Errors.UNSUPPORTED_VERSION.exception());
            return;
        }
        try {
            gate.pass(call, user, its);
        } catch (ApiException refused) {
            call.refuse(refused);
        } catch (RuntimeException e) {
            LOG.error("{} of Kafka client {} failed", key.name, call.context().clientId(), e);
            call.refuse(Errors.UNKNOWN_SERVER_ERROR.exception());
        }
    }
}
