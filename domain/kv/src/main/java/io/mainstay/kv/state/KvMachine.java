package io.mainstay.kv.state;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.Result;
import io.mainstay.common.StoredInput;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.group.StateMachine.Applied;
import io.mainstay.kernel.group.StateMachine.FrozenState;
import io.mainstay.kernel.group.StateMachine.SnapshotSink;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.kv.api.ConsulOutcome;
import io.mainstay.kv.api.KvError;
import io.mainstay.kv.api.KvLease;
import io.mainstay.kv.api.KvLeaseTerms;
import io.mainstay.kv.api.KvOperation;
import io.mainstay.kv.api.KvStoreId;
import io.mainstay.kv.api.KvView;
import io.mainstay.kv.command.KvChange;
import io.mainstay.kv.command.KvCommand;
import io.mainstay.kv.command.KvLimits;
import io.mainstay.kv.view.KvState;

import java.nio.ByteBuffer;
import java.util.function.Consumer;
import java.util.zip.CRC32C;

/// The state machine of all key-value stores. A change that is rejected has no effect.
public final class KvMachine implements StateMachine<KvCommand, Result<?>> {

    /// The min step after a restore, for a revision that is already ahead of the clock.
    private static final long RESTORE_STEP = 1L << 32;

    private KvState state = KvState.empty(0, KvView.FIRST_REVISION);
    private volatile KvState published = state;
    private volatile Runnable observer = () -> {};

    /// Returns the last published state. Any thread.
    public KvState state() {
        return published;
    }

    /// Sets the callback that runs on the apply thread after [#state] has changed.
    public void observe(Runnable newObserver) {
        observer = newObserver;
    }

    @Override
    public MachineId id() {
        return MachineId.KV;
    }

    @Override
    public KvCommand decode(int version, ByteBuffer command) {
        return EncodedCommand.decode(KvCommand.CODEC, version, command);
    }

    @Override
    public Applied<Result<?>> apply(long offset, long timeMs, KvCommand command) {
        Result<?> reply =
                switch (command) {
                    case KvCommand.Write write -> write(write, timeMs);
                    case KvCommand.Trim(KvLimits limits) -> {
                        editAll(timeMs, KvEditor::dropPassedLockDelays);
                        state = KvHistoryTrimmer.trim(state, limits, timeMs);
                        yield Result.DONE;
                    }
                    case KvCommand.SkipRevisions _ -> skipRevisions(timeMs);
                    case KvCommand.RemoveNamespace(String namespace) ->
                            removeNamespace(namespace, timeMs);
                    case KvCommand.DropStore(KvStoreId store) -> {
                        state = state.withoutIfEmpty(store);
                        yield Result.DONE;
                    }
                };
        return Applied.of(reply);
    }

    private Result<?> write(KvCommand.Write write, long timeMs) {
        // Trimming first leaves this command's events to the watchers.
        state = KvHistoryTrimmer.trim(state, write.limits(), timeMs);
        KvEditor editor = new KvEditor(state, state.view(write.store()), timeMs);
        Result<?> result = change(editor, write.change());
        if (!result.isApplied()
                || (result instanceof Result.Applied<?>(ConsulOutcome outcome)
                        && !outcome.succeeded())) {
            return result;
        }
        KvState next = editor.finish();
        if (next.liveBytes() > Math.max(state.liveBytes(), write.limits().liveBytes())
                && !(write.change() instanceof KvChange.Revoke)) {
            return new Result.Rejected<>(
                    KvError.NO_SPACE,
                    "Write rejected: etcd and Consul keys would take %d bytes, above kv.max-bytes or their share of memory.state-bytes (%d): delete data, or give every node a larger heap"
                            .formatted(next.liveBytes(), write.limits().liveBytes()));
        }
        String namespace = write.store().namespace();
        long quota = write.limits().quotaBytes();
        if (next.liveBytes() > quota
                && next.quotaBytes(namespace) > Math.max(quota, state.quotaBytes(namespace))) {
            return new Result.Rejected<>(
                    KvError.QUOTA_EXCEEDED,
                    "Quota exceeded: namespace '%s' is limited to %d kv-bytes"
                            .formatted(namespace, quota));
        }
        state = next;
        return result;
    }

    private static Result<?> change(KvEditor editor, KvChange change) {
        return switch (change) {
            case KvChange.Execute(KvOperation operation) ->
                    KvOperationRunner.run(editor, operation);
            case KvChange.Transact(var operations) ->
                    new Result.Applied<>(ConsulOperationRunner.run(editor, operations));
            case KvChange.Compact(long revision) -> compact(editor, revision);
            case KvChange.Grant(KvLeaseTerms terms) -> grant(editor, terms);
            case KvChange.Revoke revoke -> revoke(editor, revoke);
            case KvChange.Import batch -> new Result.Applied<>(KvImporter.apply(editor, batch));
        };
    }

    private static Result<Long> compact(KvEditor editor, long revision) {
        KvView view = editor.before();
        Result<Long> rejected =
                KvOperationRunner.checkRevision(
                        view, revision, view.historyStart() == 0 ? 0 : view.compactRevision() + 1);
        if (rejected != null) {
            return rejected;
        }
        editor.dropHistoryBefore(revision);
        return new Result.Applied<>(view.revision());
    }

    private static Result<KvLease> grant(KvEditor editor, KvLeaseTerms terms) {
        return editor.before().lease(terms.id()) == null
                ? new Result.Applied<>(editor.grant(terms))
                : new Result.Rejected<>(
                        KvError.LEASE_EXISTS, "Lease %x already exists".formatted(terms.id()));
    }

    private static Result<Long> revoke(KvEditor editor, KvChange.Revoke revoke) {
        KvLease lease = editor.before().lease(revoke.lease());
        if (lease == null || (revoke.serial() != 0 && revoke.serial() != lease.serial())) {
            return KvError.leaseNotFound(revoke.lease());
        }
        editor.revoke(lease);
        return new Result.Applied<>(editor.view().revision());
    }

    /// Jumps to the time in microseconds, which grows faster than any store's revision.
    private Result<?> skipRevisions(long timeMs) {
        long base = Math.max(timeMs * 1_000, state.baseRevision() + RESTORE_STEP);
        state = state.withBaseRevision(base);
        editAll(
                timeMs,
                editor -> {
                    editor.raiseRevision(Math.max(base, editor.before().revision() + RESTORE_STEP));
                    editor.restartHistory();
                });
        return Result.DONE;
    }

    private Result<?> removeNamespace(String namespace, long timeMs) {
        if (state.quotaBytes(namespace) > 0) {
            return new Result.Rejected<>(
                    Result.Kind.CONFLICT,
                    "Namespace '%s' still has keys or leases".formatted(namespace));
        }
        editAll(
                timeMs,
                editor -> {
                    if (editor.before().id().namespace().equals(namespace)) {
                        editor.restartHistory();
                    }
                });
        return Result.DONE;
    }

    private void editAll(long timeMs, Consumer<KvEditor> edit) {
        for (KvView view : state.sortedViews()) {
            KvEditor editor = new KvEditor(state, view, timeMs);
            edit.accept(editor);
            state = editor.finish();
        }
    }

    @Override
    @SuppressWarnings("ReferenceEquality")
    public void publish(long appliedOffset) {
        if (published != state) {
            published = state;
            observer.run();
        }
    }

    @Override
    public void snapshot(SnapshotSink sink) {
        frozenState().snapshot(sink);
    }

    @Override
    public FrozenState frozenState() {
        KvState frozen = state;
        return sink -> KvSnapshotCodec.write(frozen, sink);
    }

    @Override
    public void restore(int version, StoredInput section) {
        Check.that(
                version == KvSnapshotCodec.VERSION,
                "key-value snapshot has unsupported version %d",
                version);
        state = KvSnapshotCodec.read(new FieldReader(section));
    }

    @Override
    public int snapshotVersion() {
        return KvSnapshotCodec.VERSION;
    }

    @Override
    public long digest() {
        CRC32C crc = new CRC32C();
        snapshot(crc::update);
        return crc.getValue();
    }
}
