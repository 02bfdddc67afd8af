package io.mainstay.head.http.documents;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.Resource;
import io.mainstay.access.api.ResourceType;
import io.mainstay.common.NamespaceName;
import io.mainstay.configuration.api.Documents;
import io.mainstay.configuration.api.NacosDefaultIdStore;
import io.mainstay.head.http.router.AdminContext;
import io.mainstay.head.http.router.AdminPermission;
import io.mainstay.head.http.router.AdminRoute;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.ResponseType;
import io.vertx.core.http.HttpMethod;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// Declares the routes of configuration documents.
public final class DocumentRoutes {

    private static final String ONE = "documents/{group}/{document}";

    private interface DocumentHandler {
        void run(DocumentRequest request) throws BadRequestException;
    }

    private final @Nullable Documents documents;

    private DocumentRoutes(@Nullable Documents documents) {
        this.documents = documents;
    }

    public static List<AdminRoute> of(AdminContext context) {
        return new DocumentRoutes(context.find(Documents.class)).routes(context);
    }

    private List<AdminRoute> routes(AdminContext context) {
        AdminPermission monitor = permission(Action.INSPECT);
        AdminPermission read = permission(Action.READ_SECRET);
        AdminPermission operate = permission(Action.OPERATE);
        ResponseType changed = ResponseType.of(ChangedDocumentJson.class);
        ResponseType versions = ResponseType.pageOf(DocumentVersionJson.class);
        return List.of(
                route(HttpMethod.GET, "documents", monitor, versions, DocumentReadCalls::list),
                route(
                        HttpMethod.GET,
                        ONE,
                        read,
                        ResponseType.of(DocumentDetailsJson.class),
                        DocumentReadCalls::show),
                route(HttpMethod.PUT, ONE, operate, changed, DocumentWriteCalls::publish),
                route(HttpMethod.DELETE, ONE, operate, changed, DocumentWriteCalls::remove),
                route(
                        HttpMethod.POST,
                        ONE + "/preview",
                        operate,
                        ResponseType.of(DocumentPreviewJson.class),
                        DocumentWriteCalls::preview),
                route(
                        HttpMethod.GET,
                        ONE + "/versions",
                        monitor,
                        versions,
                        DocumentReadCalls::history),
                route(
                        HttpMethod.GET,
                        ONE + "/versions/{revision}",
                        read,
                        ResponseType.of(DocumentVersionJson.class),
                        DocumentReadCalls::version),
                route(
                        HttpMethod.POST,
                        ONE + "/versions/{revision}",
                        operate,
                        changed,
                        DocumentWriteCalls::rollback),
                route(
                        HttpMethod.GET,
                        ONE + "/versions/{revision}/diff",
                        read,
                        ResponseType.of(DocumentDiffJson.class),
                        DocumentReadCalls::diff),
                route(
                        HttpMethod.DELETE,
                        ONE + "/gray/{gray}",
                        operate,
                        changed,
                        DocumentWriteCalls::endGray),
                route(
                        HttpMethod.POST,
                        ONE + "/gray/{gray}/promote",
                        operate,
                        changed,
                        DocumentWriteCalls::promote),
                route(
                        HttpMethod.GET,
                        ONE + "/clients",
                        monitor,
                        ResponseType.of(DocumentClientsJson.class),
                        DocumentReadCalls::clients),
                route(
                        HttpMethod.GET,
                        "document-archive",
                        operate,
                        ResponseType.OTHER,
                        DocumentArchiveCalls::export),
                route(
                        HttpMethod.POST,
                        "document-archive",
                        operate,
                        ResponseType.of(ImportedDocumentsJson.class),
                        DocumentArchiveCalls::importZip),
                route(
                        HttpMethod.GET,
                        "document-namespaces",
                        AdminPermission.MONITOR_CLUSTER,
                        ResponseType.pageOf(DocumentNamespaceJson.class),
                        DocumentReadCalls::namespaces),
                route(
                        HttpMethod.PUT,
                        "document-namespaces/title",
                        operate,
                        changed,
                        DocumentWriteCalls::putTitle),
                route(
                        HttpMethod.PUT,
                        "document-namespaces/nacos-default",
                        new AdminPermission(
                                Action.OPERATE,
                                _ ->
                                        new Resource(
                                                ResourceType.DOCUMENT, NamespaceName.DEFAULT, "")),
                        changed,
                        request ->
                                DocumentWriteCalls.separateNacosDefault(
                                        request, context.get(NacosDefaultIdStore.class))));
    }

    /// As in the registry, a namespace need not have been created.
    private static AdminPermission permission(Action action) {
        return new AdminPermission(
                action,
                request ->
                        new Resource(
                                ResourceType.DOCUMENT,
                                request.registryNamespace(),
                                String.join("/", request.pathParams())));
    }

    private AdminRoute route(
            HttpMethod method,
            String path,
            AdminPermission permission,
            ResponseType response,
            DocumentHandler handler) {
        return new AdminRoute(
                method,
                "/api/v1/" + path,
                permission,
                response,
                request -> {
                    if (documents == null) {
                        request.respondError(
                                503, "UNAVAILABLE", "this node does not serve documents", "");
                    } else {
                        handler.run(
                                new DocumentRequest(
                                        request, documents, request.registryNamespace()));
                    }
                });
    }
}
