package io.mainstay.head.nacos.config;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.Action;
import io.mainstay.access.api.Authorizer;
import io.mainstay.access.api.Resource;
import io.mainstay.access.api.ResourceType;
import io.mainstay.common.Result;
import io.mainstay.configuration.api.DocumentReader;
import io.mainstay.configuration.api.DocumentWrite;
import io.mainstay.configuration.api.NamespaceTitle;
import io.mainstay.head.nacos.transport.NacosCall;
import io.mainstay.head.nacos.transport.NacosHttpCall;
import io.mainstay.head.nacos.transport.NacosRoutes;
import io.mainstay.head.nacos.wire.NacosException;
import io.mainstay.head.nacos.wire.NacosFields;
import io.mainstay.head.nacos.wire.NacosJson;
import io.mainstay.platform.Secrets;
import io.vertx.core.http.HttpMethod;

import tools.jackson.core.JsonGenerator;

import java.util.Collection;
import java.util.List;
import java.util.UUID;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Manages Nacos's namespaces. Documents and services accept any valid namespace, so creating one only stores
/// its title.
final class NacosNamespaceHandler {
    private static final int NOT_FOUND_CODE = 22001;
    private static final int EXISTS_CODE = 22002;

    /// Nacos reports this constant, and does not enforce it either.
    private static final int REPORTED_QUOTA = 200;

    private final ConfigOperations operations;
    private final AccessControl access;

    NacosNamespaceHandler(ConfigOperations operations, AccessControl access) {
        this.operations = operations;
        this.access = access;
    }

    void addTo(NacosRoutes routes) {
        String v1 = "/v1/console/namespaces";
        String v3 = "/v3/admin/core/namespace";
        for (String path : List.of(v1, "/v2/console/namespace", v3)) {
            routes.http(HttpMethod.GET, path, path.equals(v1) ? this::onV1Get : this::describe);
            routes.http(HttpMethod.GET, path + "/list", this::list);
            routes.http(HttpMethod.POST, path, this::create);
            routes.http(HttpMethod.PUT, path, this::rename);
            routes.http(HttpMethod.DELETE, path, this::remove);
        }
        routes.http(HttpMethod.GET, v3 + "/check", this::check);
    }

    private void onV1Get(NacosHttpCall call) {
        if (call.fields().bool("checkNamespaceIdExist", false)) {
            check(call);
        } else if (call.fields().has("show")) {
            describe(call);
        } else {
            list(call);
        }
    }

    private static String idOf(NacosHttpCall call) {
        NacosFields fields = call.fields();
        return fields.string(
                "customNamespaceId", fields.string("namespace", fields.string("namespaceId")));
    }

    private static String authorized(NacosHttpCall call, Action action, String id) {
        String namespace = call.namespace(id);
        call.authorize(action, resource(namespace));
        return namespace;
    }

    private static Resource resource(String namespace) {
        return new Resource(ResourceType.NAMESPACE, namespace, "");
    }

    /// Returns the visible namespaces, beginning with the user's home.
    private List<String> namespaces(NacosCall call, DocumentReader reader) {
        return Stream.of(
                        List.of(call.principal().home()),
                        reader.titles().keySet(),
                        reader.counts().keySet(),
                        access.namespaces())
                .flatMap(Collection::stream)
                .distinct()
                .filter(
                        namespace ->
                                Authorizer.isAllowed(
                                        call.principal(), Action.READ, resource(namespace)))
                .toList();
    }

    private void list(NacosHttpCall call) {
        call.authorize(Action.READ, resource(""));
        operations.readCurrent(
                call,
                reader ->
                        ConfigJson.respondInEnvelope(
                                call,
                                null,
                                NacosJson.arrayOf(
                                        namespaces(call, reader),
                                        (out, namespace) -> write(out, call, reader, namespace))));
    }

    private void describe(NacosHttpCall call) {
        String namespace = authorized(call, Action.READ, idOf(call));
        readExisting(
                call,
                namespace,
                reader ->
                        call.value(NacosJson.objectOf(out -> write(out, call, reader, namespace))));
    }

    private void readExisting(
            NacosHttpCall call, String namespace, Consumer<DocumentReader> ready) {
        operations.readCurrent(
                call,
                reader -> {
                    if (!namespaces(call, reader).contains(namespace)) {
                        throw new NacosException(
                                        NacosException.Kind.NOT_FOUND,
                                        "Namespace '" + namespace + "' does not exist")
                                .withCode(NOT_FOUND_CODE);
                    }
                    ready.accept(reader);
                });
    }

    private void check(NacosHttpCall call) {
        String namespace = authorized(call, Action.READ, idOf(call));
        operations.readCurrent(
                call,
                reader -> {
                    boolean exists = namespaces(call, reader).contains(namespace);
                    call.value(
                            call.version() == 1
                                    ? out -> out.writeBoolean(exists)
                                    : out -> out.writeNumber(exists ? 1 : 0));
                });
    }

    private void create(NacosHttpCall call) {
        String id =
                idOf(call).isBlank()
                        ? UUID.nameUUIDFromBytes(Secrets.bytes(16)).toString()
                        : idOf(call);
        String namespace = authorized(call, Action.OPERATE, id);
        operations.readCurrent(
                call,
                reader -> {
                    if (!reader.titles().containsKey(namespace)
                            && !id.equals(NacosCall.PUBLIC_NAMESPACE)) {
                        putTitle(call, namespace);
                    } else if (call.version() == 1) {
                        call.value(out -> out.writeBoolean(false));
                    } else {
                        throw NacosException.invalid("Namespace '" + id + "' already exists")
                                .withCode(EXISTS_CODE);
                    }
                });
    }

    private void rename(NacosHttpCall call) {
        String namespace = authorized(call, Action.OPERATE, idOf(call));
        readExisting(call, namespace, _ -> putTitle(call, namespace));
    }

    private void putTitle(NacosHttpCall call, String namespace) {
        NacosFields fields = call.fields();
        String title =
                fields.required(
                        fields.has("namespaceShowName") ? "namespaceShowName" : "namespaceName");
        operations
                .documents()
                .putTitle(
                        new NamespaceTitle(namespace, title, fields.string("namespaceDesc")),
                        respondTrue(call));
    }

    /// Needs an admin, because it erases the namespace's history.
    private void remove(NacosHttpCall call) {
        String namespace =
                authorized(call, Action.ADMINISTER, call.fields().required("namespaceId"));
        if (access.hasNamespace(namespace)) {
            throw NacosException.invalid(
                    "Namespace '"
                            + namespace
                            + "' also serves other protocols; manage it with 'mainstay namespace'");
        }
        operations.documents().removeNamespace(namespace, respondTrue(call));
    }

    private static Consumer<Result<DocumentWrite>> respondTrue(NacosHttpCall call) {
        return ConfigOperations.whenDone(call, _ -> call.value(out -> out.writeBoolean(true)));
    }

    private static void write(
            JsonGenerator out, NacosCall call, DocumentReader reader, String namespace) {
        String id = ConfigJson.namespaceId(call, namespace);
        NamespaceTitle title =
                reader.titles().getOrDefault(namespace, new NamespaceTitle(namespace, id, ""));
        out.writeStringProperty("namespace", id);
        out.writeStringProperty("namespaceShowName", title.title());
        out.writeStringProperty("namespaceDesc", title.description());
        out.writeNumberProperty("quota", REPORTED_QUOTA);
        out.writeNumberProperty("configCount", reader.counts().getOrDefault(namespace, 0));
        out.writeNumberProperty("type", id.equals(NacosCall.PUBLIC_NAMESPACE) ? 0 : 1);
    }
}
