package io.mainstay.head.http.documents;

import io.mainstay.configuration.api.Document;
import io.mainstay.configuration.api.DocumentContent;
import io.mainstay.configuration.api.DocumentDraft;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.configuration.api.DocumentLimits;
import io.mainstay.configuration.api.DocumentMetadata;
import io.mainstay.configuration.api.DocumentReader;
import io.mainstay.configuration.api.GrayRule;
import io.mainstay.configuration.api.Precondition;
import io.mainstay.head.http.router.BadRequestException;
import io.mainstay.head.http.router.JsonRequestBody;

import org.jspecify.annotations.Nullable;

import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// The body of a publish, merged into the version that it is based on.
///
/// @param base the version that the draft replaces; for a new gray version, the main one
/// @param revision that of the version that the draft replaces; 0 if there is none
record DocumentEdit(DocumentDraft draft, @Nullable Document base, long revision) {

    static DocumentEdit parse(
            JsonRequestBody body, DocumentKey key, Precondition precondition, DocumentReader reader)
            throws BadRequestException {
        String grayName = body.string("gray");
        Document replaced = grayName == null ? reader.find(key) : findGray(reader, key, grayName);
        Document base = replaced == null ? reader.find(key) : replaced;
        GrayRule rule = parseRule(body, grayName, replaced == null ? null : replaced.gray());
        String text = body.string("content");
        DocumentContent content =
                text != null ? DocumentContent.of(text) : base == null ? null : base.content();
        DocumentMetadata old = base == null ? DocumentMetadata.NONE : base.metadata();
        DocumentMetadata metadata =
                new DocumentMetadata(
                        body.string("type", old.type()),
                        body.string("description", old.description()),
                        body.string("application", old.application()),
                        body.string("tags", old.tags()),
                        body.string(
                                "encryptedDataKey",
                                base != null && base.content().equals(content)
                                        ? old.encryptedDataKey()
                                        : ""));
        body.rejectUnknownFields();
        if (content == null) {
            throw new BadRequestException("content", "content is missing", "a string");
        }
        if (text != null && !content.text().equals(text)) {
            throw new BadRequestException(
                    "content", "content has an unpaired surrogate", "valid Unicode");
        }
        if (content.size() > DocumentLimits.MAX_CONTENT_BYTES) {
            throw new BadRequestException(
                    "content",
                    "content has " + content.size() + " bytes",
                    "at most " + DocumentLimits.MAX_CONTENT_BYTES);
        }
        if (!body.has("encryptedDataKey")
                && !metadata.encryptedDataKey().equals(old.encryptedDataKey())) {
            throw new BadRequestException(
                    "encryptedDataKey",
                    "the document is encrypted: change it with the client that published it",
                    "");
        }
        rejectIf(key.validate());
        rejectIf(rule == null ? null : rule.validate());
        long revision = replaced == null ? 0 : replaced.revision();
        // Writing back the content that was read must not undo a concurrent publish.
        boolean isPinned = text == null && precondition.equals(Precondition.NONE);
        return new DocumentEdit(
                DocumentDraft.of(key, content, metadata)
                        .withGray(rule)
                        .withPrecondition(
                                isPinned ? new Precondition.Revision(revision) : precondition),
                base,
                revision);
    }

    private static @Nullable GrayRule parseRule(
            JsonRequestBody body, @Nullable String name, @Nullable GrayRule current)
            throws BadRequestException {
        List<String> addresses =
                Objects.requireNonNullElse(body.stringList("addresses"), List.of());
        Map<String, String> labels = body.stringMap("labels");
        boolean hasRule = body.has("addresses") || body.has("labels");
        if (name == null) {
            rejectIf(hasRule ? "addresses and labels require the name of a gray version" : null);
            return null;
        }
        for (String address : addresses) {
            try {
                InetAddress.ofLiteral(address);
            } catch (IllegalArgumentException invalid) {
                throw new BadRequestException(
                        "addresses",
                        "'" + address + "' is not an IP address",
                        "single addresses without a port");
            }
        }
        return new GrayRule(
                name,
                current == null || body.has("addresses") ? addresses : current.addresses(),
                current == null || body.has("labels") ? labels : current.labels());
    }

    static @Nullable Document findGray(DocumentReader reader, DocumentKey key, String name) {
        return reader.grayVersions(key).stream()
                .filter(each -> each.gray() != null && each.gray().name().equals(name))
                .findFirst()
                .orElse(null);
    }

    private static void rejectIf(@Nullable String error) throws BadRequestException {
        if (error != null) {
            throw new BadRequestException("INVALID", error, "");
        }
    }
}
