package io.mainstay.topics.api;

import java.util.Collection;
import java.util.concurrent.CompletableFuture;

/// Stores the cluster's ACLs. Thread-safe.
public interface AclStore {

    int MAX_ACLS = 10_000;

    AclSet current();

    /// Adds and removes ACLs atomically. Adding an existing ACL or removing a missing one is not an
    /// error.
    CompletableFuture<SettingsOutcome> change(
            Collection<KafkaAcl> added, Collection<KafkaAcl> removed);
}
