package io.mainstay.head.nacos.config;

import io.mainstay.common.Result;
import io.mainstay.configuration.api.Document;
import io.mainstay.configuration.api.DocumentAuthor;
import io.mainstay.configuration.api.DocumentClient;
import io.mainstay.configuration.api.DocumentContent;
import io.mainstay.configuration.api.DocumentDraft;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.configuration.api.DocumentMetadata;
import io.mainstay.configuration.api.DocumentReader;
import io.mainstay.configuration.api.DocumentWrite;
import io.mainstay.configuration.api.Documents;
import io.mainstay.configuration.api.GrayRule;
import io.mainstay.configuration.api.Precondition;
import io.mainstay.head.nacos.transport.NacosCall;
import io.mainstay.head.nacos.transport.NacosHttpCall;
import io.mainstay.head.nacos.wire.NacosException;
import io.mainstay.head.nacos.wire.NacosFields;
import io.vertx.core.Vertx;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Set;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;

/// The reads and writes that all API versions share. A callback runs on the call's event loop, and a failure
/// ends the call instead. Thread-safe.
final class ConfigOperations {
    static final String NOT_FOUND = "config data not exist";

    static final String NOT_PUBLISHED = "Config not exist, please publish Config first.";

    private static final Set<String> TYPES =
            Set.of("properties", "xml", "json", "text", "html", "yaml", "toml");
    private static final List<String> UNSUPPORTED_ATTRIBUTES =
            List.of("use", "effect", "schema", "grayName", "grayRuleExp");
    private static final Pattern ILLEGAL_CHARACTER = Pattern.compile("[^\\p{L}\\p{N}_.:-]");
    private static final int MAX_PENDING_SCANS = 8;

    /// Providers that start together rewrite the same documents.
    private static final int MAX_DUBBO_ATTEMPTS = 50;

    private final Documents documents;
    private final Vertx vertx;
    private final Semaphore scans = new Semaphore(MAX_PENDING_SCANS);

    ConfigOperations(Documents documents, Vertx vertx) {
        this.documents = documents;
        this.vertx = vertx;
    }

    Documents documents() {
        return documents;
    }

    /// Returns the valid key that the call names, if its user may read it.
    DocumentKey readableKey(NacosCall call) {
        return authorizeRead(call, validKey(call));
    }

    DocumentKey writableKey(NacosCall call) {
        return authorizeWrite(call, validKey(call));
    }

    DocumentKey authorizeRead(NacosCall call, DocumentKey key) {
        call.require(documents.permissions().authorizeRead(call.principal(), key), key.namespace());
        return key;
    }

    DocumentKey authorizeWrite(NacosCall call, DocumentKey key) {
        call.require(
                documents.permissions().authorizeWrite(call.principal(), key), key.namespace());
        return key;
    }

    private static DocumentKey validKey(NacosCall call) {
        DocumentKey key = ConfigName.of(call.fields()).key(call);
        String error = key.validate();
        if (error != null) {
            NacosException invalid = NacosException.invalid(error);
            if (ILLEGAL_CHARACTER.matcher(key.name()).find()) {
                throw invalid.asIllegalCharactersIn("dataId");
            }
            throw ILLEGAL_CHARACTER.matcher(key.group()).find()
                    ? invalid.asIllegalCharactersIn("group")
                    : invalid;
        }
        return key;
    }

    /// Finds the version for a client, or `null`. A request with a `tag` gets only a gray version.
    void query(NacosCall call, DocumentClient client, Consumer<@Nullable Document> found) {
        DocumentKey key = readableKey(call);
        String tag = call.fields().string("tag").isBlank() ? "" : call.fields().string("tag");
        read(
                call,
                reader -> {
                    Document version =
                            reader.resolve(
                                    key,
                                    tag.isEmpty()
                                            ? client
                                            : ConfigClients.tagged(client.address(), "", tag));
                    if (version != null && (tag.isEmpty() || version.gray() != null)) {
                        found.accept(version);
                    } else {
                        requireCurrent(reader);
                        found.accept(null);
                    }
                });
    }

    /// Provides a view that has every acknowledged write.
    void readCurrent(NacosCall call, Consumer<DocumentReader> ready) {
        read(
                call,
                reader -> {
                    requireCurrent(reader);
                    ready.accept(reader);
                });
    }

    private void read(NacosCall call, Consumer<DocumentReader> ready) {
        documents.read(call, ready, message -> call.fail(NacosException.unavailable(message)));
    }

    private static void requireCurrent(DocumentReader reader) {
        if (!reader.isCurrent()) {
            throw NacosException.unavailable(
                    "This node cannot reach a majority of the cluster; try another node");
        }
    }

    /// Like [#readCurrent], for work that is too long for an event loop.
    <T> void scan(NacosHttpCall call, Function<DocumentReader, T> work, Consumer<T> done) {
        readCurrent(
                call,
                reader -> {
                    if (!scans.tryAcquire()) {
                        throw NacosException.unavailable(
                                "Too many pending searches, imports and exports; retry later");
                    }
                    vertx.executeBlocking(() -> work.apply(reader))
                            .onComplete(
                                    result -> {
                                        scans.release();
                                        call.execute(
                                                () -> {
                                                    if (result.failed()) {
                                                        throw result.cause()
                                                                        instanceof
                                                                        NacosException rejected
                                                                ? rejected
                                                                : new IllegalStateException(
                                                                        result.cause());
                                                    }
                                                    done.accept(result.result());
                                                });
                                    });
                });
    }

    /// @param attributes the fields other than the name and the content
    void publish(
            NacosCall call, NacosFields attributes, String betaIps, String casMd5, Runnable done) {
        DocumentKey key = validKey(call);
        boolean isLimitedToDubbo = documents.permissions().isLimitedToDubbo(call.principal(), key);
        if (!isLimitedToDubbo) {
            authorizeWrite(call, key);
        }
        String text = call.fields().string("content");
        if (text.isBlank()) {
            throw NacosException.missing("content").withV1Body("caused: content is blank : ;");
        }
        DocumentContent content = DocumentContent.of(text);
        if (!content.text().equals(text)) {
            throw NacosException.invalid("Invalid 'content': it has an unpaired surrogate");
        }
        DocumentDraft draft =
                DocumentDraft.of(key, content, metadata(attributes))
                        .inheritingMetadata()
                        .withGray(grayRule(betaIps, attributes.string("tag")))
                        .withPrecondition(
                                casMd5.isBlank()
                                        ? Precondition.NONE
                                        : new Precondition.Md5OrAbsent(casMd5));
        if (isLimitedToDubbo) {
            publishForDubbo(call, draft, author(call, attributes), MAX_DUBBO_ATTEMPTS, done);
        } else {
            publish(call, draft, author(call, attributes), done);
        }
    }

    /// Replaces only the version that was authorized, and starts over if that has changed.
    private void publishForDubbo(
            NacosCall call,
            DocumentDraft draft,
            DocumentAuthor author,
            int attempts,
            Runnable done) {
        readCurrent(
                call,
                reader -> {
                    Document current = reader.find(draft.key());
                    // A provider that has lost the race for a mapping must get a conflict, not a
                    // denial.
                    if (attempts == 0
                            || (current != null
                                    && draft.precondition()
                                            instanceof Precondition.Md5OrAbsent(String md5)
                                    && !current.md5().equals(md5))) {
                        throw casFailure();
                    }
                    call.require(
                            documents
                                    .permissions()
                                    .authorizeDubboPublish(call.principal(), draft, current),
                            draft.key().namespace());
                    documents.publish(
                            draft.withPrecondition(
                                    new Precondition.Revision(
                                            current == null ? 0 : current.revision())),
                            author,
                            result -> {
                                if (result.isRejectedAs(Result.Kind.CONFLICT)) {
                                    call.execute(
                                            () ->
                                                    publishForDubbo(
                                                            call,
                                                            draft,
                                                            author,
                                                            attempts - 1,
                                                            done));
                                } else {
                                    whenDone(call, _ -> done.run()).accept(result);
                                }
                            });
                });
    }

    private static NacosException casFailure() {
        return new NacosException(
                        NacosException.Kind.CONFLICT,
                        "Cas publish fail, server md5 may have changed.")
                .withV1Body("false");
    }

    private void publish(
            NacosCall call, DocumentDraft draft, DocumentAuthor author, Runnable done) {
        documents.publish(
                draft,
                author,
                result -> {
                    if (result.isRejectedAs(Result.Kind.CONFLICT)) {
                        call.execute(() -> call.fail(casFailure()));
                    } else {
                        whenDone(call, _ -> done.run()).accept(result);
                    }
                });
    }

    /// Sets the description and the tags of the main version, unless it changes meanwhile.
    void updateMetadata(NacosCall call, Runnable done) {
        DocumentKey key = writableKey(call);
        NacosFields fields = call.fields();
        readCurrent(
                call,
                reader -> {
                    if (!(reader.find(key) instanceof Document version)) {
                        throw new NacosException(NacosException.Kind.NOT_FOUND, NOT_PUBLISHED);
                    }
                    DocumentMetadata before = version.metadata();
                    var after =
                            new DocumentMetadata(
                                    before.type(),
                                    fields.has("desc")
                                            ? fields.string("desc")
                                            : before.description(),
                                    before.application(),
                                    fields.has("configTags")
                                            ? fields.string("configTags")
                                            : before.tags(),
                                    before.encryptedDataKey());
                    publish(
                            call,
                            DocumentDraft.of(key, version.content(), after)
                                    .withPrecondition(
                                            new Precondition.Revision(version.revision())),
                            author(call, fields),
                            done);
                });
    }

    private static DocumentMetadata metadata(NacosFields attributes) {
        // A script that publishes what it has read sends "null".
        for (String name : UNSUPPORTED_ATTRIBUTES) {
            if (!attributes.string(name).isBlank() && !attributes.is(name, "null")) {
                throw NacosException.invalid("Unsupported parameter '" + name + "'");
            }
        }
        String type = attributes.string("type");
        return new DocumentMetadata(
                TYPES.contains(type) ? type : "text",
                attributes.string("desc"),
                attributes.string("appName"),
                attributes.string("config_tags", attributes.string("configTags")),
                attributes.string("encryptedDataKey"));
    }

    private static @Nullable GrayRule grayRule(String betaIps, String tag) {
        if (!betaIps.isBlank()) {
            return GrayRule.beta(NacosFields.splitAtCommas("betaIps", betaIps));
        }
        return tag.isBlank() ? null : GrayRule.tag(tag);
    }

    /// Removes the document, or only the gray version of the call's `tag`.
    void remove(NacosCall call, Runnable done) {
        String tag = call.fields().string("tag");
        if (tag.isBlank()) {
            documents.remove(
                    writableKey(call),
                    Precondition.NONE,
                    author(call, call.fields()),
                    whenDone(call, _ -> done.run()));
        } else {
            endGray(call, GrayRule.tag(tag).name(), done);
        }
    }

    void endGray(NacosCall call, String name, Runnable done) {
        documents.endGray(
                writableKey(call),
                name,
                0,
                author(call, call.fields()),
                whenDone(call, _ -> done.run()));
    }

    /// A client can name the author only on a node without users.
    static DocumentAuthor author(NacosCall call, NacosFields attributes) {
        String user = call.principal().name();
        return new DocumentAuthor(
                user.isEmpty() ? attributes.string("src_user", attributes.string("srcUser")) : user,
                call.remoteIp());
    }

    static Consumer<Result<DocumentWrite>> whenDone(NacosCall call, Consumer<DocumentWrite> next) {
        return outcome ->
                call.execute(
                        () -> {
                            if (outcome instanceof Result.Applied(DocumentWrite write)) {
                                next.accept(write);
                            } else if (NacosException.of(outcome)
                                    instanceof NacosException failure) {
                                call.fail(failure);
                            }
                        });
    }
}
