package io.mainstay.kv.api;

import io.mainstay.common.Result;

import java.util.List;
import java.util.function.Consumer;

/// One revisioned key-value store. Thread-safe and non-blocking.
///
/// Callbacks run once, on any thread, which may be the apply thread: they must hand slow work to
/// another. A rejection has a [KvError] or a general reason.
public interface KvStore {
    KvStoreId id();

    /// Returns this node's view, which may lag. It has the stored keys only after a successful
    /// [#read] or [#readLocal].
    KvView localView();

    /// Returns this node's view for a read that may be stale, or a rejection if the node could not
    /// load its replica.
    Result<KvView> readLocal();

    /// Returns a view with every write that was acknowledged before this call.
    void read(Consumer<Result<KvView>> done);

    /// Runs an operation through the log.
    void execute(KvOperation operation, Consumer<Result<KvOutcome>> done);

    /// Runs a [read-only][KvOperation#isReadOnly] operation on a view, in the calling thread.
    Result<KvOutcome> evaluate(KvView view, KvOperation operation);

    /// Runs a Consul transaction. One without writes is a linearizable read.
    void transact(List<ConsulOperation> operations, Consumer<Result<ConsulOutcome>> done);

    /// Drops the history before a revision, and returns the current revision.
    void compact(long revision, Consumer<Result<Long>> done);

    void grant(KvLeaseTerms terms, Consumer<Result<KvLease>> done);

    /// Ends a lease, and returns the revision afterwards.
    void revoke(long lease, Consumer<Result<Long>> done);

    /// Renews a lease. On success it does not expire within its TTL from this call, even after a failover.
    void keepAlive(long lease, Consumer<Result<KvLease>> done);

    /// Asks the leader for the time until a lease expires; 0 if it has no TTL.
    void remainingMs(KvLease lease, Consumer<Result<Long>> done);

    /// Opens a watch, or rejects it if the memory for watches is full. Poll it once after this call.
    ///
    /// @param fromRevision the first revision to report
    /// @param onReady runs on the apply thread when a watch that was drained has events again
    Result<KvWatch> watch(KvRange range, long fromRevision, Runnable onReady);

    /// Copies leases and entries from another server, with their ids and revisions, and raises the
    /// revision to at least the source's. Repeating it changes nothing.
    ///
    /// Old revisions cannot become events, so an import that writes a key drops the history:
    /// watchers are notified of a compaction and read again. A key's mod revision never decreases.
    ///
    /// @param overwrites whether to replace keys that exist with other content
    void importBatch(
            long sourceRevision,
            List<KvLeaseTerms> leases,
            List<KvEntry> entries,
            boolean overwrites,
            Consumer<Result<KvImportSummary>> done);
}
