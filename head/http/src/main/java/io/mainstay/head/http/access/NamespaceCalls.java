package io.mainstay.head.http.access;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.AccessVersions;
import io.mainstay.access.api.Action;
import io.mainstay.access.api.Authorizer;
import io.mainstay.access.api.Quota;
import io.mainstay.access.api.Resource;
import io.mainstay.access.api.ResourceType;
import io.mainstay.access.api.RoleMapping;
import io.mainstay.access.api.RoleMappings;
import io.mainstay.access.api.UserInfo;
import io.mainstay.common.NamespaceName;
import io.mainstay.common.Result;
import io.mainstay.configuration.api.Documents;
import io.mainstay.coordination.api.CoordinationNamespaces;
import io.mainstay.gateway.api.Gateway;
import io.mainstay.head.http.router.AdminPermission;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.ChangedJson;
import io.mainstay.head.http.router.ListPager;
import io.mainstay.head.http.router.ResponseType;
import io.mainstay.keyspace.api.KeyspaceService;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.kv.api.KvStores;
import io.mainstay.topics.api.AclStore;
import io.mainstay.topics.namespace.TopicNamespaces;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ObjectNode;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.EnumMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/// `/api/v1/namespaces`: manages namespaces and their quotas.
final class NamespaceCalls {

    private static final int BODY_BYTES = 4 << 10;
    private static final String NAMESPACES = "/api/v1/namespaces";
    private static final String NAMESPACE = NAMESPACES + "/{namespace}";

    private final AccessControl access;
    private final RoleMappings mappings;
    private final NamespaceUsage usage;
    private final @Nullable Documents documents;
    private final @Nullable KeyspaceService keyspace;
    private final @Nullable KvStores stores;
    private final @Nullable TopicNamespaces topics;
    private final @Nullable CoordinationNamespaces trees;
    private final @Nullable Gateway gateway;

    NamespaceCalls(
            AccessControl access,
            RoleMappings mappings,
            NamespaceUsage usage,
            @Nullable Documents documents,
            @Nullable KeyspaceService keyspace,
            @Nullable KvStores stores,
            @Nullable TopicNamespaces topics,
            @Nullable CoordinationNamespaces trees,
            @Nullable Gateway gateway) {
        this.gateway = gateway;
        this.trees = trees;
        this.topics = topics;
        this.access = access;
        this.mappings = mappings;
        this.usage = usage;
        this.documents = documents;
        this.keyspace = keyspace;
        this.stores = stores;
    }

    List<AdminRoute> routes() {
        return List.of(
                new AdminRoute(
                        HttpMethod.GET,
                        NAMESPACES,
                        AdminPermission.global(Action.READ, ResourceType.NAMESPACE),
                        ResponseType.pageOf(NamespaceQuotasJson.class),
                        this::list),
                new AdminRoute(
                        HttpMethod.GET,
                        NAMESPACE,
                        new AdminPermission(
                                Action.MONITOR,
                                request ->
                                        new Resource(
                                                ResourceType.NAMESPACE, request.pathParam(0), "")),
                        ResponseType.of(NamespaceQuotasJson.class),
                        this::show),
                new AdminRoute(
                        HttpMethod.PUT,
                        NAMESPACE,
                        AdminPermission.ADMINISTER,
                        ResponseType.of(ChangedJson.class),
                        this::put),
                new AdminRoute(
                        HttpMethod.DELETE,
                        NAMESPACE,
                        AdminPermission.ADMINISTER,
                        ResponseType.of(ChangedJson.class),
                        this::remove));
    }

    private void list(AdminRequest request) {
        Map<String, List<String>> users = usersByHome(request);
        ListPager.of(NamespaceQuotasJson.class, NamespaceQuotasJson::name)
                .respond(
                        request,
                        access.namespaces().stream()
                                .filter(request.principal()::canAccess)
                                .map(name -> toJson(name, quotasOf(name), users, null))
                                .toList());
    }

    private void show(AdminRequest request) {
        if (requireExisting(request)) {
            String name = request.pathParam(0);
            Consumer<Map<String, Long>> response =
                    request.onLoop(
                            counts -> {
                                Map<Quota, Long> quotas = quotasOf(name);
                                request.setVersion(AccessVersions.ofNamespace(quotas));
                                request.respond(
                                        200, toJson(name, quotas, usersByHome(request), counts));
                            });
            usage.of(name)
                    .exceptionally(_ -> usage.withoutGroups(name))
                    .thenApply(counts -> usage.withDiskBytes(name, counts))
                    .thenAccept(response);
        }
    }

    /// Returns `null` unless the caller may list users.
    private @Nullable Map<String, List<String>> usersByHome(AdminRequest request) {
        return Authorizer.isAllowed(request.principal(), Action.ADMINISTER, Resource.CLUSTER)
                ? access.users().stream()
                        .collect(
                                Collectors.groupingBy(
                                        UserInfo::home,
                                        Collectors.mapping(UserInfo::name, Collectors.toList())))
                : null;
    }

    /// Returns the quotas that are set.
    private Map<Quota, Long> quotasOf(String name) {
        Map<Quota, Long> quotas = new EnumMap<>(Quota.class);
        for (Quota kind : Quota.values()) {
            long limit = access.quota(name, kind);
            if (limit != Quota.UNLIMITED) {
                quotas.put(kind, limit);
            }
        }
        return quotas;
    }

    private static NamespaceQuotasJson toJson(
            String name,
            Map<Quota, Long> limits,
            @Nullable Map<String, List<String>> users,
            @Nullable Map<String, Long> counts) {
        Map<String, Long> quotas = new LinkedHashMap<>();
        limits.forEach((kind, limit) -> quotas.put(kind.externalName(), limit));
        return new NamespaceQuotasJson(
                name, users == null ? null : users.getOrDefault(name, List.of()), quotas, counts);
    }

    private record NamespaceBody(ObjectNode quotas) {}

    private void put(AdminRequest request) {
        String name = request.pathParam(0);
        request.readBody(
                BODY_BYTES,
                NamespaceBody.class,
                body -> {
                    Map<Quota, Long> quotas = new EnumMap<>(Quota.class);
                    for (Map.Entry<String, JsonNode> quota : body.quotas().properties()) {
                        quotas.put(parseKind(quota.getKey()), parseLimit(quota));
                    }
                    access.when(request.condition())
                            .putNamespace(
                                    name,
                                    quotas,
                                    UserChangeResponses.responder(
                                            request,
                                            "namespace " + name + " with quotas " + quotas,
                                            200,
                                            ChangedJson::new));
                });
    }

    private static Quota parseKind(String name) throws BadRequestException {
        for (Quota kind : Quota.values()) {
            if (kind.externalName().equals(name)) {
                return kind;
            }
        }
        throw new BadRequestException(
                "quotas",
                "unknown quota '" + name + "'",
                Arrays.stream(Quota.values())
                        .map(Quota::externalName)
                        .collect(Collectors.joining(", ")));
    }

    private static long parseLimit(Map.Entry<String, JsonNode> quota) throws BadRequestException {
        JsonNode limit = quota.getValue();
        if (limit.isNull()) {
            return Quota.UNLIMITED;
        }
        if (!limit.isIntegralNumber() || !limit.canConvertToLong() || limit.longValue() < 0) {
            throw new BadRequestException(
                    "quotas",
                    "quota " + quota.getKey() + " has an invalid value: " + limit,
                    "0 or more, or null for no limit");
        }
        return limit.longValue();
    }

    private void remove(AdminRequest request) {
        if (!requireExisting(request)) {
            return;
        }
        String name = request.pathParam(0);
        Consumer<Runnable> loop = request.onLoop(Runnable::run);
        var _ =
                usage.of(name)
                        .thenApply(counts -> withoutInternalZnodes(name, counts))
                        .thenCombine(usage.hasTransactions(name), NamespaceCalls::describeData)
                        .whenCompleteAsync(
                                (data, failure) -> {
                                    if (failure == null) {
                                        removeIfEmpty(request, name, data);
                                    } else {
                                        respondUnavailable(request);
                                    }
                                },
                                loop::accept);
    }

    private Map<String, Long> withoutInternalZnodes(String name, Map<String, Long> counts) {
        Map<String, Long> own = new LinkedHashMap<>(counts);
        if (trees != null) {
            own.merge(Quota.ZNODES.externalName(), -trees.countInternalZnodes(name), Long::sum);
        }
        return own;
    }

    /// Returns an empty string for an empty namespace.
    private static String describeData(Map<String, Long> counts, boolean hasTransactions) {
        String data =
                counts.entrySet().stream()
                        .filter(count -> count.getValue() > 0)
                        .map(count -> count.getKey() + ": " + count.getValue())
                        .collect(Collectors.joining(", "));
        if (data.isEmpty() && hasTransactions) {
            // A new namespace of this name would show them, and ignore a submit with their gids.
            data = "ended transactions, until transactions.keep-ms has passed";
        }
        return data;
    }

    private void removeIfEmpty(AdminRequest request, String name, String data) {
        if (name.equals(NamespaceName.DEFAULT)) {
            // The domain rejects `default`, whatever it contains.
            removeFromAccess(request, name);
        } else if (!data.isEmpty()) {
            respondInUse(request, name, data);
        } else if (isReferenced(name)) {
            removeFromAccess(request, name);
        } else if (findBoundUser(name) instanceof String user) {
            // It would have its role in a new namespace of this name.
            request.respondError(
                    409,
                    "IN_USE",
                    "user '%s' is bound to namespace '%s'".formatted(user, name),
                    "deleting a namespace without users");
        } else if (mappings.all().stream().filter(each -> each.names(name)).findFirst().orElse(null)
                instanceof RoleMapping mapping) {
            request.respondError(
                    409,
                    "IN_USE",
                    "role mapping '%s' uses namespace '%s'".formatted(mapping.subject(), name),
                    "deleting a namespace without role mappings");
        } else {
            runSteps(request, name, cleanupSteps(request, name).iterator());
        }
    }

    /// Removes a part of a namespace, and then runs `next`, or else responds with an error.
    private interface CleanupStep {
        void run(Runnable next);
    }

    /// Lists what a new namespace of this name must not inherit: scripts, eviction policies, the history
    /// of keys, documents and routes, closed resources, znodes and Kafka's internal state.
    private List<CleanupStep> cleanupSteps(AdminRequest request, String name) {
        List<CleanupStep> steps = new ArrayList<>();
        if (keyspace instanceof KeyspaceService keys) {
            steps.add(
                    next ->
                            request.whenDone(
                                    keys.removeNamespace(name),
                                    reply -> onKeyspaceRemoved(request, name, reply, next)));
        }
        if (stores instanceof KvStores kv) {
            steps.add(
                    next ->
                            kv.removeNamespace(
                                    name,
                                    request.onLoop(
                                            result ->
                                                    onRemoved(
                                                            request,
                                                            name,
                                                            Quota.KV_BYTES,
                                                            result,
                                                            next))));
        }
        if (documents instanceof Documents history) {
            steps.add(
                    next ->
                            history.removeNamespace(
                                    name,
                                    request.onLoop(
                                            result ->
                                                    onRemoved(
                                                            request,
                                                            name,
                                                            Quota.DOCUMENTS,
                                                            result,
                                                            next))));
        }
        AclStore acls = topics == null ? null : topics.in(name).acls();
        if (acls != null && !acls.current().closed().isEmpty()) {
            steps.add(step(request, () -> acls.open(acls.current().closed())));
        }
        if (trees instanceof CoordinationNamespaces znodes) {
            steps.add(step(request, () -> znodes.remove(name)));
        }
        if (topics instanceof TopicNamespaces kafka) {
            steps.add(step(request, () -> kafka.deleteInternalState(name)));
        }
        if (gateway instanceof Gateway routes) {
            steps.add(step(request, () -> routes.forgetNamespace(name)));
        }
        return steps;
    }

    private static <T> CleanupStep step(
            AdminRequest request, Supplier<CompletableFuture<Result<T>>> write) {
        return next ->
                request.whenDone(write.get(), result -> request.respondTo(result, _ -> next.run()));
    }

    private void runSteps(AdminRequest request, String name, Iterator<CleanupStep> steps) {
        if (steps.hasNext()) {
            steps.next().run(() -> runSteps(request, name, steps));
        } else {
            removeFromAccess(request, name);
        }
    }

    private static void onKeyspaceRemoved(
            AdminRequest request, String name, Reply reply, Runnable next) {
        if (!(reply instanceof Reply.Failure failure)) {
            next.run();
        } else if (failure.message().startsWith("ERR ")) {
            respondInUse(request, name, Quota.REDIS_BYTES.externalName());
        } else {
            respondUnavailable(request);
        }
    }

    private static void onRemoved(
            AdminRequest request, String name, Quota data, Result<?> result, Runnable next) {
        if (result.isApplied()) {
            next.run();
        } else if (result.isRejectedAs(Result.Kind.CONFLICT)) {
            respondInUse(request, name, data.externalName());
        } else {
            respondUnavailable(request);
        }
    }

    /// Whether the access domain will reject the removal, which must then leave the history intact.
    private boolean isReferenced(String name) {
        return access.users().stream().anyMatch(user -> user.home().equals(name))
                || access.networkRules().stream().anyMatch(rule -> rule.namespace().equals(name));
    }

    private @Nullable String findBoundUser(String name) {
        return access.users().stream()
                .filter(user -> user.namespaces().contains(name))
                .map(UserInfo::name)
                .findFirst()
                .orElse(null);
    }

    private void removeFromAccess(AdminRequest request, String name) {
        access.removeNamespace(
                name,
                UserChangeResponses.responder(
                        request, "removal of namespace " + name, 200, ChangedJson::new));
    }

    private static void respondInUse(AdminRequest request, String name, String data) {
        request.respondError(
                409,
                "IN_USE",
                "namespace '" + name + "' still has data (" + data + ")",
                "deleting an empty namespace");
    }

    private static void respondUnavailable(AdminRequest request) {
        request.respondError(
                503,
                "UNAVAILABLE",
                "cannot check that the namespace is empty: a raft group is unavailable",
                "a retry of the same request");
    }

    /// Responds with 404 and returns false if the namespace in the path does not exist.
    private boolean requireExisting(AdminRequest request) {
        boolean exists = access.hasNamespace(request.pathParam(0));
        if (!exists) {
            request.respondError(
                    404, "no-namespace", "namespace not found: " + request.pathParam(0), "");
        }
        return exists;
    }
}
