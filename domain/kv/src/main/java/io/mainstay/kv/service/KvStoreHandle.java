package io.mainstay.kv.service;

import io.mainstay.common.Result;
import io.mainstay.kv.api.ConsulOperation;
import io.mainstay.kv.api.ConsulOutcome;
import io.mainstay.kv.api.KvEntry;
import io.mainstay.kv.api.KvError;
import io.mainstay.kv.api.KvImportSummary;
import io.mainstay.kv.api.KvLease;
import io.mainstay.kv.api.KvLeaseTerms;
import io.mainstay.kv.api.KvOperation;
import io.mainstay.kv.api.KvOutcome;
import io.mainstay.kv.api.KvRange;
import io.mainstay.kv.api.KvStore;
import io.mainstay.kv.api.KvStoreId;
import io.mainstay.kv.api.KvView;
import io.mainstay.kv.api.KvWatch;
import io.mainstay.kv.command.KvChange;
import io.mainstay.kv.state.ConsulOperationRunner;
import io.mainstay.kv.state.KvOperationRunner;

import java.util.List;
import java.util.function.Consumer;
import java.util.stream.Stream;

/// Implements [KvStore]: validates requests and turns them into commands. Has no state of its own.
record KvStoreHandle(KvService service, KvStoreId id) implements KvStore {

    /// Leaves room for all later revisions.
    private static final long MAX_IMPORTED_REVISION = 1L << 62;

    @Override
    public KvView localView() {
        return service.state().view(id);
    }

    @Override
    public Result<KvView> readLocal() {
        return service.readLocal().map(state -> state.view(id));
    }

    @Override
    public void read(Consumer<Result<KvView>> done) {
        service.read(result -> done.accept(result.map(state -> state.view(id))));
    }

    @Override
    public void execute(KvOperation operation, Consumer<Result<KvOutcome>> done) {
        if (isDeeperThan(operation, KvOperation.MAX_DEPTH)) {
            done.accept(
                    new Result.Rejected<>(
                            Result.Kind.INVALID,
                            "Transactions are nested deeper than " + KvOperation.MAX_DEPTH));
            return;
        }
        service.write(
                id,
                new KvChange.Execute(operation),
                !operation.contains(KvOperation.Put.class),
                KvOutcome.class,
                done);
    }

    private static boolean isDeeperThan(KvOperation operation, int depth) {
        return operation instanceof KvOperation.Txn txn
                && (depth == 0
                        || Stream.concat(txn.success().stream(), txn.failure().stream())
                                .anyMatch(one -> isDeeperThan(one, depth - 1)));
    }

    @Override
    public Result<KvOutcome> evaluate(KvView view, KvOperation operation) {
        return KvOperationRunner.evaluate(view, operation);
    }

    @Override
    public void transact(List<ConsulOperation> operations, Consumer<Result<ConsulOutcome>> done) {
        if (operations.stream().anyMatch(one -> one.verb().isWrite())) {
            service.write(
                    id,
                    new KvChange.Transact(operations),
                    operations.stream().noneMatch(one -> one.verb().storesValue()),
                    ConsulOutcome.class,
                    done);
        } else {
            read(
                    result ->
                            done.accept(
                                    result.map(
                                            view ->
                                                    ConsulOperationRunner.evaluate(
                                                            view, operations))));
        }
    }

    @Override
    public void compact(long revision, Consumer<Result<Long>> done) {
        service.write(id, new KvChange.Compact(revision), true, Long.class, done);
    }

    @Override
    public void grant(KvLeaseTerms terms, Consumer<Result<KvLease>> done) {
        KvLeaseTerms identified = terms.id() == 0 ? terms.withId(service.newLeaseId()) : terms;
        if (isValid(identified)) {
            service.write(id, new KvChange.Grant(identified), false, KvLease.class, done);
        } else {
            done.accept(
                    new Result.Rejected<>(
                            Result.Kind.INVALID,
                            "A lease's TTL and lock delay must be between 0 and %d ms"
                                    .formatted(KvLeaseTerms.MAX_TTL_MS)));
        }
    }

    private static boolean isValid(KvLeaseTerms terms) {
        return terms.id() != 0
                && Math.min(terms.ttlMs(), terms.lockDelayMs()) >= 0
                && Math.max(terms.ttlMs(), terms.lockDelayMs()) <= KvLeaseTerms.MAX_TTL_MS;
    }

    private static boolean isValid(KvEntry entry) {
        return entry.key().length > 0
                && entry.version() > 0
                && entry.createRevision() > 0
                && entry.createRevision() <= entry.modRevision()
                && entry.modRevision() <= MAX_IMPORTED_REVISION;
    }

    @Override
    public void revoke(long lease, Consumer<Result<Long>> done) {
        service.write(id, new KvChange.Revoke(lease, 0), true, Long.class, done);
    }

    @Override
    public void keepAlive(long leaseId, Consumer<Result<KvLease>> done) {
        // A lagging view could lack the lease, or have an earlier one with its id.
        read(
                result -> {
                    Result<KvLease> found = result.flatMap(view -> leaseIn(view, leaseId));
                    if (found instanceof Result.Applied<KvLease>(KvLease lease)
                            && lease.terms().ttlMs() > 0) {
                        service.leases().keepAlive(lease, done);
                    } else {
                        done.accept(found);
                    }
                });
    }

    private static Result<KvLease> leaseIn(KvView view, long leaseId) {
        KvLease lease = view.lease(leaseId);
        return lease == null ? KvError.leaseNotFound(leaseId) : new Result.Applied<>(lease);
    }

    @Override
    public void remainingMs(KvLease lease, Consumer<Result<Long>> done) {
        service.leases().remainingMs(lease, done);
    }

    @Override
    public Result<KvWatch> watch(KvRange range, long fromRevision, Runnable onReady) {
        return service.watches().open(id, range, fromRevision, onReady);
    }

    @Override
    public void importBatch(
            long sourceRevision,
            List<KvLeaseTerms> leases,
            List<KvEntry> entries,
            boolean overwrites,
            Consumer<Result<KvImportSummary>> done) {
        if (sourceRevision <= MAX_IMPORTED_REVISION
                && leases.stream().allMatch(KvStoreHandle::isValid)
                && entries.stream().allMatch(KvStoreHandle::isValid)) {
            service.write(
                    id,
                    new KvChange.Import(sourceRevision, leases, entries, overwrites),
                    false,
                    KvImportSummary.class,
                    done);
        } else {
            done.accept(
                    new Result.Rejected<>(
                            Result.Kind.INVALID,
                            "Import rejected: a lease needs an id and a valid TTL; an entry needs a key, a version, and 0 < create revision <= mod revision <= 2^62"));
        }
    }
}
