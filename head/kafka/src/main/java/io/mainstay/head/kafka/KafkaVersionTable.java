package io.mainstay.head.kafka;

import org.apache.kafka.common.protocol.ApiKeys;

import java.util.Map;

/// The request versions that this node supports: those of the Kafka library, with the exceptions
/// listed here.
final class KafkaVersionTable {

    /// The highest supported version of requests that are not supported in all versions. Later
    /// versions name topics by id only, or are sent by brokers.
    private static final Map<ApiKeys, Short> MAX_VERSIONS =
            Map.of(
                    ApiKeys.OFFSET_COMMIT, (short) 9,
                    ApiKeys.OFFSET_FETCH, (short) 9,
                    ApiKeys.ADD_PARTITIONS_TO_TXN, (short) 3,
                    ApiKeys.TXN_OFFSET_COMMIT, (short) 5);

    private KafkaVersionTable() {}

    static short maxVersion(ApiKeys key) {
        return MAX_VERSIONS.getOrDefault(key, key.latestVersion(false));
    }

    /// Whether this version is supported. [ApiKeys#API_VERSIONS] gets a response in any version.
    static boolean supports(ApiKeys key, short version) {
        return key == ApiKeys.API_VERSIONS
                || (key.isVersionSupported(version) && version <= maxVersion(key));
    }
}
