package io.mainstay.topics.api;

import io.mainstay.common.Result;

import java.util.Collection;
import java.util.concurrent.CompletableFuture;

/// Stores the cluster's ACLs. Thread-safe.
public interface AclStore {

    int MAX_ACLS = 10_000;

    AclSet current();

    /// Adds and removes ACLs atomically. Adding an existing ACL or removing a missing one is not an
    /// error.
    CompletableFuture<Result<Result.Empty>> change(
            Collection<KafkaAcl> added, Collection<KafkaAcl> removed);
}
