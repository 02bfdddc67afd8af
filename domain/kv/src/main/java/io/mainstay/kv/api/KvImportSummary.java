package io.mainstay.kv.api;

/// The result of importing one batch.
///
/// @param revision the store's revision afterwards
/// @param conflicts keys that were skipped because they exist with other content
/// @param orphans keys that were skipped because their lease does not exist
/// @param leases the number of new leases
public record KvImportSummary(
        long revision, int written, int unchanged, int conflicts, int orphans, int leases) {}
