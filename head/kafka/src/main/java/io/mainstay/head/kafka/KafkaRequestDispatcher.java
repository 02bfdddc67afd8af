package io.mainstay.head.kafka;

import io.mainstay.access.api.Principal;
import io.mainstay.common.NamespaceName;
import io.mainstay.common.NodeServices;
import io.mainstay.common.memory.MemoryPool;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.common.memory.PoolKind;
import io.mainstay.common.memory.ReservationQueue;
import io.mainstay.platform.Platform;
import io.mainstay.topics.api.QuotaStore;
import io.mainstay.topics.namespace.TopicNamespace;
import io.mainstay.topics.namespace.TopicNamespaces;

import org.apache.kafka.common.errors.ApiException;
import org.apache.kafka.common.protocol.ApiKeys;
import org.apache.kafka.common.protocol.Errors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Function;

/// Authorizes each request and dispatches it to its handler in the [KafkaHandlerRegistry] of the
/// sender's home namespace. Shared by all connections, as are its memory budgets and its quota
/// meter.
final class KafkaRequestDispatcher {

    private static final Logger LOG = LoggerFactory.getLogger(KafkaRequestDispatcher.class);

    private final KafkaConfig config;
    private final Function<String, NamespaceHandlers> createHandlers;
    private final Map<String, NamespaceHandlers> byNamespace = new ConcurrentHashMap<>();
    private final Set<ApiKeys> supportedKeys;
    private final QuotaMeter meter;
    private final ResponseMemory responseMemory;
    private final ReservationQueue produceMemory;
    private final ReservationQueue requestMemory;
    private final MemoryPool socketBuffers;
    private final MemoryPool parsedMemory;

    private record NamespaceHandlers(
            KafkaHandlerRegistry registry, KafkaAclAuthorizer acls, TopicMetadataBarrier barrier) {}

    KafkaRequestDispatcher(KafkaConfig config, NodeServices services, Platform platform) {
        this.config = config;
        MemoryTree memory = platform.memory();
        this.responseMemory = new ResponseMemory(memory.pool(PoolKind.KAFKA_FETCHES));
        this.produceMemory = new ReservationQueue(memory.pool(PoolKind.KAFKA_PRODUCE));
        this.requestMemory = new ReservationQueue(memory.pool(PoolKind.KAFKA_LARGE_REQUESTS));
        this.socketBuffers = memory.pool(PoolKind.SOCKET_BUFFERS).partOf("kafka");
        this.parsedMemory = memory.pool(PoolKind.KAFKA_REQUESTS);
        TopicNamespaces namespaces = services.get(TopicNamespaces.class);
        this.createHandlers =
                name -> {
                    TopicNamespace namespace = namespaces.in(name);
                    return new NamespaceHandlers(
                            new KafkaHandlerRegistry(
                                    config, namespace, services, responseMemory, platform),
                            new KafkaAclAuthorizer(namespace.store(), namespace.acls()),
                            new TopicMetadataBarrier(namespace.store()));
                };
        namespaces.onReleased(byNamespace::remove);
        this.supportedKeys =
                byNamespace
                        .computeIfAbsent(NamespaceName.DEFAULT, createHandlers)
                        .registry
                        .supportedKeys();
        this.meter = new QuotaMeter(services.get(QuotaStore.class), platform.clock());
    }

    KafkaConfig config() {
        return config;
    }

    /// Returns the meter that tracks quota usage.
    QuotaMeter meter() {
        return meter;
    }

    ReservationQueue produceMemory() {
        return produceMemory;
    }

    MemoryPool socketBuffers() {
        return socketBuffers;
    }

    ReservationQueue requestMemory() {
        return requestMemory;
    }

    MemoryPool parsedMemory() {
        return parsedMemory;
    }

    ResponseMemory responseMemory() {
        return responseMemory;
    }

    /// Whether this API key and version are supported.
    boolean supports(ApiKeys key, short version) {
        boolean known =
                supportedKeys.contains(key)
                        || key == ApiKeys.SASL_HANDSHAKE
                        || key == ApiKeys.SASL_AUTHENTICATE;
        return known && KafkaVersionTable.supports(key, version);
    }

    /// @param user the sender, whose role has already been checked
    void dispatch(KafkaCall call, Principal user) {
        ApiKeys key = call.context().header.apiKey();
        NamespaceHandlers handlers = byNamespace.computeIfAbsent(user.home(), createHandlers);
        BiConsumer<KafkaCall, KafkaPermissions> handler = handlers.registry.find(key);
        if (handler == null) {
            call.reject(Errors.UNSUPPORTED_VERSION.exception());
            return;
        }
        try {
            if (handlers.barrier.delays(call)) {
                handlers.barrier.await(call, () -> handlers.acls.authorize(call, user, handler));
            } else {
                handlers.acls.authorize(call, user, handler);
            }
        } catch (RuntimeException e) {
            onFailure(call, e);
        }
    }

    /// Runs a later step of a request, and responds with an error if it throws.
    static void run(KafkaCall call, Runnable step) {
        try {
            step.run();
        } catch (RuntimeException e) {
            onFailure(call, e);
        }
    }

    private static void onFailure(KafkaCall call, RuntimeException failure) {
        if (failure instanceof ApiException) {
            call.reject(failure);
            return;
        }
        LOG.error(
                "Request {} from Kafka client {} failed",
                call.context().header.apiKey().name,
                call.context().clientId(),
                failure);
        call.reject(Errors.UNKNOWN_SERVER_ERROR.exception());
    }
}
