package io.mainstay.keyspace.state;

import io.mainstay.common.FieldReader;
import io.mainstay.common.collection.CountedTree;
import io.mainstay.keyspace.api.HashSlots;
import io.mainstay.keyspace.api.RedisCommands;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.api.SlotSet;
import io.mainstay.keyspace.command.KeyspaceCommand;
import io.mainstay.keyspace.command.KeyspaceCommand.MoveStep;
import io.mainstay.keyspace.view.Database;
import io.mainstay.keyspace.view.FunctionLibrary;
import io.mainstay.keyspace.view.ImportCodec;
import io.mainstay.keyspace.view.KeyEntry;
import io.mainstay.keyspace.view.Keyspace;
import io.mainstay.keyspace.view.NamespaceData;
import io.mainstay.keyspace.view.ScriptCache;
import io.mainstay.keyspace.view.SlotClaim;
import io.mainstay.keyspace.view.SlotClaim.StagedImport;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/// Applies the [MoveStep]s at the source and at the target of a move. Confined to the apply thread.
final class SlotMoveEditor {
    private static final Reply SUPERSEDED =
            new Reply.Failure("ERR the import has been restarted or has ended");

    private final KeyspaceMachine machine;

    /// Shared with views, so each change copies it.
    SortedMap<String, SlotClaim> claims = Collections.emptySortedMap();

    SlotMoveEditor(KeyspaceMachine machine) {
        this.machine = machine;
    }

    SlotClaim claimOf(String namespace) {
        return claims.getOrDefault(namespace, SlotClaim.NOTHING);
    }

    private void put(String namespace, SlotClaim claim) {
        claims = new TreeMap<>(claims);
        claims.put(namespace, claim);
    }

    Reply apply(MoveStep step, long sequence) {
        SlotClaim claim = claimOf(step.namespace());
        StagedImport staged = claim.staged();
        return switch (step) {
            case KeyspaceCommand.RetainSlots retain -> retain(retain);
            case KeyspaceCommand.BeginImport(String namespace, long epoch) ->
                    Reply.array(
                            Reply.of(
                                    replaceImport(
                                            namespace,
                                            epoch,
                                            new StagedImport(
                                                    sequence, 0, List.of(), NamespaceData.EMPTY))),
                            Reply.of(machine.nowMs()));
            case KeyspaceCommand.CancelImport(String namespace, long epoch) ->
                    Reply.of(replaceImport(namespace, epoch, null));
            case KeyspaceCommand.ImportChunk chunk ->
                    staged == null || staged.attempt() != chunk.attempt()
                            ? SUPERSEDED
                            : stage(chunk, claim, staged);
            case KeyspaceCommand.FinishImport finish ->
                    staged == null || staged.attempt() != finish.attempt()
                            ? SUPERSEDED
                            : finish(finish, claim, staged.data());
        };
    }

    /// Starts or cancels an import unless it has ended, and returns its state.
    private long replaceImport(String namespace, long epoch, @Nullable StagedImport next) {
        SlotClaim claim = claimOf(namespace);
        if (epoch == claim.epoch()) {
            return MoveStep.FINISHED;
        }
        if (epoch < Math.max(claim.epoch(), claim.lastImportEpoch())
                || (epoch == claim.lastImportEpoch() && claim.staged() == null)) {
            return MoveStep.CANCELLED;
        }
        put(namespace, claim.withImport(epoch, next));
        return next == null ? MoveStep.CANCELLED : next.attempt();
    }

    private Reply stage(KeyspaceCommand.ImportChunk chunk, SlotClaim claim, StagedImport staged) {
        if (chunk.index() != staged.nextChunk()) {
            return chunk.index() < staged.nextChunk() ? Reply.OK : SUPERSEDED;
        }
        List<byte[]> partial = new ArrayList<>(staged.partial());
        partial.add(chunk.bytes());
        NamespaceData data = staged.data();
        if (chunk.endsRecord()) {
            Keyspace keyspace = machine.keyspace();
            long version = keyspace.version();
            FieldReader in = ImportCodec.readerOf(partial);
            while (in.hasMore()) {
                data = ImportCodec.apply(in, data, keyspace.hasher(), ++version);
            }
            machine.replace(keyspace.withVersion(version), machine.memory());
            partial.clear();
        }
        put(
                chunk.namespace(),
                claim.withImport(
                        claim.lastImportEpoch(),
                        new StagedImport(staged.attempt(), chunk.index() + 1, partial, data)));
        return Reply.OK;
    }

    private Reply finish(
            KeyspaceCommand.FinishImport finish, SlotClaim claim, NamespaceData imported) {
        String namespace = finish.namespace();
        machine.onFenced(namespace);
        Keyspace keyspace = machine.keyspace();
        // Fails every earlier watch, whichever group issued its token.
        long version = Math.max(keyspace.version(), finish.sourceVersion()) + 1;
        NamespaceData data =
                mergeScripts(keyspace.namespace(namespace), imported)
                        .withNotifyFlags(finish.notifyFlags());
        MemorySettings memory = machine.memory();
        for (int number = 0; number < RedisCommands.DATABASES; number++) {
            data =
                    data.withDatabase(
                            number,
                            union(data.database(number), imported.database(number))
                                    .withReplacedVersion(version));
            memory =
                    memory.withPolicy(
                            new DatabaseId(namespace, number), finish.policies().get(number));
        }
        machine.replace(keyspace.withNamespace(namespace, data, version), memory);
        put(
                namespace,
                new SlotClaim(
                        claim.lastImportEpoch(),
                        claim.slots().plus(finish.slots()),
                        claim.lastImportEpoch(),
                        null));
        return Reply.OK;
    }

    private static NamespaceData mergeScripts(NamespaceData own, NamespaceData imported) {
        ScriptCache scripts = own.scripts();
        for (ScriptCache.Script script : imported.scripts().scripts()) {
            scripts = scripts.with(script.sha(), script.source(), script.isPinned());
        }
        CountedTree<FunctionLibrary> libraries = imported.libraries();
        for (FunctionLibrary library : own.libraries()) {
            libraries = libraries.put(other -> other.name().compareTo(library.name()), library);
        }
        return own.withScripts(scripts).withLibraries(libraries);
    }

    private static Database union(Database own, Database imported) {
        if (own.size() == 0) {
            return imported;
        }
        Database all = own;
        for (KeyEntry entry : entriesOf(imported, _ -> true)) {
            all = all.with(all.entries().get(entry.key(), entry.hash()), entry);
        }
        return all;
    }

    private static List<KeyEntry> entriesOf(Database database, Predicate<KeyEntry> filter) {
        List<KeyEntry> found = new ArrayList<>();
        database.entries()
                .forEach(
                        entry -> {
                            if (filter.test(entry)) {
                                found.add(entry);
                            }
                        });
        return found;
    }

    private Reply retain(KeyspaceCommand.RetainSlots retain) {
        String namespace = retain.namespace();
        SlotClaim old = claims.getOrDefault(namespace, SlotClaim.EVERYTHING);
        if (retain.epoch() < Math.max(old.epoch(), old.lastImportEpoch())) {
            return Reply.OK;
        }
        SlotSet slots = retain.slots();
        if (retain.epoch() == old.epoch()) {
            slots = slots.intersect(old.slots());
        } else {
            machine.onFenced(namespace);
        }
        put(namespace, new SlotClaim(retain.epoch(), slots, old.lastImportEpoch(), null));
        if (slots.isEmpty()) {
            machine.replace(
                    machine.keyspace().withoutNamespace(namespace),
                    machine.memory().withoutNamespace(namespace));
        } else if (!slots.containsAll(old.slots())) {
            deleteOutside(namespace, slots);
        }
        return Reply.OK;
    }

    private void deleteOutside(String namespace, SlotSet slots) {
        Keyspace keyspace = machine.keyspace();
        NamespaceData data = keyspace.namespace(namespace);
        for (int number = 0; number < RedisCommands.DATABASES; number++) {
            Database database = data.database(number);
            for (KeyEntry entry :
                    entriesOf(database, each -> !slots.contains(HashSlots.of(each.key())))) {
                database = database.without(entry);
            }
            data = data.withDatabase(number, database);
        }
        machine.replace(
                keyspace.withNamespace(namespace, data, keyspace.version() + 1), machine.memory());
    }
}
