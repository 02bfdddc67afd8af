package io.mainstay.topics.api;

import io.mainstay.common.Result;

import java.util.Collection;
import java.util.concurrent.CompletableFuture;

/// Stores the cluster's ACLs. Thread-safe.
public interface AclStore {

    int MAX_ACLS = 10_000;

    AclSet current();

    /// Adds and removes ACLs atomically. Adding an existing ACL or removing a missing one is not an
    /// error. A pattern that loses its last ALLOW is [closed][AclSet#closed].
    CompletableFuture<Result<Result.Empty>> change(
            Collection<KafkaAcl> added, Collection<KafkaAcl> removed);

    /// Opens closed patterns. Rejected as a whole if one is not closed.
    CompletableFuture<Result<Result.Empty>> open(Collection<AclPattern> patterns);

    /// Extends the protection of `sources` to a topic. Copy their records there only once this is applied.
    ///
    /// @param sources plain names in the topic's namespace
    CompletableFuture<Result<Result.Empty>> addSources(TopicView topic, Collection<String> sources);
}
