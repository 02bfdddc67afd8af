package io.mainstay.head.kafka;

import io.mainstay.topics.api.ProducerTransactions;

import org.apache.kafka.common.protocol.ApiKeys;

import java.util.Map;

/// The request versions that this node supports: those of the Kafka library, with the exceptions
/// listed here.
record KafkaVersionTable(ProducerTransactions transactions) {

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

    short maxVersion(ApiKeys key) {
        if ((key == ApiKeys.END_TXN || key == ApiKeys.TXN_OFFSET_COMMIT)
                && !transactions.supportsEpochBump()) {
            return LAST_WITHOUT_EPOCH_BUMP;
        }
        return MAX_VERSIONS.getOrDefault(key, key.latestVersion(false));
    }

    /// Whether this version is supported. [ApiKeys#API_VERSIONS] gets a response in any version.
    boolean supports(ApiKeys key, short version) {
        return key == ApiKeys.API_VERSIONS
                || (key.isVersionSupported(version) && version <= maxVersion(key));
    }
}
