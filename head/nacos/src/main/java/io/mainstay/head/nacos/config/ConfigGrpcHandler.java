package io.mainstay.head.nacos.config;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.configuration.api.Document;
import io.mainstay.configuration.api.DocumentLimits;
import io.mainstay.head.nacos.transport.NacosGrpcCall;
import io.mainstay.head.nacos.transport.NacosRoutes;
import io.mainstay.head.nacos.wire.NacosFields;
import io.mainstay.head.nacos.wire.NacosMessage;

import java.util.List;

/// Handles the configuration requests of clients 2.x and 3.x.
final class ConfigGrpcHandler {
    private static final String QUERY_RESPONSE = "ConfigQueryResponse";
    private static final NacosMessage NOT_FOUND =
            NacosMessage.error(QUERY_RESPONSE, 300, ConfigOperations.NOT_FOUND);
    private static final NacosMessage PUBLISHED =
            NacosMessage.response("ConfigPublishResponse", _ -> {});

    /// The contents in each of the three response caches, which are keyed by revision.
    private static final int CACHE_BYTES = 2 << 20;

    private static final int SMALL_BYTES = 2 << 10;
    private static final int MEDIUM_BYTES = 32 << 10;

    private final ConfigOperations operations;
    private final EncodedMessageCache<Long> small;
    private final EncodedMessageCache<Long> medium;
    private final EncodedMessageCache<Long> large;
    private final EncodedMessageCache<ConfigName> notifications;

    ConfigGrpcHandler(ConfigOperations operations, MemoryPool memory) {
        this.operations = operations;
        this.small = new EncodedMessageCache<>(CACHE_BYTES / SMALL_BYTES, memory);
        this.medium = new EncodedMessageCache<>(CACHE_BYTES / MEDIUM_BYTES, memory);
        this.large =
                new EncodedMessageCache<>(CACHE_BYTES / DocumentLimits.MAX_CONTENT_BYTES, memory);
        this.notifications = new EncodedMessageCache<>(256, memory);
        memory.shrinkWith(
                () ->
                        List.of(small, medium, large, notifications)
                                .forEach(EncodedMessageCache::clear));
    }

    void addTo(NacosRoutes routes) {
        routes.grpc("ConfigQueryRequest", QUERY_RESPONSE, this::query);
        routes.grpc("ConfigPublishRequest", "ConfigPublishResponse", this::publish);
        routes.grpc(
                "ConfigRemoveRequest",
                "ConfigRemoveResponse",
                call -> operations.remove(call, () -> call.respond(_ -> {})));
        routes.grpc(
                "ConfigBatchListenRequest",
                "ConfigChangeBatchListenResponse",
                call -> subscriptions(call).update(call));
    }

    private ConfigSubscriptions subscriptions(NacosGrpcCall call) {
        return call.connection()
                .attachment(
                        ConfigSubscriptions.class,
                        () ->
                                new ConfigSubscriptions(
                                        call.connection(), operations, notifications));
    }

    private void query(NacosGrpcCall call) {
        operations.query(
                call,
                subscriptions(call).client(),
                version -> call.respond(version == null ? NOT_FOUND : encoded(version)));
    }

    private NacosMessage encoded(Document version) {
        int bytes = version.content().size();
        EncodedMessageCache<Long> cache =
                bytes <= SMALL_BYTES ? small : bytes <= MEDIUM_BYTES ? medium : large;
        return cache.get(
                version.revision(),
                () ->
                        NacosMessage.response(
                                QUERY_RESPONSE,
                                out -> ConfigJson.writeQueryResponse(out, version)));
    }

    private void publish(NacosGrpcCall call) {
        NacosFields attributes = call.fields().object("additionMap");
        operations.publish(
                call,
                attributes,
                attributes.string("betaIps"),
                call.fields().string("casMd5"),
                () -> call.respond(PUBLISHED));
    }
}
