package io.mainstay.configuration.state;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.NamespaceName;
import io.mainstay.common.Result;
import io.mainstay.common.StoredInput;
import io.mainstay.configuration.api.DocumentWrite;
import io.mainstay.configuration.api.DocumentWrite.Effect;
import io.mainstay.configuration.api.NacosDefaultId;
import io.mainstay.configuration.api.NamespaceTitle;
import io.mainstay.configuration.command.DocumentCommand;
import io.mainstay.configuration.command.DocumentCommand.EndGray;
import io.mainstay.configuration.command.DocumentCommand.PromoteGray;
import io.mainstay.configuration.command.DocumentCommand.Publish;
import io.mainstay.configuration.command.DocumentCommand.PutTitle;
import io.mainstay.configuration.command.DocumentCommand.Remove;
import io.mainstay.configuration.command.DocumentCommand.RemoveNamespace;
import io.mainstay.configuration.command.DocumentCommand.Rollback;
import io.mainstay.configuration.command.DocumentCommand.SkipRevisions;
import io.mainstay.configuration.view.DocumentView;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.runtime.EncodedCommand;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.zip.CRC32C;

/// The state machine of all documents and namespace titles.
public final class DocumentMachine implements StateMachine<DocumentCommand, Result<DocumentWrite>> {
    private static final int MAX_TITLES = 10_000;

    private DocumentTable table = new DocumentTable();
    private boolean isDirty;
    private volatile DocumentView view = table.view();
    private volatile BiConsumer<DocumentView, DocumentView> observer = (_, _) -> {};

    /// Returns the last published view. Any thread.
    public DocumentView view() {
        return view;
    }

    /// Sets the callback that gets the previous and the new view, on the apply thread, once [#view] returns the new one.
    public void observe(BiConsumer<DocumentView, DocumentView> newObserver) {
        observer = newObserver;
    }

    @Override
    public MachineId id() {
        return MachineId.DOCUMENTS;
    }

    @Override
    public DocumentCommand decode(int version, ByteBuffer command) {
        return EncodedCommand.decode(DocumentCommand.CODEC, version, command);
    }

    @Override
    public Applied<Result<DocumentWrite>> apply(long offset, long timeMs, DocumentCommand command) {
        isDirty = true;
        return Applied.of(
                switch (command) {
                    case Publish(var drafts, var skipConflicts, var author, var bounds) ->
                            new DocumentChange(table, timeMs, author, bounds)
                                    .publish(drafts, skipConflicts, List.of());
                    case DocumentCommand.Replace(
                                    var drafts,
                                    var removals,
                                    var author,
                                    var bounds) ->
                            new DocumentChange(table, timeMs, author, bounds)
                                    .publish(drafts, false, removals);
                    case Remove(var key, var precondition, var author, var bounds) ->
                            new DocumentChange(table, timeMs, author, bounds)
                                    .remove(key, precondition);
                    case Rollback(
                                    var key,
                                    var revision,
                                    var precondition,
                                    var author,
                                    var bounds) ->
                            new DocumentChange(table, timeMs, author, bounds)
                                    .rollback(key, revision, precondition);
                    case EndGray(var key, var name, var author, var bounds, long ifRevision) ->
                            new DocumentChange(table, timeMs, author, bounds)
                                    .endGray(key, name, ifRevision);
                    case PromoteGray(var key, var name, var precondition, var author, var bounds) ->
                            new DocumentChange(table, timeMs, author, bounds)
                                    .promoteGray(key, name, precondition);
                    case PutTitle(var title) -> putTitle(title);
                    case RemoveNamespace(var namespace) -> removeNamespace(namespace);
                    case DocumentCommand.RecordNacosAliasUse _ -> recordNacosAliasUse(timeMs);
                    case DocumentCommand.SeparateNacosDefault separate ->
                            separateNacosDefault(separate);
                    case DocumentCommand.ReserveNacosDefault _ -> reserveNacosDefault();
                    case SkipRevisions _ -> {
                        table.raiseRevision(timeMs);
                        yield new Result.Applied<>(DocumentWrite.of(0, Effect.UPDATED));
                    }
                });
    }

    private Result<DocumentWrite> putTitle(NamespaceTitle title) {
        var titles = table.view().titleByNamespace();
        NamespaceTitle before = titles.get(title.namespace());
        if (title.equals(before)) {
            return new Result.Applied<>(DocumentWrite.of(0, Effect.UNCHANGED));
        }
        if (before == null && titles.size() >= MAX_TITLES) {
            return new Result.Rejected<>(
                    Result.Kind.LIMIT,
                    "Too many namespace titles (allowed: %d)".formatted(MAX_TITLES));
        }
        table.putTitle(title);
        return new Result.Applied<>(
                DocumentWrite.of(0, before == null ? Effect.CREATED : Effect.UPDATED));
    }

    private Result<DocumentWrite> recordNacosAliasUse(long timeMs) {
        if (!table.view().nacosDefaultId().isSeparate()) {
            table.setNacosDefaultId(new NacosDefaultId(false, timeMs));
        }
        return new Result.Applied<>(DocumentWrite.of(0, Effect.UPDATED));
    }

    private Result<DocumentWrite> reserveNacosDefault() {
        if (!table.view().isNacosAliasUsed()) {
            table.setNacosDefaultId(NacosDefaultId.SEPARATE);
        }
        return new Result.Applied<>(DocumentWrite.of(0, Effect.UPDATED));
    }

    private Result<DocumentWrite> separateNacosDefault(
            DocumentCommand.SeparateNacosDefault command) {
        DocumentView before = table.view();
        String namespace = NamespaceName.NACOS_DEFAULT;
        if (!command.isConfirmed() && !before.nacosDefaultId().isSeparate()) {
            if (before.isNacosAliasUsed()) {
                return new Result.Rejected<>(
                        Result.Kind.CONFLICT,
                        "The Nacos namespace id 'default' is in use as an alias of 'public'; its clients would no longer see their documents and services");
            }
            if (table.count(namespace) > 0 || before.titleByNamespace().get(namespace) != null) {
                return new Result.Rejected<>(
                        Result.Kind.CONFLICT,
                        "The Nacos namespace 'default' is stored as '%s', which already exists; both would share their data"
                                .formatted(namespace));
            }
        }
        Result<DocumentWrite> result =
                putTitle(new NamespaceTitle(namespace, command.title(), command.description()));
        if (result.isApplied()) {
            table.setNacosDefaultId(NacosDefaultId.SEPARATE);
        }
        return result;
    }

    private Result<DocumentWrite> removeNamespace(String namespace) {
        int count = table.count(namespace);
        if (count > 0) {
            return new Result.Rejected<>(
                    Result.Kind.CONFLICT,
                    "Namespace '%s' still has data (documents: %d)".formatted(namespace, count));
        }
        return new Result.Applied<>(
                DocumentWrite.of(
                        0, table.removeNamespace(namespace) ? Effect.REMOVED : Effect.UNCHANGED));
    }

    @Override
    public void publish(long appliedOffset) {
        if (isDirty) {
            isDirty = false;
            DocumentView before = view;
            view = table.view();
            observer.accept(before, view);
        }
    }

    @Override
    public void snapshot(SnapshotSink sink) {
        frozenState().snapshot(sink);
    }

    @Override
    public FrozenState frozenState() {
        DocumentView frozen = table.view();
        return sink -> DocumentSnapshotCodec.write(frozen, sink);
    }

    @Override
    public void restore(int version, StoredInput section) {
        Check.that(
                version >= DocumentSnapshotCodec.FIRST_VERSION
                        && version <= DocumentSnapshotCodec.VERSION,
                "document snapshot has unsupported version %d",
                version);
        table = new DocumentTable();
        isDirty = true;
        DocumentSnapshotCodec.read(version, new FieldReader(section), table);
    }

    @Override
    public int snapshotVersion() {
        return DocumentSnapshotCodec.VERSION;
    }

    @Override
    public long digest() {
        CRC32C crc = new CRC32C();
        snapshot(crc::update);
        return crc.getValue();
    }

    @Override
    public List<Long> unusedDigests() {
        DocumentMachine bootstrapped = new DocumentMachine();
        bootstrapped.reserveNacosDefault();
        return List.of(digest(), bootstrapped.digest());
    }
}
