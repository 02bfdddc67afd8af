package io.mainstay.head.http.documents;

import io.mainstay.configuration.api.Document;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.configuration.api.DocumentMetadata;
import io.mainstay.configuration.api.DocumentReader;
import io.mainstay.configuration.api.DocumentTypes;
import io.mainstay.configuration.api.GrayRule;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// One version of a document. Lists omit the secrets: the content, its MD5 and its key.
///
/// @param current whether clients get this version now
/// @param grayVersions the number of gray versions that the document has now
record DocumentVersionJson(
        String group,
        String name,
        String type,
        String description,
        String application,
        String tags,
        int bytes,
        long revision,
        long timeMs,
        String user,
        String source,
        Document.Operation operation,
        boolean current,
        int grayVersions,
        @Nullable GrayRuleJson gray,
        @Nullable String content,
        @Nullable String md5,
        @Nullable String encryptedDataKey) {

    static DocumentVersionJson summary(Document version, DocumentReader reader) {
        return of(version, reader, false);
    }

    static DocumentVersionJson withContent(Document version, DocumentReader reader) {
        return of(version, reader, true);
    }

    private static DocumentVersionJson of(
            Document version, DocumentReader reader, boolean hasSecrets) {
        DocumentKey key = version.key();
        DocumentMetadata metadata = version.metadata();
        GrayRule rule = version.gray();
        List<Document> gray = reader.grayVersions(key);
        return new DocumentVersionJson(
                key.group(),
                key.name(),
                DocumentTypes.effectiveType(key, metadata),
                metadata.description(),
                metadata.application(),
                metadata.tags(),
                version.content().size(),
                version.revision(),
                version.timeMs(),
                version.author().user(),
                version.author().address(),
                version.operation(),
                version.equals(reader.find(key)) || gray.contains(version),
                gray.size(),
                rule == null ? null : GrayRuleJson.of(rule),
                hasSecrets ? version.content().text() : null,
                hasSecrets ? version.md5() : null,
                hasSecrets ? metadata.encryptedDataKey() : null);
    }
}
