package io.mainstay.head.http.topics;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.ResourceType;
import io.mainstay.common.Result;
import io.mainstay.head.http.router.AdminContext;
import io.mainstay.head.http.router.AdminJson;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.EmptyJson;
import io.mainstay.head.http.router.JsonRequestBody;
import io.mainstay.head.http.router.ListPager;
import io.mainstay.head.http.router.ResponseType;
import io.mainstay.topics.api.AclPattern;
import io.mainstay.topics.api.KafkaAcl;
import io.mainstay.topics.api.QuotaStore;
import io.mainstay.topics.namespace.TopicNamespace;
import io.mainstay.topics.namespace.TopicNamespaces;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/// Manages Kafka ACLs and client quotas. Both require an admin, as on the Kafka listener.
final class KafkaAccessCalls {
    private static final String ACLS = "/api/v1/messaging/acls";
    private static final String QUOTAS = "/api/v1/messaging/quotas";
    private static final int MAX_CHANGES = 100;

    private KafkaAccessCalls() {}

    static List<AdminRoute> routes(@Nullable TopicNamespaces namespaces, AdminContext context) {
        ResponseType empty = ResponseType.of(EmptyJson.class);
        return List.of(
                route(
                        HttpMethod.GET,
                        ACLS,
                        ResponseType.pageOf(KafkaAclJson.class),
                        namespaces,
                        KafkaAccessCalls::listAcls),
                route(HttpMethod.POST, ACLS, empty, namespaces, KafkaAccessCalls::changeAcls),
                route(
                        HttpMethod.GET,
                        ACLS + "/closed",
                        ResponseType.pageOf(AclPatternJson.class),
                        namespaces,
                        KafkaAccessCalls::listClosed),
                route(HttpMethod.POST, ACLS + "/open", empty, namespaces, KafkaAccessCalls::open),
                route(
                        HttpMethod.GET,
                        QUOTAS,
                        ResponseType.pageOf(ClientQuotaJson.class),
                        namespaces,
                        (request, _) -> listQuotas(request, context.get(QuotaStore.class))),
                route(
                        HttpMethod.PUT,
                        QUOTAS,
                        empty,
                        namespaces,
                        (request, _) -> putQuota(request, context.get(QuotaStore.class))));
    }

    private static AdminRoute route(
            HttpMethod method,
            String path,
            ResponseType response,
            @Nullable TopicNamespaces namespaces,
            TopicRouteFactory.NamespaceHandler handler) {
        return TopicRouteFactory.route(
                method, path, Action.ADMINISTER, ResourceType.TOPIC, response, namespaces, handler);
    }

    private static void listAcls(AdminRequest request, TopicNamespace namespace)
            throws BadRequestException {
        String topic = request.query("topic", "");
        List<KafkaAclJson> acls =
                namespace.acls().current().all().stream()
                        .filter(
                                acl ->
                                        topic.isEmpty()
                                                || acl.matchesResource(KafkaAcl.TOPIC, topic))
                        .map(KafkaAclJson::of)
                        .toList();
        ListPager.of(KafkaAclJson.class, KafkaAclJson::searchText).respond(request, acls);
    }

    private static void changeAcls(AdminRequest request, TopicNamespace namespace) {
        request.readBody(
                TopicRouteFactory.BODY_BYTES,
                body -> {
                    List<KafkaAcl> added = parseAcls(body, "add");
                    List<KafkaAcl> removed = parseAcls(body, "remove");
                    body.rejectUnknownFields();
                    respond(
                            request,
                            "adding ACLs %s and removing %s%s"
                                    .formatted(
                                            added,
                                            removed,
                                            TopicRouteFactory.inNamespace(namespace.name())),
                            namespace.acls().change(added, removed));
                });
    }

    private static void listClosed(AdminRequest request, TopicNamespace namespace)
            throws BadRequestException {
        String topic = request.query("topic", "");
        List<AclPatternJson> closed =
                namespace.acls().current().closed().stream()
                        .map(AclPattern::toPlaceholder)
                        .filter(
                                acl ->
                                        topic.isEmpty()
                                                || acl.matchesResource(KafkaAcl.TOPIC, topic))
                        .map(KafkaAclJson::of)
                        .map(acl -> new AclPatternJson(acl.resource(), acl.pattern(), acl.name()))
                        .toList();
        ListPager.of(AclPatternJson.class, AclPatternJson::name).respond(request, closed);
    }

    private static void open(AdminRequest request, TopicNamespace namespace) {
        request.readBody(
                TopicRouteFactory.BODY_BYTES,
                AclPatternJson.class,
                body ->
                        respond(
                                request,
                                "opening %s%s"
                                        .formatted(
                                                body,
                                                TopicRouteFactory.inNamespace(namespace.name())),
                                namespace.acls().open(List.of(body.toPattern()))));
    }

    private static List<KafkaAcl> parseAcls(JsonRequestBody body, String name)
            throws BadRequestException {
        List<KafkaAcl> acls = new ArrayList<>();
        for (JsonRequestBody acl : body.objects(name, MAX_CHANGES)) {
            acls.add(KafkaAclJson.parse(acl));
        }
        return acls;
    }

    private static void listQuotas(AdminRequest request, QuotaStore store) {
        List<ClientQuotaJson> quotas =
                store.current().all().entrySet().stream().map(ClientQuotaJson::of).toList();
        ListPager.of(ClientQuotaJson.class, ClientQuotaJson::searchText).respond(request, quotas);
    }

    private static void putQuota(AdminRequest request, QuotaStore store) {
        request.readBody(
                TopicRouteFactory.BODY_BYTES,
                body -> {
                    ClientQuotaJson quota = ClientQuotaJson.parse(body);
                    respond(
                            request,
                            "client quota " + AdminJson.serialize(quota),
                            store.change(quota.toChanges()));
                });
    }

    private static void respond(
            AdminRequest request, String action, CompletableFuture<Result<Result.Empty>> change) {
        request.whenDone(
                change,
                request.audited(
                        action,
                        result ->
                                request.respondTo(
                                        result, _ -> request.respond(200, new EmptyJson()))));
    }
}
