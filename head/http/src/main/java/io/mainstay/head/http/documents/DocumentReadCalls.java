package io.mainstay.head.http.documents;

import io.mainstay.configuration.api.Document;
import io.mainstay.configuration.api.DocumentContent;
import io.mainstay.configuration.api.DocumentReader;
import io.mainstay.configuration.api.NamespaceTitle;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.ListPager;
import io.mainstay.head.http.router.Page;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Lists and shows documents, their versions and their clients.
final class DocumentReadCalls {

    private static final Map<String, Comparator<Document>> ORDERS =
            Map.of(
                    "name", Comparator.comparing(each -> each.key().name()),
                    "group", Comparator.comparing(each -> each.key().group()),
                    "bytes", Comparator.comparingInt(each -> each.content().size()),
                    "revision", Comparator.comparingLong(Document::revision),
                    "timeMs", Comparator.comparingLong(Document::timeMs));

    private DocumentReadCalls() {}

    private static ListPager<Document, DocumentVersionJson> pager(DocumentReader reader) {
        return new ListPager<>(
                each -> each.key().group() + "/" + each.key().name(),
                ORDERS,
                each -> DocumentVersionJson.summary(each, reader));
    }

    static void list(DocumentRequest request) throws BadRequestException {
        String group = request.admin().query("group", "");
        // The pager reads only the query, which is parsed by now.
        request.read(
                reader ->
                        request.offLoop(
                                () ->
                                        pager(reader)
                                                .page(request.admin(), request.list(reader, group)),
                                page -> request.admin().respond(200, page)));
    }

    static void show(DocumentRequest request) {
        request.read(
                reader -> {
                    Document main = reader.find(request.key());
                    List<Document> gray = reader.grayVersions(request.key());
                    if (main == null && gray.isEmpty()) {
                        request.respondNotFound(reader, "document");
                        return;
                    }
                    request.admin()
                            .respond(
                                    200,
                                    new DocumentDetailsJson(
                                            main == null
                                                    ? null
                                                    : DocumentVersionJson.withContent(main, reader),
                                            gray.stream()
                                                    .map(
                                                            each ->
                                                                    DocumentVersionJson.withContent(
                                                                            each, reader))
                                                    .toList()));
                });
    }

    static void history(DocumentRequest request) {
        request.read(
                reader -> {
                    List<Document> history = reader.history(request.key());
                    if (history.isEmpty()) {
                        request.respondNotFound(reader, "document");
                    } else {
                        pager(reader).respond(request.admin(), history);
                    }
                });
    }

    static void version(DocumentRequest request) {
        request.read(
                reader ->
                        withVersion(
                                request,
                                reader,
                                request.pathRevision(),
                                version ->
                                        request.admin()
                                                .respond(
                                                        200,
                                                        DocumentVersionJson.withContent(
                                                                version, reader))));
    }

    private static void withVersion(
            DocumentRequest request,
            DocumentReader reader,
            long revision,
            DocumentRequest.Step<Document> then)
            throws BadRequestException {
        for (Document version : reader.history(request.key())) {
            if (version.revision() == revision) {
                then.run(version);
                return;
            }
        }
        request.respondNotFound(reader, "revision " + revision + " of document");
    }

    static void diff(DocumentRequest request) throws BadRequestException {
        Long from = request.queryRevision("from");
        request.read(
                reader ->
                        withVersion(
                                request,
                                reader,
                                request.pathRevision(),
                                version -> {
                                    if (from == null
                                            && version.operation() == Document.Operation.REMOVE) {
                                        respondDiff(request, version, DocumentContent.EMPTY);
                                    } else if (from == null || from == 0) {
                                        respondDiff(
                                                request,
                                                from == null ? predecessor(reader, version) : null,
                                                version.content());
                                    } else {
                                        withVersion(
                                                request,
                                                reader,
                                                from,
                                                before ->
                                                        respondDiff(
                                                                request,
                                                                before,
                                                                version.content()));
                                    }
                                }));
    }

    /// Returns the main version at the time of `version`; `null` if there was none, or it is not retained.
    private static @Nullable Document predecessor(DocumentReader reader, Document version) {
        return reader.history(version.key()).stream()
                .filter(each -> each.gray() == null && each.revision() < version.revision())
                .findFirst()
                .filter(each -> each.operation() != Document.Operation.REMOVE)
                .orElse(null);
    }

    private static void respondDiff(
            DocumentRequest request, @Nullable Document before, DocumentContent after) {
        request.offLoop(
                () -> DocumentDiffJson.of(before, after),
                diff -> request.admin().respond(200, diff));
    }

    static void clients(DocumentRequest request) {
        AdminRequest admin = request.admin();
        request.documents()
                .listeners(
                        request.key(),
                        admin.onLoop(
                                report -> {
                                    try {
                                        Page<DocumentClientJson> page =
                                                ListPager.of(
                                                                DocumentClientJson.class,
                                                                each ->
                                                                        each.address()
                                                                                + " "
                                                                                + each
                                                                                        .application())
                                                        .page(
                                                                admin,
                                                                report.clients().stream()
                                                                        .map(DocumentClientJson::of)
                                                                        .toList());
                                        admin.respond(
                                                200,
                                                new DocumentClientsJson(
                                                        page.total(),
                                                        page.found(),
                                                        page.page(),
                                                        page.pages(),
                                                        page.items(),
                                                        report.total(),
                                                        report.unreachableNodes()));
                                    } catch (BadRequestException invalid) {
                                        admin.reject(invalid);
                                    }
                                }));
    }

    static void namespaces(DocumentRequest request) {
        request.read(
                reader -> {
                    Map<String, Integer> counts = new TreeMap<>(reader.counts());
                    Map<String, NamespaceTitle> titles = reader.titles();
                    titles.keySet().forEach(name -> counts.putIfAbsent(name, 0));
                    List<DocumentNamespaceJson> visible = new ArrayList<>();
                    counts.forEach(
                            (name, count) -> {
                                if (request.admin().principal().canAccess(name)) {
                                    NamespaceTitle title =
                                            titles.getOrDefault(
                                                    name, new NamespaceTitle(name, "", ""));
                                    visible.add(
                                            new DocumentNamespaceJson(
                                                    name,
                                                    title.title(),
                                                    title.description(),
                                                    count));
                                }
                            });
                    ListPager.of(
                                    DocumentNamespaceJson.class,
                                    each -> each.namespace() + " " + each.title())
                            .respond(request.admin(), visible);
                });
    }
}
