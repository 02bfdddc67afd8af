package io.mainstay.keyspace.service;

import io.mainstay.common.memory.HeapSize;
import io.mainstay.kernel.group.LargeCommands;
import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.CommandFlag;
import io.mainstay.keyspace.api.CommandSpec;
import io.mainstay.keyspace.api.KeyspaceSession;
import io.mainstay.keyspace.api.NamespaceDescription;
import io.mainstay.keyspace.api.NotifyFlags;
import io.mainstay.keyspace.api.RedisCommands;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.api.SubscriptionKind;
import io.mainstay.keyspace.api.TrackingOptions;
import io.mainstay.keyspace.command.KeyspaceCommand;
import io.mainstay.keyspace.command.KeyspaceCommand.Execute;
import io.mainstay.keyspace.command.KeyspaceCommand.Invocation;
import io.mainstay.keyspace.rules.Arguments;
import io.mainstay.keyspace.rules.Budget;
import io.mainstay.keyspace.rules.Execution;
import io.mainstay.keyspace.service.SessionOperation.Kind;
import io.mainstay.keyspace.state.CommandOutcome;
import io.mainstay.keyspace.state.KeyspaceState;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.IntFunction;
import java.util.function.Supplier;

/// Implements [KeyspaceSession]: turns commands and transactions into the operations of a
/// [SessionBackend]. That is the home group's replica until the namespace moves.
final class ClientSession implements KeyspaceSession {
    private static final Reply QUEUED = new Reply.Status("QUEUED");
    private static final CommandOutcome OK = CommandOutcome.of(Reply.OK);

    /// Each session may hold this much even while the node's buffers are full.
    static final int GUARANTEED_BYTES = 4 << 10;

    private static final int LOCAL_COMMAND_BYTES = 1 << 10;

    /// These need neither keys nor a quorum.
    private static final Set<String> LOCAL_COMMANDS = Set.of("ping", "echo", "select");

    private static final Set<String> TRANSACTION_COMMANDS =
            Set.of("multi", "exec", "discard", "watch", "unwatch");

    private final KeyspaceNode node;
    private final String namespace;
    private SessionBackend backend;
    private NamespaceDescription description;
    private PendingTransaction transaction = new PendingTransaction();
    private boolean isReadOnly;
    private boolean isResp3;
    private boolean cachesReads = true;
    private boolean touchesKeys = true;
    private boolean isClosed;

    ClientSession(KeyspaceServer server, String namespace, Executor loop, Listener listener) {
        this.node = server.home;
        this.namespace = namespace;
        this.description = new ReplicaDescription(node, namespace);
        IntFunction<SessionBackend> routing =
                database ->
                        new RoutingSession(server.connector, namespace, database, loop, listener);
        this.backend =
                server.isRouted(namespace)
                        ? routing.apply(0)
                        : new ReplicaSession(
                                node,
                                namespace,
                                0,
                                loop,
                                listener,
                                pending -> onMoved(routing, pending));
    }

    private void onMoved(IntFunction<SessionBackend> routing, List<SessionOperation> pending) {
        backend.close();
        backend = routing.apply(backend.database());
        pending.forEach(backend::add);
        if (isClosed) {
            backend.close();
        }
    }

    @Override
    public void execute(byte[][] arguments, Consumer<Reply> done) {
        if (isClosed) {
            return;
        }
        CommandSpec spec = RedisCommands.find(arguments);
        long bytes = SessionOperation.bytesOf(arguments);
        if (spec == null && isIdleTimeQuery(arguments)) {
            backend.add(
                    SessionOperation.ofRequest(
                            database -> new ShardRequest.IdleTime(database, arguments[2]),
                            bytes,
                            done));
        } else if (spec == null) {
            controlTransaction(arguments, done);
        } else if (isReadOnly && (spec.has(CommandFlag.WRITE) || spec.has(CommandFlag.PUBSUB))) {
            reject(noPermission(spec.name()), done);
        } else if (transaction.isOpen) {
            if (reserve(bytes, arguments, done)) {
                transaction.add(spec, arguments);
                reply(QUEUED, done);
            }
        } else if (bytes > GUARANTEED_BYTES && node.buffers.isFull()) {
            reply(ClusterErrors.NO_BUFFER, done);
        } else if (LOCAL_COMMANDS.contains(spec.name())) {
            addStep(bytes, database -> runWithoutKeys(database, arguments), done);
        } else {
            var operation = SessionOperation.ofCommand(spec, arguments, touchesKeys, done);
            boolean resp3 = isResp3;
            boolean readOnly = isReadOnly;
            List<Invocation> invocations = List.of(Invocation.of(arguments));
            operation.command =
                    database ->
                            new Execute(
                                    namespace,
                                    database,
                                    resp3,
                                    readOnly,
                                    node.host.quotaBytes(namespace),
                                    false,
                                    List.of(),
                                    invocations);
            operation.isCached = cachesReads;
            backend.add(operation);
        }
    }

    private boolean isIdleTimeQuery(byte[][] raw) {
        Arguments args = new Arguments(raw);
        return args.count() == 3
                && args.option(0).equals("OBJECT")
                && args.option(1).equals("IDLETIME")
                && !transaction.isOpen;
    }

    private static Reply noPermission(String command) {
        return new Reply.Failure(
                "NOPERM this user has no permissions to run the '" + command + "' command");
    }

    private CommandOutcome runWithoutKeys(int database, byte[][] arguments) {
        Execution execution =
                new Execution(
                        KeyspaceState.INITIAL.keyspace(),
                        namespace,
                        database,
                        false,
                        0,
                        0,
                        Long.MAX_VALUE,
                        new Budget(Budget.MAX_STEPS));
        Reply reply = execution.execute(arguments);
        return new CommandOutcome(reply, execution.database(), null);
    }

    private void controlTransaction(byte[][] arguments, Consumer<Reply> done) {
        String name = Bytes.latin1(arguments[0]).toLowerCase(Locale.ROOT);
        if (!TRANSACTION_COMMANDS.contains(name)) {
            reject(RedisCommands.rejection(arguments), done);
        } else if (name.equals("watch") != (arguments.length > 1)) {
            reject(
                    new Reply.Failure("ERR wrong number of arguments for '" + name + "' command"),
                    done);
        } else if (transaction.isOpen) {
            switch (name) {
                case "exec" -> exec(done);
                case "discard" -> discard(done);
                case "unwatch" -> executeLocal(() -> Reply.OK, done);
                default ->
                        reject(
                                new Reply.Failure(
                                        "ERR Command '"
                                                + name
                                                + "' not allowed inside a transaction"),
                                done);
            }
        } else {
            switch (name) {
                case "multi" -> {
                    transaction.isOpen = true;
                    reply(Reply.OK, done);
                }
                case "watch" -> watch(arguments, done);
                case "unwatch" -> discard(done);
                default ->
                        reply(
                                new Reply.Failure(
                                        "ERR " + name.toUpperCase(Locale.ROOT) + " without MULTI"),
                                done);
            }
        }
    }

    /// Adds bytes to the transaction, or rejects the command and returns false.
    private boolean reserve(long bytes, byte[][] arguments, Consumer<Reply> done) {
        long total = transaction.bytes + bytes;
        if (total > LargeCommands.MAX_BYTES) {
            reject(ClusterErrors.tooLarge(LargeCommands.MAX_BYTES), done);
            return false;
        }
        if (isClosed || (total > GUARANTEED_BYTES && node.buffers.isFull())) {
            reject(ClusterErrors.NO_BUFFER, done);
            return false;
        }
        transaction.bytes = total;
        long padding =
                Arrays.stream(arguments).mapToLong(each -> HeapSize.paddingOf(each.length)).sum();
        transaction.paddingBytes += padding;
        node.buffers.add(bytes + padding);
        return true;
    }

    @Override
    public long transactionBytes() {
        return transaction.bytes;
    }

    private PendingTransaction takeTransaction() {
        PendingTransaction taken = transaction;
        transaction = new PendingTransaction();
        node.buffers.release(taken.bytes + taken.paddingBytes);
        return taken;
    }

    private void discard(Consumer<Reply> done) {
        takeTransaction();
        reply(Reply.OK, done);
    }

    private void watch(byte[][] arguments, Consumer<Reply> done) {
        PendingTransaction owner = transaction;
        owner.missingWatches++;
        long bytes = SessionOperation.bytesOf(arguments);
        if (reserve(bytes, arguments, done)) {
            List<byte[]> keys = Arrays.asList(arguments).subList(1, arguments.length);
            backend.add(
                    SessionOperation.ofRequest(
                            database -> new ShardRequest.Watch(database, keys),
                            bytes,
                            reply -> done.accept(owner.onWatched(keys, reply))));
        }
    }

    private void exec(Consumer<Reply> done) {
        PendingTransaction queued = takeTransaction();
        if (queued.hasFailed) {
            reply(
                    new Reply.Failure(
                            "EXECABORT Transaction discarded because of previous errors."),
                    done);

        } else {
            var operation =
                    SessionOperation.ofTransaction(
                            queued.specs,
                            !queued.watched.isEmpty() || queued.missingWatches > 0,
                            queued.bytes,
                            reply -> done.accept(queued.complete(reply)));
            boolean resp3 = isResp3;
            boolean readOnly = isReadOnly;
            operation.command =
                    database ->
                            new Execute(
                                    namespace,
                                    database,
                                    resp3,
                                    readOnly,
                                    node.host.quotaBytes(namespace),
                                    true,
                                    queued.watched,
                                    queued.missingWatches > 0 ? List.of() : queued.invocations);
            operation.touchesKeys = touchesKeys;
            operation.isCached = cachesReads;
            backend.add(operation);
        }
    }

    private void addStep(long bytes, IntFunction<CommandOutcome> step, Consumer<Reply> done) {
        var operation = new SessionOperation(Kind.LOCAL, bytes, done);
        operation.step = step;
        backend.add(operation);
    }

    private void reply(Reply reply, Consumer<Reply> done) {
        var operation = new SessionOperation(Kind.LOCAL, 0, done);
        operation.outcome = CommandOutcome.of(reply);
        backend.add(operation);
    }

    @Override
    public void executeLocal(Supplier<Reply> command, Consumer<Reply> done) {
        if (!transaction.isOpen) {
            addStep(0, _ -> OK, _ -> done.accept(command.get()));
        } else if (reserve(LOCAL_COMMAND_BYTES, new byte[0][], done)) {
            transaction.addLocal(command);
            reply(QUEUED, done);
        }
    }

    @Override
    public void reject(Reply error, Consumer<Reply> done) {
        transaction.hasFailed |= transaction.isOpen;
        reply(error, done);
    }

    @Override
    public void whenCurrent(Runnable step, Consumer<Reply> failed) {
        describe(false, step, failed);
    }

    @Override
    public void whenSubscribersAreKnown(Runnable step, Consumer<Reply> failed) {
        describe(true, step, failed);
    }

    private void describe(boolean withSubscribers, Runnable step, Consumer<Reply> failed) {
        boolean isForTransaction = transaction.isOpen;
        backend.add(
                SessionOperation.ofRequest(
                        _ -> new ShardRequest.Describe(withSubscribers),
                        0,
                        reply -> {
                            if (reply instanceof Reply.Failure) {
                                failed.accept(reply);
                                return;
                            }
                            description = backend.descriptionOf(reply);
                            step.run();
                            if (!isForTransaction) {
                                // Frees a copy of the subscribers.
                                description = new ReplicaDescription(node, namespace);
                            }
                        }));
    }

    @Override
    public NamespaceDescription description() {
        return description;
    }

    @Override
    public void setKeyspaceEvents(String flags, Consumer<Reply> done) {
        int parsed = NotifyFlags.parse(flags);
        if (isReadOnly) {
            reject(noPermission("config|set"), done);
        } else if (transaction.isOpen) {
            reject(
                    new Reply.Failure("ERR Command 'config|set' not allowed inside a transaction"),
                    done);
        } else if (parsed < 0) {
            reply(
                    new Reply.Failure(
                            "ERR CONFIG SET failed (possibly related to argument 'notify-keyspace-events') - Invalid event class character. Use 'Ag$lshzxeKEtn'."),
                    done);
        } else {
            var operation = new SessionOperation(Kind.WRITE, 0, done);
            operation.command = _ -> new KeyspaceCommand.SetNotifyFlags(namespace, parsed);
            backend.add(operation);
        }
    }

    @Override
    public boolean subscribe(SubscriptionKind kind, byte[] name) {
        return backend.subscribe(kind, name);
    }

    @Override
    public void unsubscribe(SubscriptionKind kind, byte[] name) {
        backend.unsubscribe(kind, name);
    }

    @Override
    public void replicateSubscriptions(Consumer<Reply> done) {
        backend.replicateSubscriptions(done);
    }

    @Override
    public boolean setTracking(@Nullable TrackingOptions options) {
        return backend.setTracking(options);
    }

    @Override
    public void setCachesReads(boolean cachesReads) {
        this.cachesReads = cachesReads;
    }

    @Override
    public void setTouchesKeys(boolean touchesKeys) {
        this.touchesKeys = touchesKeys;
    }

    @Override
    public void setReadOnly(boolean isReadOnly) {
        this.isReadOnly = isReadOnly;
    }

    @Override
    public void setResp3(boolean isResp3) {
        this.isResp3 = isResp3;
    }

    @Override
    public int database() {
        return backend.database();
    }

    @Override
    public boolean isInTransaction() {
        return transaction.isOpen;
    }

    @Override
    public boolean isBlocked() {
        return backend.isBlocked();
    }

    @Override
    public boolean unblock(@Nullable Reply error) {
        return backend.unblock(error);
    }

    @Override
    public boolean hasCapacity() {
        return backend.hasCapacity();
    }

    @Override
    public void resume() {
        backend.resume();
    }

    @Override
    public void close() {
        takeTransaction();
        isClosed = true;
        backend.close();
    }
}
