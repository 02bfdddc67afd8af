package io.mainstay.head.http.documents;

import io.mainstay.common.Result;
import io.mainstay.configuration.api.Document;
import io.mainstay.configuration.api.DocumentArchive;
import io.mainstay.configuration.api.DocumentAuthor;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.configuration.api.DocumentReader;
import io.mainstay.configuration.api.DocumentWrite;
import io.mainstay.configuration.api.Documents;
import io.mainstay.configuration.api.Precondition;
import io.mainstay.head.http.router.AdminAuditLog;
import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.BadRequestException;
import io.vertx.core.Vertx;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.Callable;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;

/// An authorized request for the documents of one namespace. Confined to the connection's event loop.
record DocumentRequest(AdminRequest admin, Documents documents, String namespace) {

    private static final Pattern SOURCE = Pattern.compile("[a-z]{1,16}://[!-~]+");

    interface Step<T> {
        void run(T value) throws BadRequestException;
    }

    DocumentKey key() {
        return new DocumentKey(namespace, admin.pathParam(0), admin.pathParam(1));
    }

    long pathRevision() throws BadRequestException {
        return parseRevision("revision", admin.pathParam(2));
    }

    @Nullable Long queryRevision(String name) throws BadRequestException {
        String value = admin.query(name, "");
        return admin.http().params().contains(name) ? parseRevision(name, value) : null;
    }

    private static long parseRevision(String name, String value) throws BadRequestException {
        if (!value.matches("[0-9]{1,18}")) {
            throw new BadRequestException(
                    name, name + " has an invalid value: '" + value + "'", "a revision");
        }
        return Long.parseLong(value);
    }

    /// Strict, so that `dryRun=1` does not write.
    boolean flag(String name) throws BadRequestException {
        return choice(name, "false", "true").equals("true");
    }

    /// @param values the first is the default
    String choice(String name, String... values) throws BadRequestException {
        String value = admin.query(name, values[0]);
        if (!List.of(values).contains(value)) {
            throw new BadRequestException(
                    name,
                    name + " has an invalid value: '" + value + "'",
                    String.join(", ", values));
        }
        return value;
    }

    Precondition precondition() throws BadRequestException {
        Long revision = queryRevision("ifRevision");
        return admin.isCreateOnly()
                ? Precondition.ABSENT
                : revision == null ? Precondition.NONE : new Precondition.Revision(revision);
    }

    /// A tool that copies documents names their `source`, by which it later recognizes its versions. It is
    /// a URL, so it cannot pass for a client's address.
    DocumentAuthor author() throws BadRequestException {
        String source = admin.query("source", "");
        if (source.length() > DocumentAuthor.MAX_ADDRESS_CHARS
                || (!source.isEmpty() && !SOURCE.matcher(source).matches())) {
            throw new BadRequestException(
                    "source",
                    "source is not a URL, or is too long",
                    "a URL of up to " + DocumentAuthor.MAX_ADDRESS_CHARS + " ASCII characters");
        }
        return new DocumentAuthor(
                admin.principal().name(),
                source.isEmpty() ? admin.http().remoteAddress().hostAddress() : source);
    }

    /// Returns the namespace's documents in one group; in all if it is empty.
    List<Document> list(DocumentReader reader, String group) {
        return reader.list(namespace).stream()
                .filter(each -> group.isEmpty() || each.key().group().equals(group))
                .toList();
    }

    /// Reads the documents, which may be stale on a partitioned node.
    void read(Step<DocumentReader> then) {
        Consumer<Runnable> loop = admin.onLoop(Runnable::run);
        documents.read(loop::accept, reader -> run(then, reader), this::respondUnavailable);
    }

    /// Reads the documents with every acknowledged write, or responds with 503.
    void readCurrent(Step<DocumentReader> then) {
        read(
                reader -> {
                    if (requireCurrent(reader)) {
                        then.run(reader);
                    }
                });
    }

    private boolean requireCurrent(DocumentReader reader) {
        if (!reader.isCurrent()) {
            respondUnavailable("this node cannot reach a majority, so its documents may be stale");
        }
        return reader.isCurrent();
    }

    /// Runs `work` on a worker thread, and `then` on the event loop.
    <T> void offLoop(Callable<T> work, Step<T> then) {
        offLoop(work, then, () -> {});
    }

    /// @param onFailure runs before the error response if `work` fails
    <T> void offLoop(Callable<T> work, Step<T> then, Runnable onFailure) {
        Vertx.currentContext()
                .executeBlocking(work, true)
                .onSuccess(value -> run(then, value))
                .onFailure(
                        failure -> {
                            onFailure.run();
                            switch (failure) {
                                case BadRequestException invalid -> admin.reject(invalid);
                                case DocumentArchive.InvalidException invalid ->
                                        admin.respondError(
                                                400,
                                                "archive",
                                                String.valueOf(invalid.getMessage()),
                                                "");
                                default ->
                                        admin.respondError(
                                                500, "fault", failure.getClass().getName(), "");
                            }
                        });
    }

    private <T> void run(Step<T> step, T value) {
        try {
            step.run(value);
        } catch (BadRequestException invalid) {
            admin.reject(invalid);
        }
    }

    /// @param subject precedes the key, such as `revision 7 of document`
    void respondNotFound(DocumentReader reader, String subject) {
        if (requireCurrent(reader)) {
            admin.respondError(404, "no-document", subject + " '" + key() + "' not found", "");
        }
    }

    void respondUnavailable(String message) {
        admin.respondError(503, "UNAVAILABLE", message, "a retry of the same request");
    }

    Consumer<Result<DocumentWrite>> auditedResponder(String action) {
        return auditedResponder(
                action, done -> new ChangedDocumentJson(done.revision(), done.effect()));
    }

    /// Audits the request now, and returns a callback that audits the outcome and responds.
    Consumer<Result<DocumentWrite>> auditedResponder(
            String action, Function<DocumentWrite, Record> response) {
        AdminAuditLog.log(admin.principal(), action, "requested");
        return admin.audited(
                action,
                result ->
                        admin.respondTo(
                                result, write -> admin.respond(200, response.apply(write))));
    }
}
