package io.mainstay.configuration.api;

import org.jspecify.annotations.Nullable;

/// A version to publish.
///
/// @param inheritsMetadata whether empty attributes keep their current values
/// @param gray publishes the gray version of this rule's name; `null` for the main version
public record DocumentDraft(
        DocumentKey key,
        DocumentContent content,
        DocumentMetadata metadata,
        boolean inheritsMetadata,
        @Nullable GrayRule gray,
        Precondition precondition) {

    /// Returns an unconditional draft of the main version, which replaces all attributes.
    public static DocumentDraft of(
            DocumentKey key, DocumentContent content, DocumentMetadata metadata) {
        return new DocumentDraft(key, content, metadata, false, null, Precondition.NONE);
    }

    public DocumentDraft inheritingMetadata() {
        return new DocumentDraft(key, content, metadata, true, gray, precondition);
    }

    public DocumentDraft withGray(@Nullable GrayRule rule) {
        return new DocumentDraft(key, content, metadata, inheritsMetadata, rule, precondition);
    }

    public DocumentDraft withPrecondition(Precondition condition) {
        return new DocumentDraft(key, content, metadata, inheritsMetadata, gray, condition);
    }
}
