package io.mainstay.head.kafka;

import io.mainstay.access.api.Principal;
import io.mainstay.common.NodeServices;
import io.mainstay.platform.Platform;
import io.mainstay.topics.api.AclStore;
import io.mainstay.topics.api.ProducerTransactions;
import io.mainstay.topics.api.QuotaStore;
import io.mainstay.topics.api.TopicStore;

import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.function.BiConsumer;

/// Authorizes each request and dispatches it to its handler in the [KafkaHandlerRegistry]. Shared
/// by all connections, as are its memory budgets and its quota meter.
final class KafkaRequestDispatcher {

    private static final Logger LOG = LoggerFactory.getLogger(KafkaRequestDispatcher.class);

    /// The fraction (1/n) of the heap for records that clients have not read yet.
    private static final int RESPONSE_HEAP_DIVISOR = 8;

    /// The fraction (1/n) of the heap for large requests.
    private static final int REQUEST_HEAP_DIVISOR = 8;

    private final KafkaConfig config;
    private final KafkaVersionTable versions;
    private final KafkaHandlerRegistry handlers;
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

    KafkaRequestDispatcher(KafkaConfig config, NodeServices services, Platform platform) {
        this.config = config;
        this.versions = new KafkaVersionTable(services.get(ProducerTransactions.class));
        this.handlers =
                new KafkaHandlerRegistry(config, services, versions, responseMemory, platform);
        this.aclAuthorizer =
                new KafkaAclAuthorizer(
                        services.get(TopicStore.class), services.get(AclStore.class));
        this.meter = new QuotaMeter(services.get(QuotaStore.class), platform.clock());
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

    /// Whether this API key and version are supported.
    boolean supports(ApiKeys key, short version) {
        boolean known =
                handlers.contains(key)
                        || key == ApiKeys.SASL_HANDSHAKE
                        || key == ApiKeys.SASL_AUTHENTICATE;
        return known && versions.supports(key, version);
    }

    /// @param user the sender, whose role has already been checked
    void dispatch(KafkaCall call, Principal user) {
        ApiKeys key = call.context().header.apiKey();
        BiConsumer<KafkaCall, KafkaPermissions> handler = handlers.find(key);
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
