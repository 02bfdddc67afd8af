package io.mainstay.keyspace.state;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.StoredInput;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.EvictionPolicy;
import io.mainstay.keyspace.api.HashSlots;
import io.mainstay.keyspace.api.KeyspaceEvent;
import io.mainstay.keyspace.api.RedisCommands;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.command.KeyspaceCommand;
import io.mainstay.keyspace.command.KeyspaceCommand.Execute;
import io.mainstay.keyspace.command.KeyspaceCommand.ExecuteWithin;
import io.mainstay.keyspace.command.KeyspaceCommand.Expire;
import io.mainstay.keyspace.command.KeyspaceCommand.Initialize;
import io.mainstay.keyspace.command.KeyspaceCommand.RemoveNamespace;
import io.mainstay.keyspace.command.KeyspaceCommand.SetLimit;
import io.mainstay.keyspace.command.KeyspaceCommand.SetNotifyFlags;
import io.mainstay.keyspace.command.KeyspaceCommand.SetPolicy;
import io.mainstay.keyspace.command.KeyspaceCommand.Verification;
import io.mainstay.keyspace.rules.Budget;
import io.mainstay.keyspace.rules.Execution;
import io.mainstay.keyspace.view.ClusterClients;
import io.mainstay.keyspace.view.KeyEntry;
import io.mainstay.keyspace.view.Keyspace;
import io.mainstay.keyspace.view.PopTicket;
import io.mainstay.keyspace.view.StreamValue;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// The state machine of all keys. Every replica runs every command and script, so their behaviour is
/// part of the log's format.
public final class KeyspaceMachine implements StateMachine<KeyspaceCommand, CommandOutcome> {
    /// Version 1 is a keyspace below format level 6, and version 2 one without slot claims.
    private static final int SNAPSHOT_VERSION = 3;

    /// Bounds the replaced values and the messages that earlier commands leave in the heap.
    private static final long STEPS_PER_PUBLISH = 1_000_000;

    private static final CommandOutcome OK = CommandOutcome.of(Reply.OK);

    private long sequence;
    private long nowMs;
    private MemorySettings memory = KeyspaceState.INITIAL.memory();
    private Keyspace keyspace = KeyspaceState.INITIAL.keyspace();

    private final ClusterClientEditor editor = new ClusterClientEditor(this);
    private final SlotMoveEditor moves = new SlotMoveEditor(this);
    private volatile boolean reportsChangedKeys;
    private volatile boolean reportsStreams;
    private volatile BooleanSupplier isMonitored = () -> false;
    private final long maxEffectBytes;
    private AppliedEffects effects;
    private long publishedOffset = -1;

    /// The last entry during which a view was published. That view may include some of its commands.
    private long partlyPublishedOffset = -1;

    /// Whether no command has followed the last restore.
    private boolean isJustRestored;

    private volatile long allocatedBytes;
    private volatile KeyspaceState view = KeyspaceState.INITIAL;
    private volatile Consumer<AppliedEffects> observer = _ -> {};

    /// @param maxEffectBytes see [AppliedEffects]; it has no influence on the state
    public KeyspaceMachine(long maxEffectBytes) {
        this.maxEffectBytes = maxEffectBytes;
        this.effects = new AppliedEffects(maxEffectBytes);
    }

    /// Returns the last published state. Any thread.
    public KeyspaceState view() {
        return view;
    }

    /// Sets the callback that runs on the apply thread once [#view] includes the effects' commands.
    public void observe(Consumer<AppliedEffects> newObserver) {
        observer = newObserver;
    }

    /// Sets whether effects name the changed keys. Any thread.
    public void setReportsChangedKeys(boolean value) {
        reportsChangedKeys = value;
    }

    public boolean reportsChangedKeys() {
        return reportsChangedKeys;
    }

    /// Makes outcomes list the commands of scripts while the condition holds. Any thread.
    public void reportScriptCallsWhile(BooleanSupplier condition) {
        isMonitored = condition;
    }

    public boolean reportsScriptCalls() {
        return isMonitored.getAsBoolean();
    }

    /// Makes effects include the changed streams from now on. Any thread.
    public void reportStreams() {
        reportsStreams = true;
    }

    @Override
    public MachineId id() {
        return MachineId.KEYSPACE;
    }

    @Override
    public KeyspaceCommand decode(int version, ByteBuffer command) {
        return EncodedCommand.decode(KeyspaceCommand.CODEC, version, command);
    }

    @Override
    public boolean isCheapToApply(ByteBuffer command) {
        try {
            return CheapCommands.isCheap(
                    decode(FormatLevel.NEWEST, command.duplicate()), keyspace, memory.maxBytes());
        } catch (RuntimeException _) {
            // The apply thread reports a command of a later release.
            return false;
        }
    }

    @Override
    public Applied<CommandOutcome> apply(long offset, long timeMs, KeyspaceCommand command) {
        isJustRestored = false;
        if (sequence == 0 && command instanceof KeyspaceCommand.MoveStep) {
            // The first command must set the seed.
            return Applied.of(CommandOutcome.MOVED);
        }
        if (!(command instanceof Verification)) {
            if (effects.totalSteps() > STEPS_PER_PUBLISH) {
                publishWithin(offset);
            }
            sequence++;
            nowMs = timeMs;
        }
        CommandOutcome outcome = OK;
        switch (command) {
            case KeyspaceCommand.OnNamespace request -> outcome = serve(request, 0, HashSlots.ANY);
            case KeyspaceCommand.Routed routed ->
                    outcome = serve(routed.command(), routed.epoch(), routed.slot());
            case KeyspaceCommand.MoveStep step ->
                    outcome = CommandOutcome.of(moves.apply(step, sequence));
            case KeyspaceCommand.Evict(long limitBytes) ->
                    evictWhile(() -> keyspace.usedBytes() > limitBytes, _ -> true);
            case KeyspaceCommand.InitializeAtLevel6(Initialize initialize, int master) -> {
                initialize(initialize);
                if (sequence == 1) {
                    editor.clients = ClusterClients.empty(true).withMaster(master);
                }
            }
            case KeyspaceCommand.SetMaster(int node) ->
                    editor.clients = editor.clients.withMaster(node);
            case KeyspaceCommand.ReleaseTickets release -> editor.release(release);
            case KeyspaceCommand.SetSubscribers subscribers ->
                    outcome = editor.setSubscribers(subscribers);
            case KeyspaceCommand.DropClients drop -> editor.drop(drop);
            case KeyspaceCommand.RecordReads sample -> recordReads(sample);
            case Initialize initialize -> initialize(initialize);
            case Expire(int maxKeys) -> expire(maxKeys);
            case SetLimit(boolean isAutomatic, long bytes) ->
                    memory = memory.withLimit(isAutomatic, bytes);
            case KeyspaceCommand.UseSharedLimit _ -> memory = memory.withSharedLimit();
            case Verification verification ->
                    effects.add(offset, timeMs, verification, frozenState());
        }
        if (offset <= publishedOffset) {
            // A rebuild repeats entries whose effects and replies are delivered.
            effects = new AppliedEffects(maxEffectBytes);
            return Applied.of(OK);
        }
        if (offset == partlyPublishedOffset && sequence <= view.sequence()) {
            // A rebuild repeats a command whose effects are delivered, but not its reply.
            effects = effects.successorInBatch();
        }
        return Applied.of(outcome);
    }

    private CommandOutcome serve(KeyspaceCommand.OnNamespace request, long epoch, int slot) {
        if (moves.claimOf(request.namespace()).epoch() != epoch) {
            return CommandOutcome.MOVED;
        }
        return switch (request) {
            case Execute execute -> run(execute, begin(execute, Long.MAX_VALUE).confineTo(slot));
            case ExecuteWithin(long limitBytes, Execute execute) ->
                    run(execute, begin(execute, limitBytes).confineTo(slot));
            case KeyspaceCommand.ExecuteScript(long limitBytes, Execute execute) -> {
                Execution execution = begin(execute, limitBytes).confineTo(slot);
                execution.budget().allowLargeScript();
                yield run(execute, execution);
            }
            case KeyspaceCommand.Pop pop -> editor.pop(pop, sequence);
            case SetPolicy(String namespace, int database, EvictionPolicy policy) -> {
                memory = memory.withPolicy(new DatabaseId(namespace, database), policy);
                yield OK;
            }
            case SetNotifyFlags(String namespace, int flags) -> {
                Execution execution = beginMaintenance(new DatabaseId(namespace, 0));
                execution.setNotifyFlags(flags);
                commit(execution);
                yield OK;
            }
            case RemoveNamespace(String namespace) -> removeNamespace(namespace);
        };
    }

    /// Publishes between two commands of a batch, which may hold any number of large scripts. The
    /// batch is committed, and each command is atomic by itself, so readers may see this state.
    private void publishWithin(long offset) {
        partlyPublishedOffset = offset;
        publish(offset - 1, effects.successorInBatch());
    }

    private void initialize(Initialize command) {
        if (sequence == 1) {
            keyspace = Keyspace.empty(command.seed0(), command.seed1());
            memory = memory.withLimit(true, command.limitBytes());
        }
    }

    private void recordReads(KeyspaceCommand.RecordReads sample) {
        Execution execution =
                beginMaintenance(new DatabaseId(sample.namespace(), sample.database()));
        sample.reads().forEach(reads -> execution.recordReads(reads.keyHash(), reads.count()));
        commit(execution);
    }

    /// Evicts keys if necessary, and prepares a client's command.
    Execution begin(Execute command, long sharedLimitBytes) {
        long limitBytes = Math.min(sharedLimitBytes, memory.maxBytes());
        String namespace = command.namespace();
        long maxBytes = limitBytes;
        boolean hasQuota = command.quotaBytes() < maxBytes;
        if (hasQuota) {
            evictWhile(
                    () -> keyspace.namespace(namespace).usedBytes() > command.quotaBytes(),
                    database -> database.namespace().equals(namespace));
        }
        evictWhile(() -> keyspace.usedBytes() > limitBytes, _ -> true);
        if (hasQuota) {
            long others = keyspace.usedBytes() - keyspace.namespace(namespace).usedBytes();
            maxBytes = Math.min(maxBytes, others + command.quotaBytes());
        }
        return configure(
                new Execution(
                        keyspace,
                        namespace,
                        command.database(),
                        command.isResp3(),
                        nowMs,
                        randomSeed(),
                        maxBytes,
                        Budget.forHeap(memory.smallestHeapBytes())));
    }

    private Execution configure(Execution execution) {
        execution.setClients(editor.clients);
        if (editor.clients.hasLevel6()) {
            execution.setPolicies(memory.policiesOf(execution.namespace()));
        }
        if (reportsChangedKeys) {
            execution.collectChangedKeys();
        }
        return execution;
    }

    CommandOutcome run(Execute command, Execution execution) {
        if (reportsScriptCalls()) {
            execution.collectScriptCalls(effects.freeScriptCallBytes());
        }
        CommandOutcome outcome = CommandOutcome.run(command, execution);
        for (Execution.UsedKey used : execution.usedKeys()) {
            execution.select(used.database());
            execution.recordReads(used.hash(), 1);
        }
        commit(execution);
        editor.serve(execution.events());
        return effects.retain(outcome, execution.budget().used());
    }

    private long randomSeed() {
        return (nowMs << 20) + sequence;
    }

    private void evictWhile(BooleanSupplier isFull, Predicate<DatabaseId> isEligible) {
        EvictionSampler sampler = new EvictionSampler(randomSeed());
        while (isFull.getAsBoolean()) {
            DatabaseId database = EvictionSampler.chooseDatabase(keyspace, memory, isEligible);
            if (database == null) {
                return;
            }
            Execution execution = beginMaintenance(database);
            if (execution.expireDue(1) == 0) {
                KeyEntry victim =
                        sampler.chooseKey(database.in(keyspace), memory.policyOf(database), nowMs);
                Check.that(
                        execution.evict(victim.key(), victim.version()),
                        "a sampled key does not exist");
                effects.evictedKeys().merge(database, 1L, Long::sum);
            }
            commit(execution);
            editor.serve(execution.events());
        }
    }

    private void expire(int maxKeys) {
        List<DatabaseId> due = new ArrayList<>();
        for (String namespace : keyspace.namespaceNames()) {
            for (int number = 0; number < RedisCommands.DATABASES; number++) {
                DatabaseId database = new DatabaseId(namespace, number);
                if (database.in(keyspace).nextDeadlineMs() < nowMs) {
                    due.add(database);
                }
            }
        }
        for (DatabaseId database : due) {
            Execution execution = beginMaintenance(database);
            execution.expireDue(Math.ceilDiv(maxKeys, due.size()));
            commit(execution);
            editor.serve(execution.events());
        }
    }

    private CommandOutcome removeNamespace(String namespace) {
        long keys = 0;
        for (int number = 0; number < RedisCommands.DATABASES; number++) {
            keys += keyspace.namespace(namespace).database(number).size();
        }
        if (keys > 0) {
            return CommandOutcome.of(
                    new Reply.Failure(
                            "ERR namespace '%s' still has data (Redis keys: %d)"
                                    .formatted(namespace, keys)));
        }
        keyspace = keyspace.withoutNamespace(namespace);
        memory = memory.withoutNamespace(namespace);
        return OK;
    }

    Execution beginMaintenance(DatabaseId database) {
        return begin(database, Long.MAX_VALUE, new Budget(Long.MAX_VALUE));
    }

    /// Starts a blocked client's command.
    Execution beginForClient(DatabaseId database, long maxBytes) {
        return begin(database, maxBytes, Budget.forHeap(memory.smallestHeapBytes()));
    }

    private Execution begin(DatabaseId database, long maxBytes, Budget budget) {
        return configure(
                new Execution(
                        keyspace,
                        database.namespace(),
                        database.number(),
                        false,
                        nowMs,
                        0,
                        maxBytes,
                        budget));
    }

    @Nullable KeyEntry liveEntry(DatabaseId database, byte[] key) {
        return database.liveEntry(keyspace, key, nowMs);
    }

    MemorySettings memory() {
        return memory;
    }

    Keyspace keyspace() {
        return keyspace;
    }

    void replace(Keyspace newKeyspace, MemorySettings newMemory) {
        keyspace = newKeyspace;
        memory = newMemory;
    }

    void onFenced(String namespace) {
        editor.abandonUnclaimed(namespace);
        effects.fencedNamespaces().add(namespace);
    }

    long nowMs() {
        return nowMs;
    }

    void onWoken(PopTicket.Id ticket) {
        effects.wokenTickets().add(ticket);
    }

    void commit(Execution execution) {
        keyspace = execution.keyspace();
        editor.clients = editor.clients.with(execution.returnable().index());
        effects.add(execution);
        if (reportsStreams) {
            execution.events().forEach(this::reportStream);
        }
    }

    private void reportStream(KeyspaceEvent event) {
        if (event instanceof KeyspaceEvent.KeyReady(String namespace, int number, Bytes key)) {
            DatabaseId database = new DatabaseId(namespace, number);
            if (liveEntry(database, key.array()) instanceof KeyEntry entry
                    && entry.value() instanceof StreamValue) {
                effects.streams().add(new AppliedEffects.StreamState(database, entry));
            }
        }
    }

    @Override
    public boolean isPublishDue() {
        return effects.replySteps > STEPS_PER_PUBLISH;
    }

    @Override
    public void publish(long appliedOffset) {
        // The view must not go back during a rebuild.
        if (appliedOffset >= partlyPublishedOffset) {
            publish(appliedOffset, new AppliedEffects(maxEffectBytes));
        }
    }

    private void publish(long appliedOffset, AppliedEffects next) {
        AppliedEffects published = effects;
        published.hasSkippedEntries = isJustRestored && appliedOffset > publishedOffset;
        isJustRestored = false;
        effects = next;
        publishedOffset = appliedOffset;
        view = frozenState();
        allocatedBytes = allocatedBytes + published.totalSteps() * AppliedEffects.BYTES_PER_STEP;
        observer.accept(published);
    }

    @Override
    public long allocatedBytes() {
        return allocatedBytes;
    }

    @Override
    public void snapshot(SnapshotSink sink) {
        frozenState().snapshot(sink);
    }

    @Override
    public KeyspaceState frozenState() {
        return new KeyspaceState(sequence, nowMs, memory, keyspace, editor.clients, moves.claims);
    }

    @Override
    public void restore(int version, StoredInput section) {
        Check.that(
                version >= 1 && version <= SNAPSHOT_VERSION,
                "keyspace snapshot has unsupported version %d",
                version);
        KeyspaceState restored = KeyspaceState.read(new FieldReader(section), version > 1);
        sequence = restored.sequence();
        nowMs = restored.timeMs();
        memory = restored.memory();
        keyspace = restored.keyspace();
        editor.clients = restored.clients();
        moves.claims = restored.claims();
        effects = new AppliedEffects(maxEffectBytes);
        isJustRestored = true;
    }

    @Override
    public int snapshotVersion() {
        return SNAPSHOT_VERSION;
    }

    @Override
    public int writtenVersion() {
        if (!editor.clients.hasLevel6()) {
            return 1;
        }
        return moves.claims.isEmpty() ? 2 : SNAPSHOT_VERSION;
    }

    @Override
    public long digest() {
        return frozenState().fullDigest();
    }
}
