package io.mainstay.head.nacos.config;

import io.mainstay.access.api.AccessControl;
import io.mainstay.common.memory.PoolKind;
import io.mainstay.configuration.api.Documents;
import io.mainstay.configuration.api.NacosDefaultIdStore;
import io.mainstay.head.base.HeadContext;
import io.mainstay.head.nacos.transport.NacosRoutes;
import io.mainstay.head.web.FeatureEventLoops;
import io.vertx.core.Vertx;
import io.vertx.core.http.HttpMethod;

/// Registers the handlers of configuration and namespaces.
public final class NacosConfigRoutes {
    private NacosConfigRoutes() {}

    public static void addTo(NacosRoutes routes, HeadContext context) {
        Vertx vertx =
                context.services().get(FeatureEventLoops.class).of(FeatureEventLoops.Feature.NACOS);
        Documents documents = context.services().get(Documents.class);
        ConfigOperations operations = new ConfigOperations(documents, vertx);
        new ConfigGrpcHandler(
                        operations, context.platform().memory().pool(PoolKind.NACOS_DOCUMENTS))
                .addTo(routes);
        new ConfigHttpHandler(operations, new ConfigBulkHandler(operations)).addTo(routes);
        new ConfigHistoryHandler(operations).addTo(routes);
        new NacosNamespaceHandler(
                        operations,
                        context.services().get(AccessControl.class),
                        context.services().get(NacosDefaultIdStore.class))
                .addTo(routes);
        routes.http(
                HttpMethod.POST,
                "/v1/cs/configs/listener",
                call -> ConfigLongPoll.start(call, operations, vertx));
    }
}
