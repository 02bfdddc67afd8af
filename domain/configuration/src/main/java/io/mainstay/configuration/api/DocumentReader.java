package io.mainstay.configuration.api;

import io.mainstay.common.NamespaceName;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.SortedMap;

/// An immutable view of all documents. Use it for one request. Thread-safe.
public interface DocumentReader {
    /// Whether the view includes every write that was acknowledged before the read began. If not, this
    /// node cannot reach a majority, and a document that is absent here may exist.
    boolean isCurrent();

    /// Returns the revision of the latest change of any document.
    long revision();

    /// Returns the main version, or `null`.
    @Nullable Document find(DocumentKey key);

    /// Returns the first gray version that matches the client, or else the main version, or `null`.
    @Nullable Document resolve(DocumentKey key, DocumentClient client);

    /// Returns the gray versions in matching order. They can exist without a main version.
    List<Document> grayVersions(DocumentKey key);

    /// Returns the current and the retained versions, with gray ones and removals, newest first.
    List<Document> history(DocumentKey key);

    /// Returns the revision of the key's latest change of any kind. It is 0 if the key has no
    /// [#history], and otherwise never decreases.
    long lastChange(DocumentKey key);

    /// Returns the keys whose [#lastChange] is after a revision. Scans all documents.
    List<DocumentKey> changedSince(long revision);

    /// Returns the Unix time at which the document was created; 0 if it has no [#history].
    long createdMs(DocumentKey key);

    /// Returns a namespace's documents by group and name: the main version of each, or its first gray
    /// version if it has no other. Scans all documents.
    List<Document> list(String namespace);

    /// Returns the number of documents in each namespace that has any.
    SortedMap<String, Integer> counts();

    SortedMap<String, NamespaceTitle> titles();

    NacosDefaultId nacosDefaultId();

    /// Whether clients may rely on the Nacos id `default` as an alias. Before format level 6, creating
    /// that id only set a title.
    default boolean isNacosAliasUsed() {
        return !nacosDefaultId().isSeparate()
                && (nacosDefaultId().aliasUsedMs() != 0
                        || titles().containsKey(NamespaceName.DEFAULT));
    }
}
