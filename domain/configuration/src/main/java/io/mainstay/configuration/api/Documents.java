package io.mainstay.configuration.api;

import io.mainstay.common.Result;

import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// Reads and writes configuration documents, which every node holds in memory. Thread-safe; no call
/// blocks. The caller checks [#permissions] first.
///
/// A write validates its arguments. Its namespace need not have been created. Callbacks run on any
/// thread, often the apply thread, so they must hand their work over.
public interface Documents {
    DocumentPermissions permissions();

    DocumentImportPermit importPermit();

    /// Whether this node leads the raft group of the documents.
    boolean isLeader();

    /// Provides a view that includes every acknowledged write, or this node's last state if it cannot
    /// reach a majority. Calls one callback once: immediately if it need not wait, else on `executor`.
    ///
    /// @param unavailable gets an error message if this node has not caught up since it started. This
    ///     must never be reported as "not found"
    void read(Executor executor, Consumer<DocumentReader> ready, Consumer<String> unavailable);

    /// Publishes a main or a gray version. The document's other versions stay.
    default void publish(
            DocumentDraft draft, DocumentAuthor author, Consumer<Result<DocumentWrite>> done) {
        publishAll(List.of(draft), false, author, done);
    }

    /// Publishes drafts atomically. No two may be for the same version of a document.
    ///
    /// @param skipConflicts whether a failed precondition skips its draft instead of rejecting all
    void publishAll(
            List<DocumentDraft> drafts,
            boolean skipConflicts,
            DocumentAuthor author,
            Consumer<Result<DocumentWrite>> done);

    record Removal(DocumentKey key, Precondition precondition) {}

    /// Publishes some documents and removes others, atomically.
    void replace(
            List<DocumentDraft> drafts,
            List<Removal> removals,
            DocumentAuthor author,
            Consumer<Result<DocumentWrite>> done);

    /// Removes a document with its gray versions, and keeps its history. Succeeds if there is none.
    void remove(
            DocumentKey key,
            Precondition precondition,
            DocumentAuthor author,
            Consumer<Result<DocumentWrite>> done);

    /// Publishes the content and metadata of a version in the history as the main version.
    void rollback(
            DocumentKey key,
            long revision,
            Precondition precondition,
            DocumentAuthor author,
            Consumer<Result<DocumentWrite>> done);

    /// Removes a gray version.
    ///
    /// @param ifRevision the revision that it must have; with 0, any or none
    void endGray(
            DocumentKey key,
            String grayName,
            long ifRevision,
            DocumentAuthor author,
            Consumer<Result<DocumentWrite>> done);

    /// Makes a gray version the main version, and ends its gray release.
    ///
    /// @param precondition on the newer of the gray and the main version, so that it fails if
    ///     either has changed
    void promoteGray(
            DocumentKey key,
            String grayName,
            Precondition precondition,
            DocumentAuthor author,
            Consumer<Result<DocumentWrite>> done);

    void putTitle(NamespaceTitle title, Consumer<Result<DocumentWrite>> done);

    /// Removes a namespace's title and history. Rejected as a conflict while it has documents.
    void removeNamespace(String namespace, Consumer<Result<DocumentWrite>> done);

    /// @param onChange gets a key whose content has changed for this client. It may also be called
    ///     during [DocumentListener#listen] and shortly after the listener is closed
    DocumentListener openListener(DocumentClient client, Consumer<DocumentKey> onChange);

    /// Asks all nodes which client has which version.
    void listeners(DocumentKey key, Consumer<ListenerReport> done);
}
