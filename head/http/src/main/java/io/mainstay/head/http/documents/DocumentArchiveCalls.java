package io.mainstay.head.http.documents;

import io.mainstay.common.Result;
import io.mainstay.configuration.api.Document;
import io.mainstay.configuration.api.DocumentArchive;
import io.mainstay.configuration.api.DocumentAuthor;
import io.mainstay.configuration.api.DocumentDraft;
import io.mainstay.configuration.api.DocumentImportPermit;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.configuration.api.DocumentMetadata;
import io.mainstay.configuration.api.DocumentReader;
import io.mainstay.configuration.api.DocumentTypes;
import io.mainstay.configuration.api.DocumentWrite;
import io.mainstay.configuration.api.Precondition;
import io.mainstay.head.http.router.AdminAuditLog;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.web.RequestBodyReader;
import io.vertx.core.buffer.Buffer;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/// Exports and imports the documents of a namespace as a zip file in Nacos's format.
final class DocumentArchiveCalls {

    private static final int MAX_NAMED_CONFLICTS = 10;

    /// @param drafts conditional on the revisions that were compared, so `result` is exact if they apply
    private record ImportPlan(List<DocumentDraft> drafts, ImportedDocumentsJson result) {}

    private record ImportOptions(
            String onConflict, boolean isDryRun, boolean skipsCheck, DocumentAuthor author) {}

    private DocumentArchiveCalls() {}

    static void export(DocumentRequest request) throws BadRequestException {
        String group = request.admin().query("group", "");
        AdminAuditLog.log(
                request.admin().principal(),
                "export of documents" + AdminAuditLog.namespaceSuffix(request.namespace()),
                "requested");
        request.readCurrent(
                reader ->
                        request.offLoop(
                                () ->
                                        DocumentArchive.write(
                                                request.list(reader, group),
                                                DocumentArchive.Format.V2),
                                zip ->
                                        request.admin()
                                                .http()
                                                .response()
                                                .putHeader("Content-Type", "application/zip")
                                                .putHeader("Cache-Control", "no-store")
                                                .end(Buffer.buffer(zip))));
    }

    static void importZip(DocumentRequest request) throws BadRequestException {
        var options =
                new ImportOptions(
                        request.choice("onConflict", "abort", "skip", "overwrite"),
                        request.flag("dryRun"),
                        request.flag("skipCheck"),
                        request.author());
        RequestBodyReader.read(
                request.admin().http(),
                DocumentArchive.MAX_ZIP_BYTES,
                zip -> request.readCurrent(reader -> startImport(request, options, zip, reader)));
    }

    private static void startImport(
            DocumentRequest request, ImportOptions options, byte[] zip, DocumentReader reader) {
        DocumentImportPermit permit = request.documents().importPermit();
        if (!permit.tryAcquire()) {
            request.respondUnavailable(DocumentImportPermit.BUSY);
            return;
        }
        request.offLoop(
                () ->
                        plan(
                                DocumentArchive.read(zip, request.namespace()),
                                reader,
                                options.onConflict().equals("overwrite"),
                                options.skipsCheck()),
                plan -> apply(request, plan, options, permit),
                permit::release);
    }

    private static ImportPlan plan(
            List<DocumentDraft> drafts,
            DocumentReader reader,
            boolean overwrites,
            boolean skipsCheck)
            throws BadRequestException {
        List<DocumentDraft> writes = new ArrayList<>();
        var result =
                new ImportedDocumentsJson(
                        new ArrayList<>(), new ArrayList<>(), new ArrayList<>(), new ArrayList<>());
        for (DocumentDraft draft : drafts) {
            DocumentKey key = draft.key();
            String path = key.group() + "/" + key.name();
            Document current = reader.find(key);
            DocumentMetadata metadata =
                    current != null && draft.inheritsMetadata()
                            ? draft.metadata().inherit(current.metadata())
                            : draft.metadata();
            if (current != null
                    && current.content().equals(draft.content())
                    && withType(key, current.metadata()).equals(withType(key, metadata))) {
                result.unchanged().add(path);
            } else if (current != null && !overwrites) {
                result.skipped().add(path);
            } else {
                (current == null ? result.created() : result.updated()).add(path);
                DocumentDraft write =
                        DocumentDraft.of(key, draft.content(), metadata)
                                .withPrecondition(
                                        new Precondition.Revision(
                                                current == null ? 0 : current.revision()));
                writes.add(skipsCheck ? write : DocumentSyntaxChecker.requireValid(write));
            }
        }
        return new ImportPlan(writes, result);
    }

    /// An export spells out the type that a name implies, which is no change.
    private static DocumentMetadata withType(DocumentKey key, DocumentMetadata metadata) {
        return metadata.inherit(DocumentMetadata.ofType(DocumentTypes.fromName(key.name())));
    }

    private static void apply(
            DocumentRequest request,
            ImportPlan plan,
            ImportOptions options,
            DocumentImportPermit permit) {
        List<String> conflicts = plan.result().skipped();
        if (options.onConflict().equals("abort") && !conflicts.isEmpty()) {
            permit.release();
            request.admin()
                    .respondError(
                            409,
                            "CONFLICT",
                            "nothing was imported, because existing documents differ (%d in all): %s"
                                    .formatted(
                                            conflicts.size(),
                                            conflicts.stream()
                                                    .limit(MAX_NAMED_CONFLICTS)
                                                    .collect(Collectors.joining(", "))),
                            "skipping or overwriting them");
        } else if (options.isDryRun() || plan.drafts().isEmpty()) {
            permit.release();
            request.admin().respond(200, plan.result());
        } else {
            Consumer<Result<DocumentWrite>> responder =
                    request.auditedResponder(
                            "import of "
                                    + plan.drafts().size()
                                    + " documents"
                                    + AdminAuditLog.namespaceSuffix(request.namespace()),
                            _ -> plan.result());
            request.documents()
                    .publishAll(
                            plan.drafts(),
                            false,
                            options.author(),
                            outcome -> {
                                permit.release();
                                responder.accept(outcome);
                            });
        }
    }
}
