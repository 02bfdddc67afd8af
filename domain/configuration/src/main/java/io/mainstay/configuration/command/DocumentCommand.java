package io.mainstay.configuration.command;

import io.mainstay.configuration.api.DocumentAuthor;
import io.mainstay.configuration.api.DocumentDraft;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.configuration.api.NamespaceTitle;
import io.mainstay.configuration.api.Precondition;

import java.util.List;

/// A change of documents. The methods of `Documents` describe the effects.
public sealed interface DocumentCommand {
    record Publish(
            List<DocumentDraft> drafts,
            boolean skipConflicts,
            DocumentAuthor author,
            StorageBounds bounds)
            implements DocumentCommand {}

    record Remove(
            DocumentKey key, Precondition precondition, DocumentAuthor author, StorageBounds bounds)
            implements DocumentCommand {}

    record Rollback(
            DocumentKey key,
            long revision,
            Precondition precondition,
            DocumentAuthor author,
            StorageBounds bounds)
            implements DocumentCommand {}

    record EndGray(DocumentKey key, String grayName, DocumentAuthor author, StorageBounds bounds)
            implements DocumentCommand {}

    record PromoteGray(
            DocumentKey key,
            String grayName,
            Precondition precondition,
            DocumentAuthor author,
            StorageBounds bounds)
            implements DocumentCommand {}

    record PutTitle(NamespaceTitle title) implements DocumentCommand {}

    record RemoveNamespace(String namespace) implements DocumentCommand {}

    /// Raises the revision to the entry's time after a restore, past the revisions that were lost.
    record SkipRevisions() implements DocumentCommand {}
}
