package io.mainstay.head.http.traffic;

import io.mainstay.common.NamespaceName;
import io.mainstay.gateway.api.Gateway;
import io.mainstay.gateway.route.RouteNamespaces;
import io.mainstay.head.base.traffic.ClusterTraffic;
import io.mainstay.head.base.traffic.ClusterTraffic.Reports;
import io.mainstay.head.base.traffic.FlowReport;
import io.mainstay.head.http.messaging.BoundUserVhostGuard;
import io.mainstay.head.http.router.AdminContext;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.messaging.api.ClientConnections.ClientConnection;
import io.mainstay.messaging.api.ClientConnections.Listing;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.registry.api.ReadScope;
import io.mainstay.registry.api.ServiceRegistry;
import io.mainstay.topics.api.ConsumerGroupAdmin;
import io.mainstay.topics.api.ConsumerGroupAdmin.Details;
import io.mainstay.topics.api.GroupLag;
import io.mainstay.topics.namespace.TopicNamespace;
import io.mainstay.topics.namespace.TopicNamespaces;
import io.vertx.core.Context;
import io.vertx.core.Future;
import io.vertx.core.Vertx;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;

/// `/api/v1/traffic/map`: reads the flows and consumers of all nodes, and builds the map on a worker thread.
record ServiceMapCalls(AdminContext context) {

    private static final Logger LOG = LoggerFactory.getLogger(ServiceMapCalls.class);
    private static final int DEFAULT_LIMIT = 5_000;
    private static final int MAX_LIMIT = 20_000;
    private static final int MAX_CONSUMER_GROUPS = 500;
    private static final long GROUP_TIMEOUT_MS = 2_000;

    void show(AdminRequest request, ClusterTraffic traffic) throws BadRequestException {
        String search = request.query("name", "");
        int limit = request.query("limit", DEFAULT_LIMIT, MAX_LIMIT);
        MapRequest map = new MapRequest(context, request, request.registryNamespace());
        Context loop = Vertx.currentContext();
        Future.fromCompletionStage(map.read(traffic), loop)
                .compose(
                        inputs ->
                                loop.executeBlocking(() -> map.build(inputs, search, limit), false))
                .onSuccess(json -> request.respond(200, json))
                .onFailure(
                        failure -> {
                            LOG.error("Cannot build the service map", failure);
                            request.respondError(
                                    500,
                                    "fault",
                                    "cannot build the service map: see the node's log",
                                    "");
                        });
    }

    private record Inputs(
            Reports<FlowReport> flows,
            List<ClientConnection> connections,
            List<Details> groups,
            List<GroupLag> lags) {}

    private static final class MapRequest {
        private final AdminContext context;
        private final AdminRequest request;
        private final String namespace;
        private final @Nullable Messaging messaging;

        /// `null` for a namespace that only the registry has.
        private final @Nullable TopicNamespace topics;

        private final Set<String> warnings = ConcurrentHashMap.newKeySet();

        MapRequest(AdminContext context, AdminRequest request, String namespace) {
            this.context = context;
            this.request = request;
            this.namespace = namespace;
            this.messaging = context.find(Messaging.class);
            TopicNamespaces all = context.find(TopicNamespaces.class);
            this.topics =
                    all != null && request.access().hasNamespace(namespace)
                            ? all.in(namespace)
                            : null;
        }

        CompletableFuture<Inputs> read(ClusterTraffic traffic) {
            var flows = traffic.flows(namespace);
            CompletableFuture<List<ClientConnection>> connections =
                    messaging == null
                            ? CompletableFuture.completedFuture(List.of())
                            : messaging
                                    .clients()
                                    .clusterConnections()
                                    .thenApply(this::warnIfIncomplete);
            CompletableFuture<List<Details>> groups =
                    topics == null
                            ? CompletableFuture.completedFuture(List.of())
                            : readGroups(topics.groups().admin());
            CompletableFuture<List<GroupLag>> lags = groups.thenCompose(this::measure);
            return CompletableFuture.allOf(flows, connections, lags)
                    .thenApply(
                            _ ->
                                    new Inputs(
                                            flows.join(),
                                            connections.join(),
                                            groups.join(),
                                            lags.join()));
        }

        private CompletableFuture<List<GroupLag>> measure(List<Details> groups) {
            return topics == null
                    ? CompletableFuture.completedFuture(List.of())
                    : orWarn(topics.lag().inRecords(groups));
        }

        private List<ClientConnection> warnIfIncomplete(Listing listing) {
            warnings.addAll(listing.warnings());
            return listing.connections();
        }

        private CompletableFuture<List<Details>> readGroups(ConsumerGroupAdmin admin) {
            return orWarn(admin.list()).thenCompose(groups -> describe(admin, groups));
        }

        private CompletableFuture<List<Details>> describe(
                ConsumerGroupAdmin admin, List<ConsumerGroupAdmin.Group> groups) {
            if (groups.size() > MAX_CONSUMER_GROUPS) {
                warnings.add(
                        "Only %d of %d consumer groups are shown, those with members first."
                                .formatted(MAX_CONSUMER_GROUPS, groups.size()));
            }
            List<CompletableFuture<List<Details>>> pending =
                    groups.stream()
                            .sorted(Comparator.comparing(group -> group.state().equals("Empty")))
                            .limit(MAX_CONSUMER_GROUPS)
                            .map(
                                    group ->
                                            orWarn(
                                                    admin.describe(group.name())
                                                            .thenApply(
                                                                    details -> List.of(details))))
                            .toList();
            return CompletableFuture.allOf(pending.toArray(CompletableFuture[]::new))
                    .thenApply(
                            _ -> pending.stream().flatMap(each -> each.join().stream()).toList());
        }

        private <T> CompletableFuture<List<T>> orWarn(CompletableFuture<List<T>> read) {
            return read.copy()
                    .orTimeout(GROUP_TIMEOUT_MS, TimeUnit.MILLISECONDS)
                    .exceptionally(
                            _ -> {
                                warnings.add(
                                        "Consumer groups are missing: a coordinator is loading or unreachable.");
                                return List.of();
                            });
        }

        ServiceMapJson build(Inputs inputs, String search, int limit) {
            List<FlowReport> flows = inputs.flows.all();
            ServiceGraph graph = new ServiceGraph();
            ServiceMatcher matcher = new ServiceMatcher();
            ServiceRegistry registry = context.get(ServiceRegistry.class);
            boolean hasAddresses = registry.isKnown(ReadScope.ofNamespace(namespace));
            if (!hasAddresses) {
                warnings.add(
                        "Clients are matched by name only: this node has not cached the namespace's instances.");
            }
            (hasAddresses ? registry.view(namespace) : registry.directory(namespace))
                    .services()
                    .values()
                    .forEach(service -> graph.add(matcher.add(service)));
            CallEdgeMapper calls = new CallEdgeMapper(graph, matcher);
            flows.forEach(calls::addFlow);
            Gateway gateway = context.find(Gateway.class);
            if (gateway != null) {
                gateway.router().routes().stream()
                        .filter(route -> RouteNamespaces.of(route.definition()).equals(namespace))
                        .forEach(calls::addRoute);
            }
            if (messaging != null) {
                BoundUserVhostGuard guard = BoundUserVhostGuard.of(request, messaging);
                new QueueEdgeMapper(
                                graph,
                                matcher,
                                messaging,
                                vhost -> isInNamespace(vhost) && guard.isVisible(vhost))
                        .addAll(flows, inputs.connections);
            }
            if (topics != null) {
                var existing = topics.store().topics();
                new TopicEdgeMapper(graph, matcher, name -> existing.topic(name) != null)
                        .addAll(flows, inputs.groups, inputs.lags);
            }
            warnings.addAll(inputs.flows.warnings());
            return graph.select(namespace, search, limit, warnings.stream().sorted().toList());
        }

        /// A virtual host is on the map of the namespace with its name, or else on that of `default`.
        private boolean isInNamespace(String vhost) {
            return vhost.equals(namespace)
                    || (namespace.equals(NamespaceName.DEFAULT)
                            && !request.access().hasNamespace(vhost));
        }
    }
}
