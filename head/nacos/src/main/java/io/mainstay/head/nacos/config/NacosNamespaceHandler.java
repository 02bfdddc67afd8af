package io.mainstay.head.nacos.config;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.Action;
import io.mainstay.access.api.Authorizer;
import io.mainstay.access.api.Resource;
import io.mainstay.access.api.ResourceType;
import io.mainstay.common.NamespaceName;
import io.mainstay.common.Result;
import io.mainstay.configuration.api.DocumentReader;
import io.mainstay.configuration.api.DocumentWrite;
import io.mainstay.configuration.api.NacosDefaultIdStore;
import io.mainstay.configuration.api.NamespaceTitle;
import io.mainstay.head.nacos.transport.NacosCall;
import io.mainstay.head.nacos.transport.NacosHttpCall;
import io.mainstay.head.nacos.transport.NacosRoutes;
import io.mainstay.head.nacos.wire.NacosErrorCode;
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
/// its title, except for the id `default`; see [NacosDefaultId].
final class NacosNamespaceHandler {

    /// Nacos reports this constant, and does not enforce it either.
    private static final int REPORTED_QUOTA = 200;

    private final ConfigOperations operations;
    private final AccessControl access;
    private final NacosDefaultIdStore defaultIds;

    NacosNamespaceHandler(
            ConfigOperations operations, AccessControl access, NacosDefaultIdStore defaultIds) {
        this.defaultIds = defaultIds;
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
        String namespace = call.managedNamespace(id);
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
                .filter(namespace -> hasId(call, reader, namespace))
                .filter(
                        namespace ->
                                Authorizer.isAllowed(
                                        call.principal(), Action.READ, resource(namespace)))
                .toList();
    }

    /// Once the id `default` is separate, only `public` can mean the namespace `default`.
    private static boolean hasId(NacosCall call, DocumentReader reader, String namespace) {
        return !reader.nacosDefaultId().isSeparate()
                || !namespace.equals(NamespaceName.DEFAULT)
                || namespace.equals(call.principal().home());
    }

    /// An unused alias does not exist, so that a script then creates the namespace.
    private boolean exists(NacosHttpCall call, DocumentReader reader, String namespace) {
        return namespaces(call, reader).contains(namespace)
                && (!isAlias(idOf(call), reader) || reader.isNacosAliasUsed());
    }

    private static boolean isAlias(String id, DocumentReader reader) {
        return id.equals(NamespaceName.DEFAULT) && !reader.nacosDefaultId().isSeparate();
    }

    private void list(NacosHttpCall call) {
        call.authorize(Action.READ, resource(""));
        operations.readCurrent(
                call,
                reader ->
                        call.resultInEveryVersion(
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
                    if (!exists(call, reader, namespace)) {
                        throw new NacosException(
                                        NacosException.Kind.NOT_FOUND,
                                        "namespaceId [ " + idOf(call) + " ] not exist")
                                .withCode(NacosErrorCode.NAMESPACE_NOT_FOUND);
                    }
                    ready.accept(reader);
                });
    }

    private void check(NacosHttpCall call) {
        String namespace = authorized(call, Action.READ, idOf(call));
        operations.readCurrent(
                call,
                reader -> {
                    boolean exists = exists(call, reader, namespace);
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
                    boolean isConfirmed = call.fields().bool("confirm", false);
                    boolean hasTitle = reader.titles().containsKey(namespace);
                    if (isAlias(id, reader) && (isConfirmed || !hasTitle)) {
                        separateDefault(call, isConfirmed);
                    } else if (!hasTitle && !id.equals(NacosCall.PUBLIC_NAMESPACE)) {
                        putTitle(call, namespace);
                    } else if (call.version() == 1) {
                        call.value(out -> out.writeBoolean(false));
                    } else {
                        throw NacosException.invalid("Namespace '" + id + "' already exists")
                                .withCode(NacosErrorCode.NAMESPACE_EXISTS);
                    }
                });
    }

    private void separateDefault(NacosHttpCall call, boolean isConfirmed) {

        call.authorize(Action.OPERATE, resource(NamespaceName.NACOS_DEFAULT));
        defaultIds.separateNacosDefault(
                titleOf(call.fields()),
                call.fields().string("namespaceDesc"),
                isConfirmed,
                result -> {
                    if (result instanceof Result.Rejected<DocumentWrite> rejected
                            && rejected.kind() == Result.Kind.CONFLICT) {
                        call.execute(
                                () ->
                                        call.fail(
                                                NacosException.invalid(
                                                        rejected.message()
                                                                + ". Add confirm=true to create it")));
                    } else {
                        respondTrue(call).accept(result);
                    }
                });
    }

    private static String titleOf(NacosFields fields) {
        return fields.required(
                fields.has("namespaceShowName") ? "namespaceShowName" : "namespaceName");
    }

    private void rename(NacosHttpCall call) {
        String namespace = authorized(call, Action.OPERATE, idOf(call));
        readExisting(call, namespace, _ -> putTitle(call, namespace));
    }

    private void putTitle(NacosHttpCall call, String namespace) {
        NacosFields fields = call.fields();

        operations
                .documents()
                .putTitle(
                        new NamespaceTitle(
                                namespace, titleOf(fields), fields.string("namespaceDesc")),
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
        if (namespace.equals(NamespaceName.NACOS_DEFAULT)
                && defaultIds.nacosDefaultId().isSeparate()
                && !call.fields().bool("confirm", false)) {
            throw NacosException.invalid(
                    "Deleting the namespace 'default' moves its clients to 'public'. Add confirm=true to delete it");
        }
        operations.documents().removeNamespace(namespace, respondTrue(call));
    }

    private static Consumer<Result<DocumentWrite>> respondTrue(NacosHttpCall call) {
        return ConfigOperations.whenDone(call, _ -> call.value(out -> out.writeBoolean(true)));
    }

    private static void write(
            JsonGenerator out, NacosCall call, DocumentReader reader, String namespace) {
        String id = ConfigJson.namespaceId(call, reader, namespace);
        NamespaceTitle title =
                reader.titles()
                        .getOrDefault(
                                namespace,
                                new NamespaceTitle(
                                        namespace,
                                        id,
                                        id.equals(NacosCall.PUBLIC_NAMESPACE)
                                                ? "Default Namespace"
                                                : ""));
        out.writeStringProperty("namespace", id);
        out.writeStringProperty("namespaceShowName", title.title());
        out.writeStringProperty("namespaceDesc", title.description());
        out.writeNumberProperty("quota", REPORTED_QUOTA);
        out.writeNumberProperty("configCount", reader.counts().getOrDefault(namespace, 0));
        out.writeNumberProperty("type", id.equals(NacosCall.PUBLIC_NAMESPACE) ? 0 : 1);
    }
}
