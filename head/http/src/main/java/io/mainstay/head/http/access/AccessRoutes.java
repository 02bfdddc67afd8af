package io.mainstay.head.http.access;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.AccessKeys;
import io.mainstay.access.api.RoleMappings;
import io.mainstay.configuration.api.Documents;
import io.mainstay.coordination.api.CoordinationNamespaces;
import io.mainstay.gateway.api.Gateway;
import io.mainstay.head.base.traffic.ClusterTraffic;
import io.mainstay.head.http.router.AdminContext;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.PortAccess;
import io.mainstay.keyspace.api.KeyspaceService;
import io.mainstay.kv.api.KvStores;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.registry.api.ServiceRegistry;
import io.mainstay.topics.namespace.TopicNamespaces;

import java.util.ArrayList;
import java.util.List;

/// Declares the admin API routes for users, credentials, namespaces and port access.
public final class AccessRoutes {

    private AccessRoutes() {}

    public static List<AdminRoute> of(AdminContext context) {
        AccessControl access = context.get(AccessControl.class);
        Messaging messaging = context.find(Messaging.class);
        PortAccess ports = context.ports();
        List<AdminRoute> routes = new ArrayList<>();
        routes.addAll(
                new AccessCalls(
                                access,
                                ports,
                                context.get(ServiceRegistry.class),
                                context.find(ClusterTraffic.class))
                        .routes());
        routes.addAll(
                new UserCalls(access, !context.loopback(), messaging, ports::closedByNewUser)
                        .routes());
        routes.addAll(new CredentialCalls(access, context.logins()).routes());
        routes.addAll(new AccessKeyCalls(access, context.get(AccessKeys.class)).routes());
        RoleMappings mappings = context.get(RoleMappings.class);
        routes.addAll(new RoleMappingCalls(mappings).routes());
        routes.addAll(
                new NamespaceCalls(
                                access,
                                mappings,
                                new NamespaceUsage(context),
                                context.find(Documents.class),
                                context.find(KeyspaceService.class),
                                context.find(KvStores.class),
                                context.find(TopicNamespaces.class),
                                context.find(CoordinationNamespaces.class),
                                context.find(Gateway.class))
                        .routes());
        return routes;
    }
}
