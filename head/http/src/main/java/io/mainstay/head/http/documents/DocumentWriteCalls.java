package io.mainstay.head.http.documents;

import io.mainstay.access.api.Action;
import io.mainstay.access.api.Resource;
import io.mainstay.access.api.ResourceType;
import io.mainstay.common.NamespaceName;
import io.mainstay.common.Result;
import io.mainstay.configuration.api.Document;
import io.mainstay.configuration.api.DocumentAuthor;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.configuration.api.DocumentLimits;
import io.mainstay.configuration.api.GrayRule;
import io.mainstay.configuration.api.NacosDefaultIdStore;
import io.mainstay.configuration.api.NamespaceTitle;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.Default;

import java.util.concurrent.Callable;
import java.util.concurrent.Semaphore;

/// Previews, publishes, rolls back and removes documents.
final class DocumentWriteCalls {

    /// JSON escapes a byte as up to six.
    private static final int BODY_BYTES = 7 * DocumentLimits.MAX_CONTENT_BYTES;

    private static final int TITLE_BODY_BYTES = 16 << 10;

    /// Bounds the contents that wait for a syntax check or a diff. Static, like the heap.
    private static final Semaphore PENDING_BYTES = new Semaphore(16 << 20);

    private DocumentWriteCalls() {}

    private static <T> void checkOffLoop(
            DocumentRequest request,
            DocumentEdit edit,
            Callable<T> check,
            DocumentRequest.Step<T> then) {
        int bytes = edit.draft().content().size();
        if (!PENDING_BYTES.tryAcquire(bytes)) {
            request.respondUnavailable("too many documents are waiting for their syntax check");
            return;
        }
        request.<T>offLoop(
                check,
                result -> {
                    PENDING_BYTES.release(bytes);
                    then.run(result);
                },
                () -> PENDING_BYTES.release(bytes));
    }

    private static void readEdit(DocumentRequest request, DocumentRequest.Step<DocumentEdit> then) {
        request.admin()
                .readBody(
                        BODY_BYTES,
                        body ->
                                request.readCurrent(
                                        reader ->
                                                then.run(
                                                        DocumentEdit.parse(
                                                                body,
                                                                request.key(),
                                                                request.precondition(),
                                                                reader))));
    }

    static void preview(DocumentRequest request) {
        readEdit(
                request,
                edit ->
                        checkOffLoop(
                                request,
                                edit,
                                () ->
                                        new DocumentPreviewJson(
                                                edit.revision(),
                                                DocumentSyntaxChecker.syntaxOf(edit.draft()),
                                                DocumentSyntaxChecker.check(edit.draft()),
                                                DocumentDiffJson.of(
                                                        edit.base(), edit.draft().content()),
                                                edit.base() != null
                                                                && edit.base().gray()
                                                                        instanceof GrayRule rule
                                                        ? GrayRuleJson.of(rule)
                                                        : null),
                                preview -> request.admin().respond(200, preview)));
    }

    static void publish(DocumentRequest request) throws BadRequestException {
        boolean skipsCheck = request.flag("skipCheck");
        DocumentAuthor author = request.author();
        readEdit(
                request,
                edit ->
                        checkOffLoop(
                                request,
                                edit,
                                () ->
                                        skipsCheck
                                                ? edit.draft()
                                                : DocumentSyntaxChecker.requireValid(edit.draft()),
                                draft ->
                                        request.documents()
                                                .publish(
                                                        draft,
                                                        author,
                                                        request.auditedResponder(
                                                                (draft.gray() == null
                                                                                ? "document "
                                                                                : "gray version of document ")
                                                                        + draft.key()))));
    }

    static void remove(DocumentRequest request) {
        DocumentKey key = request.key();
        request.read(
                reader -> {
                    if (reader.find(key) == null && reader.grayVersions(key).isEmpty()) {
                        request.respondNotFound(reader, "document");
                        return;
                    }
                    request.documents()
                            .remove(
                                    key,
                                    request.precondition(),
                                    request.author(),
                                    request.auditedResponder("removal of document " + key));
                });
    }

    static void rollback(DocumentRequest request) throws BadRequestException {
        long revision = request.pathRevision();
        request.documents()
                .rollback(
                        request.key(),
                        revision,
                        request.precondition(),
                        request.author(),
                        request.auditedResponder(
                                "rollback of document "
                                        + request.key()
                                        + " to revision "
                                        + revision));
    }

    static void endGray(DocumentRequest request) throws BadRequestException {
        String name = request.admin().pathParam(2);
        Long expected = request.queryRevision("ifRevision");
        request.read(
                reader -> {
                    Document gray = DocumentEdit.findGray(reader, request.key(), name);
                    if (gray == null) {
                        request.respondNotFound(reader, "gray version '" + name + "' of document");
                        return;
                    }
                    if (expected != null && expected < gray.revision()) {
                        request.admin()
                                .respondError(
                                        409,
                                        Result.Kind.CONFLICT.name(),
                                        "gray version '%s' is not at the expected version: it has revision %d"
                                                .formatted(name, gray.revision()),
                                        "");
                        return;
                    }
                    request.documents()
                            .endGray(
                                    request.key(),
                                    name,
                                    expected == null ? 0 : expected,
                                    request.author(),
                                    request.auditedResponder(
                                            "end of gray version "
                                                    + name
                                                    + " of document "
                                                    + request.key()));
                });
    }

    static void promote(DocumentRequest request) throws BadRequestException {
        String name = request.admin().pathParam(2);
        request.documents()
                .promoteGray(
                        request.key(),
                        name,
                        request.precondition(),
                        request.author(),
                        request.auditedResponder(
                                "promotion of gray version "
                                        + name
                                        + " of document "
                                        + request.key()));
    }

    private record TitleBody(String title, @Default(text = "") String description) {}

    static void putTitle(DocumentRequest request) {
        request.admin()
                .readBody(
                        TITLE_BODY_BYTES,
                        TitleBody.class,
                        body -> {
                            NamespaceTitle title =
                                    new NamespaceTitle(
                                            request.namespace(), body.title(), body.description());
                            request.documents()
                                    .putTitle(
                                            title,
                                            request.auditedResponder(
                                                    "title of namespace " + request.namespace()));
                        });
    }

    private record NacosDefaultBody(
            String title, @Default(text = "") String description, boolean confirm) {}

    static void separateNacosDefault(DocumentRequest request, NacosDefaultIdStore store) {
        if (!request.admin()
                .authorize(
                        Action.OPERATE,
                        new Resource(ResourceType.DOCUMENT, NamespaceName.NACOS_DEFAULT, ""))) {
            return;
        }
        request.admin()
                .readBody(
                        TITLE_BODY_BYTES,
                        NacosDefaultBody.class,
                        body ->
                                store.separateNacosDefault(
                                        body.title(),
                                        body.description(),
                                        body.confirm(),
                                        request.auditedResponder("Nacos namespace default")));
    }
}
