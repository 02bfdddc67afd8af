package io.mainstay.log.api;

import java.util.Collection;
import java.util.concurrent.CompletableFuture;

/// The [AclSet] of the cluster. Thread-safe.
public interface AclStore {

    /// How many there may be.
    int MAX_ACLS = 10_000;

    AclSet current();

    /// Adds some and removes others, all in one step. What is there already, or is not, is no error.
    ///
    /// @return empty when this node goes by it, otherwise why nothing happened
    CompletableFuture<String> change(Collection<KafkaAcl> added, Collection<KafkaAcl> removed);
}
