package io.mainstay.keyspace.rules;

import io.mainstay.common.collection.CountedTree;
import io.mainstay.keyspace.api.BlockingWait;
import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.ChannelReceivers;
import io.mainstay.keyspace.api.CommandFlag;
import io.mainstay.keyspace.api.CommandSpec;
import io.mainstay.keyspace.api.HashSlots;
import io.mainstay.keyspace.api.RedisCommands;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.api.ScriptCall;
import io.mainstay.keyspace.view.ClusterClients;
import io.mainstay.keyspace.view.KeyEntry;
import io.mainstay.keyspace.view.Keyspace;
import io.mainstay.keyspace.view.ListValue;
import io.mainstay.keyspace.view.PoppedElements;
import io.mainstay.keyspace.view.SortedSetValue;
import io.mainstay.keyspace.view.StreamValue;
import io.mainstay.keyspace.view.Value;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Supplier;

/// Runs one request: a command, a script or a transaction. The reply, the resulting [#keyspace] and
/// the [#events] depend only on the constructor's arguments and the request.
///
/// A command that fails has no effect, and its script or transaction continues. A request that
/// exceeds a limit on work, reply size or memory is undone as a whole.
public final class Execution extends KeyspaceEditor {

    public static final int MAX_REPLY_BYTES = 64 << 20;
    public static final String OUT_OF_MEMORY =
            "OOM command not allowed when used memory > 'maxmemory'.";

    /// How far a request that started below the memory limit may end above it.
    private static final int MAX_OVERSHOOT_BYTES = 16 << 20;

    /// Commands that inspect a key without using it.
    private static final Set<String> NO_TOUCH_COMMANDS =
            Set.of(
                    "exists",
                    "type",
                    "ttl",
                    "pttl",
                    "expiretime",
                    "pexpiretime",
                    "object|encoding",
                    "object|refcount",
                    "object|freq",
                    "memory|usage");

    private static final int MAX_USED_KEYS = 16_384;
    private static final ClusterClients NO_CLIENTS = ClusterClients.empty(true);

    /// A key that a command has found in a database with LRU or LFU eviction.
    public record UsedKey(int database, int hash, int usage) {}

    /// A key that a script has read, with its token for [#isModifiedSince].
    public record ScriptRead(int database, byte[] key, long token) {}

    /// More reads are not collected.
    public static final int MAX_SCRIPT_READS = 1_024;

    private final List<ScriptRead> scriptReads = new ArrayList<>();
    private @Nullable ScriptCallLog scriptCalls;
    private boolean isInScript;
    private int slot = HashSlots.ANY;
    private final long maxBytes;
    private final List<UsedKey> usedKeys = new ArrayList<>();
    private ClusterClients clients = NO_CLIENTS;
    private @Nullable ReceiverCounter receiverCounter;
    private final List<PoppedElements> popped = new ArrayList<>();
    private boolean touchesKeys = true;
    private boolean isInTouchingCommand;

    private boolean isResp3;
    private boolean isReadOnly;
    private long randomState;
    private boolean hasWritten;
    private boolean mayBlock;
    private boolean isInReadCommand;
    private List<ChannelReceivers> receivers = List.of();
    private int hits;
    private int misses;
    private @Nullable BlockingWait blockingWait;
    private @Nullable RuntimeException internalError;

    /// @param maxBytes the memory limit of the whole keyspace
    public Execution(
            Keyspace keyspace,
            String namespace,
            int database,
            boolean isResp3,
            long timeMs,
            long randomSeed,
            long maxBytes,
            Budget budget) {
        super(keyspace, namespace, database, timeMs, budget);
        this.isResp3 = isResp3;
        this.randomState = mix(randomSeed);
        this.maxBytes = maxBytes;
    }

    /// Runs a command, which may leave a [#blockingWait].
    public Reply execute(byte[][] args) {
        CommandSpec spec = commands().find(args);
        return spec == null ? commands().rejection(args) : execute(spec, args);
    }

    /// Like [#execute(byte[][])], for a command that has been looked up.
    public Reply execute(CommandSpec spec, byte[][] args) {
        mayBlock = spec.has(CommandFlag.BLOCKING);
        if (hasLevel6()) {
            budget().allowBulkWork(isScript(spec));
        }
        return atomically(() -> call(spec, args));
    }

    /// Runs the commands of a transaction, and returns the array of their replies or one error.
    public Reply executeAll(List<byte[][]> commands) {
        mayBlock = false;
        if (hasLevel6()) {
            budget().allowBulkWork(
                            commands.stream().map(commands()::find).anyMatch(Execution::isScript));
        }
        return atomically(() -> callAll(commands));
    }

    private static boolean isScript(@Nullable CommandSpec spec) {
        return spec != null && spec.family().equals("scripting");
    }

    private Reply callAll(List<byte[][]> commands) {
        boolean isFull = isOverMemoryLimit();
        List<Reply> replies = new ArrayList<>(commands.size());
        for (byte[][] args : commands) {
            CommandSpec spec = commands().find(args);
            if (isFull && spec != null && spec.has(CommandFlag.DENY_OOM)) {
                throw new ExecutionAbortedException(
                        "EXECABORT Transaction discarded because of: " + OUT_OF_MEMORY);
            }
            replies.add(spec == null ? commands().rejection(args) : call(spec, args));
        }
        return new Reply.Array(replies);
    }

    private Reply atomically(Supplier<Reply> request) {
        Savepoint start = savepoint();
        blockingWait = null;
        hasWritten = false;
        String error;
        try {
            Reply reply = request.get();
            requireReplyFits(ReplySize.of(reply), budget().maxReplyBytes());
            return reply;
        } catch (ExecutionAbortedException e) {
            error = String.valueOf(e.getMessage());
        } catch (RuntimeException e) {
            // Every replica fails alike, so a bug costs one request instead of the raft group.
            internalError = e;
            error = "ERR internal error; the command had no effect";
        }
        rollBack(start);
        blockingWait = null;
        popped.clear();
        return new Reply.Failure(error);
    }

    /// Runs a command as a part of the request.
    ///
    /// @throws ExecutionAbortedException if the request exceeds a limit
    public Reply call(CommandSpec spec, byte[][] args) {
        long argumentBytes = 0;
        for (byte[] argument : args) {
            argumentBytes += argument.length;
        }
        budget().chargeReads(args.length);
        budget().chargeCopy(argumentBytes);
        if (scriptCalls != null && isInScript) {
            scriptCalls.add(database(), args);
        } else if (scriptCalls != null && isScript(spec)) {
            scriptCalls.onScript();
        }
        boolean isWrite = spec.has(CommandFlag.WRITE);
        if (!isPermitted(spec)) {
            return new Reply.Failure(
                    "NOPERM this user has no permissions to run the '" + spec.name() + "' command");
        }
        // As in Redis, the memory limit does not stop a request halfway.
        if (spec.has(CommandFlag.DENY_OOM) && !hasWritten && isOverMemoryLimit()) {
            return new Reply.Failure(OUT_OF_MEMORY);
        }
        Savepoint start = savepoint();
        isInReadCommand = spec.isRead();
        isInScript |= isScript(spec);
        isInTouchingCommand = touchesKeys && !NO_TOUCH_COMMANDS.contains(spec.name());
        try {
            SlotGuard.requireCommandIn(slot, spec, args);
            Reply reply = spec.handler().run(this, new Arguments(args));
            if (isWrite && version() != start.version()) {
                onWrite(args);
            }
            return reply;
        } catch (CommandException e) {
            rollBack(start);
            popped.clear();
            budget().chargeWrites(args.length);
            return e.reply();
        } finally {
            isInReadCommand = false;
            isInTouchingCommand = false;
            isInScript &= !isScript(spec);
        }
    }

    private void onWrite(byte[][] args) {
        hasWritten = true;
        addToDigest(Arrays.deepHashCode(args));
        // A cache is always at its limit, and must take the largest value with its overhead.
        long overshootBytes =
                hasLevel6() ? budget().maxRequestBytes() + (1L << 20) : MAX_OVERSHOOT_BYTES;
        if (addedBytes() > 0 && usedBytes() - overshootBytes > maxBytes) {
            throw new ExecutionAbortedException(OUT_OF_MEMORY);
        }
    }

    public static void requireReplyFits(long bytes) {
        requireReplyFits(bytes, MAX_REPLY_BYTES);
    }

    private static void requireReplyFits(long bytes, int maxBytes) {
        if (bytes > maxBytes) {
            throw new ExecutionAbortedException(
                    "ERR reply exceeds the limit of "
                            + maxBytes
                            + " bytes, and the command had no effect; read a smaller range");
        }
    }

    @Override
    public @Nullable KeyEntry entry(byte[] key) {
        SlotGuard.requireKeyIn(slot, key);
        KeyEntry entry = super.entry(key);
        if (isInReadCommand) {
            hits += entry == null ? 0 : 1;
            misses += entry == null ? 1 : 0;
            if (isInScript && changedKeys() != null && scriptReads.size() < MAX_SCRIPT_READS) {
                scriptReads.add(
                        new ScriptRead(
                                database(), key, (baseVersion() << 1) | (entry == null ? 0 : 1)));
            }
        }
        if (entry != null && isInTouchingCommand) {
            entry.onLocalUse(timeMs());
            if (policy().tracksUsage() && usedKeys.size() < MAX_USED_KEYS) {
                usedKeys.add(new UsedKey(database(), entry.hash(), entry.usage()));
            }
        }
        return entry;
    }

    /// Returns false inside a script or transaction, where a blocking command times out at once.
    public boolean mayBlock() {
        return mayBlock;
    }

    /// Records what the command waits for, if it may block, and returns the timeout reply.
    public Reply block(List<byte[]> keys, String type, long timeoutMs, byte[][] retry) {
        return block(keys, type, timeoutMs, retry, new byte[0]);
    }

    /// See [BlockingWait] for the parameters.
    public Reply block(
            List<byte[]> keys, String type, long timeoutMs, byte[][] retry, byte[] group) {
        if (mayBlock) {
            blockingWait =
                    new BlockingWait(
                            keys.stream().map(Bytes::new).distinct().toList(),
                            type,
                            timeoutMs,
                            retry,
                            group);
        }
        return Reply.NULL_ARRAY;
    }

    public @Nullable BlockingWait blockingWait() {
        return blockingWait;
    }

    /// Returns whether a blocked command would complete now. Changes nothing.
    public boolean isReady(BlockingWait wait) {
        boolean hasCandidate = false;
        for (Bytes key : wait.keys()) {
            KeyEntry entry = selected().entries().get(key.array(), hash(key.array()));
            hasCandidate |= entry != null && entry.value().typeName().equals(wait.type());
        }
        // XREADGROUP also completes, with an error, when its stream is gone.
        if (!wait.type().equals("stream")
                || (!hasCandidate && new Arguments(wait.retry()).name().equals("xread"))) {
            return hasCandidate;
        }
        Savepoint start = savepoint();
        execute(wait.retry());
        rollBack(start);
        return blockingWait == null;
    }

    /// Returns the exception behind an "internal error" reply, for the caller to log.
    public @Nullable RuntimeException internalError() {
        return internalError;
    }

    public boolean isOverMemoryLimit() {
        return usedBytes() > maxBytes;
    }

    /// Lets the rest of the request write at the memory limit, as it may after its first write.
    public void admitWrites() {
        hasWritten = true;
    }

    public boolean isPermitted(CommandSpec spec) {
        return !isReadOnly || !(spec.has(CommandFlag.WRITE) || spec.has(CommandFlag.PUBSUB));
    }

    public boolean isResp3() {
        return isResp3;
    }

    public void setResp3(boolean value) {
        isResp3 = value;
    }

    public boolean isReadOnly() {
        return isReadOnly;
    }

    /// Rejects writes and PUBLISH with `NOPERM`, also inside scripts and transactions.
    public void setReadOnly(boolean value) {
        isReadOnly = value;
    }

    /// Rejects commands on the keys of other [HashSlots].
    public Execution confineTo(int onlySlot) {
        slot = onlySlot;
        return this;
    }

    /// Whether the namespace is split.
    public boolean isConfined() {
        return slot != HashSlots.ANY;
    }

    public void setClients(ClusterClients current) {
        clients = current;
        returnable().setIndex(current.returnable());
    }

    /// Whether commands have the behaviour of format level 6.
    public boolean hasLevel6() {
        return clients.hasLevel6();
    }

    public CommandTable commands() {
        return RedisCommands.table(hasLevel6());
    }

    public void setTouchesKeys(boolean value) {
        touchesKeys = value;
    }

    /// They are collected along with the [changed keys][#collectChangedKeys].
    public List<ScriptRead> scriptReads() {
        return scriptReads;
    }

    public void collectScriptCalls(long maxBytes) {
        scriptCalls = new ScriptCallLog(maxBytes);
    }

    public List<ScriptCall> scriptCalls() {
        return scriptCalls == null ? List.of() : scriptCalls.calls();
    }

    public List<UsedKey> usedKeys() {
        return usedKeys;
    }

    /// Records what a blocking command is about to take from an existing list or sorted set.
    public void beforePop(
            byte[] key, long count, boolean isFromEnd, byte @Nullable [] target, boolean isToEnd) {
        if (recordsPops()) {
            KeyEntry entry = Objects.requireNonNull(super.entry(key));
            int size = entry.value().size();
            int taken = (int) Math.min(count, size);
            int from = isFromEnd ? size - taken : 0;
            budget().charge(4L * taken);
            Value elements =
                    entry.value() instanceof ListValue list
                            ? new ListValue(
                                    CountedTree.of(list.elements().slice(from, from + taken)))
                            : SortedSetValue.of(
                                    ((SortedSetValue) entry.value())
                                            .byRank()
                                            .slice(from, from + taken));
            popped.add(
                    new PoppedElements(
                            key,
                            elements,
                            isFromEnd,
                            entry.deadlineMs(),
                            version(),
                            entry.version(),
                            target,
                            isToEnd));
        }
    }

    /// Whether the command's elements can return if its client does not receive them.
    public boolean recordsPops() {
        return mayBlock && hasLevel6();
    }

    /// Records what `XREADGROUP` is about to deliver from an existing stream.
    public void beforeDelivery(byte[] key, StreamValue delivery) {
        KeyEntry entry = Objects.requireNonNull(super.entry(key));
        popped.add(
                new PoppedElements(
                        key,
                        delivery,
                        false,
                        entry.deadlineMs(),
                        version(),
                        entry.version(),
                        null,
                        false));
    }

    /// Returns the elements of a blocking command; none if it has failed.
    public List<PoppedElements> popped() {
        return popped;
    }

    /// Returns the reply to PUBLISH.
    public Reply receiversOf(byte[] channel, boolean isSharded) {
        if (!hasLevel6()) {
            return new Reply.ReceiverCount(new Bytes(channel), isSharded);
        }
        if (receiverCounter == null) {
            receiverCounter = new ReceiverCounter(clients.subscribers(), namespace());
        }
        return Reply.of(receiverCounter.count(channel, isSharded));
    }

    public void setReceivers(List<ChannelReceivers> counted) {
        receivers = counted;
    }

    /// Returns the result of PUBLISH for a script, which is 0 for a channel that was not counted.
    public int receiverCount(Reply.ReceiverCount published) {
        for (ChannelReceivers each : receivers) {
            budget().chargeLookup(each.channel());
            if (each.isSharded() == published.isSharded()
                    && Arrays.equals(each.channel(), published.channel().array())) {
                return each.count();
            }
        }
        return 0;
    }

    public long nextRandom() {
        randomState += 0x9e3779b97f4a7c15L;
        return mix(randomState);
    }

    public int nextRandom(int bound) {
        return Math.floorMod(nextRandom(), bound);
    }

    /// Returns the number of keys that read commands found.
    public int hits() {
        return hits;
    }

    public int misses() {
        return misses;
    }
}
