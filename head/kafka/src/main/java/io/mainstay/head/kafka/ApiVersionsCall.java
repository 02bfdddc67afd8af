package io.mainstay.head.kafka;

import org.apache.kafka.common.message.ApiVersionsRequestData;
import org.apache.kafka.common.message.ApiVersionsResponseData;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersion;
import org.apache.kafka.common.message.ApiVersionsResponseData.ApiVersionCollection;
import org.apache.kafka.common.message.ApiVersionsResponseData.FinalizedFeatureKey;
import org.apache.kafka.common.message.ApiVersionsResponseData.SupportedFeatureKey;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.requests.ApiVersionsRequest;

import java.util.EnumSet;
import java.util.Map;
import java.util.Set;

/// Handles ApiVersions, every client's first request, by listing the supported API keys and
/// versions.
record ApiVersionsCall(KafkaConfig config, KafkaHandlerRegistry handlers, int node) {

    /// Kafka's feature flags, each with the level that a node implements.
    private static final Map<String, Integer> FEATURES =
            Map.of("metadata.version", 33, "group.version", 1, "share.version", 2);

    private static final short TRANSACTION_VERSION = 2;

    void apiVersions(KafkaCall call) {
        if (call.context().header.isApiVersionSupported()
                && !((ApiVersionsRequest) call.request()).isValid()) {
            call.respond(new ApiVersionsResponseData().setErrorCode(Errors.INVALID_REQUEST.code()));
            return;
        }
        // From version 5 on, a client may state which broker it expects at this address.
        ApiVersionsRequestData request = call.data(ApiVersionsRequestData.class);
        if (request.clusterId() != null
                && !(request.clusterId().equals(config.clusterId()) && request.nodeId() == node)) {
            call.respond(
                    new ApiVersionsResponseData().setErrorCode(Errors.REBOOTSTRAP_REQUIRED.code()));
            return;
        }
        // An unsupported version gets a version 0 response, so that the client can choose another.
        Errors error =
                call.context().header.isApiVersionSupported()
                        ? Errors.NONE
                        : Errors.UNSUPPORTED_VERSION;
        ApiVersionCollection versions = new ApiVersionCollection();
        Set<ApiKeys> keys = EnumSet.copyOf(handlers.supportedKeys());
        keys.add(ApiKeys.SASL_HANDSHAKE);
        keys.add(ApiKeys.SASL_AUTHENTICATE);
        for (ApiKeys key : keys) {
            versions.add(
                    new ApiVersion()
                            .setApiKey(key.id)
                            .setMinVersion(
                                    key == ApiKeys.PRODUCE
                                            // Librdkafka compresses only if the broker advertises
                                            // these old versions, although it never sends them.
                                            ? ApiKeys.PRODUCE_API_VERSIONS_RESPONSE_MIN_VERSION
                                            : key.oldestVersion())
                            .setMaxVersion(KafkaVersionTable.maxVersion(key)));
        }
        ApiVersionsResponseData response =
                new ApiVersionsResponseData().setErrorCode(error.code()).setApiKeys(versions);
        // Clients accept changed features only with a higher epoch.
        response.setFinalizedFeaturesEpoch(TRANSACTION_VERSION);
        addFeature(response, "transaction.version", TRANSACTION_VERSION);
        FEATURES.forEach((name, level) -> addFeature(response, name, level.shortValue()));
        call.respond(response);
    }

    private static void addFeature(ApiVersionsResponseData response, String name, short level) {
        response.supportedFeatures()
                .add(
                        new SupportedFeatureKey()
                                .setName(name)
                                .setMinVersion(level)
                                .setMaxVersion(level));
        response.finalizedFeatures()
                .add(
                        new FinalizedFeatureKey()
                                .setName(name)
                                .setMinVersionLevel(level)
                                .setMaxVersionLevel(level));
    }
}
