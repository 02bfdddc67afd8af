package io.mainstay.head.redis;

import io.mainstay.access.api.Action;
import io.mainstay.common.Check;
import io.mainstay.head.base.traffic.ClientTraffic;
import io.mainstay.head.redis.CommandRouter.Route;
import io.mainstay.head.redis.ServerCommand.Allowed;
import io.mainstay.head.redis.wire.RequestDecoder;
import io.mainstay.head.tcp.TcpServer;
import io.mainstay.keyspace.api.CommandFlag;
import io.mainstay.keyspace.api.CommandSpec;
import io.mainstay.keyspace.api.KeyspaceSession;
import io.mainstay.keyspace.api.RedisCommands;
import io.mainstay.keyspace.api.RedisNumbers;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.api.ScriptCall;

import org.jspecify.annotations.Nullable;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;

/// Authorizes the requests of one connection, and tracks them until they have a reply. It runs server
/// commands itself. All others go to the keyspace session, which pipelines them and keeps the order
/// of replies. Confined to the event loop.
final class CommandDispatcher {
    private static final int MAX_QUEUED_COMMANDS = 32;
    private static final int MAX_QUEUED_BYTES = 1024;
    private static final long UNBLOCK_RETRY_MS = 10;

    /// Ends a blocking command without an effect. It is not sent, so the client repeats the command
    /// on its next connection.
    private static final Reply ABANDONED = new Reply.Failure("UNBLOCKED the connection is closing");

    private static final Reply QUEUED = new Reply.Status("QUEUED");

    private record Waiting(Call call, ServerCommand command, byte[][] args) {}

    private final RedisConnection connection;
    private final RedisHead head;
    private final ClientTraffic traffic;

    /// The open transaction's commands, which monitors see only if it runs.
    private final List<byte[][]> unmonitored = new ArrayList<>(0);

    /// The commands of the scripts whose reply is next.
    private final ArrayDeque<ScriptCall> scriptCalls = new ArrayDeque<>(0);

    private int unmonitoredDatabase;
    private int pendingCalls;
    private int queuedCommands;
    private boolean isInTransaction;
    private boolean areRepliesOff;
    private boolean skipsNextReply;
    private long lastCompletedNanos;
    private @Nullable Waiting waiting;
    private @Nullable Call deferred;
    private @Nullable Call blocking;

    /// The commands that the deferred one has [joined][#deferNextIf].
    private final ArrayDeque<Call> joined = new ArrayDeque<>(0);

    CommandDispatcher(RedisConnection connection) {
        this.connection = connection;
        this.head = connection.head();
        this.lastCompletedNanos = head.clock().nanoTime();
        this.traffic = TcpServer.trafficOf(connection.channel());
    }

    boolean isIdle() {
        return pendingCalls == 0;
    }

    boolean hasBlockingCommand() {
        return blocking != null;
    }

    /// Whether only a blocking command is pending, and has been for so long.
    boolean isBlockedFor(long nanos) {
        return blocking != null
                && pendingCalls == 1
                && head.clock().nanoTime() - blocking.startNanos > nanos;
    }

    /// @param mode that of `CLIENT REPLY`
    void setReplyMode(String mode) {
        areRepliesOff = mode.equals("off") || (areRepliesOff && mode.equals("skip"));
        skipsNextReply = mode.equals("skip") && !areRepliesOff;
        if (deferred != null) {
            deferred.isSkipped = false;
        }
    }

    /// Whether the next request may be dispatched.
    boolean hasCapacity() {
        KeyspaceSession session = connection.openedSession();
        return waiting == null
                && deferred == null
                && blocking == null
                && (session == null || session.hasCapacity());
    }

    /// Starts the waiting server command if all earlier commands have a reply, and returns whether it did.
    boolean startWaiting() {
        Waiting next = waiting;
        if (next == null || pendingCalls > 1) {
            return false;
        }
        waiting = null;
        run(next.call, next.command, next.args);
        return true;
    }

    /// Replies in order to input that is no request.
    void reject(Reply error) {
        new Call(head.router().route(new byte[0][]), new byte[0][], 0).reject(error);
    }

    /// Drops the commands that have had no effect, without a reply.
    void abandon() {
        if (waiting != null) {
            waiting = null;
            pendingCalls--;
        }
        if (blocking != null && connection.openedSession() instanceof KeyspaceSession session) {
            if (session.unblock(ABANDONED)) {
                // Ends the wait before `CLIENT KILL` replies, so that no later push serves it.
                session.resume();
            } else {
                // The command is still on its way through the log.
                connection.loop().schedule(this::abandon, UNBLOCK_RETRY_MS, TimeUnit.MILLISECONDS);
            }
        }
    }

    private Call begin(byte[][] args, long nowNanos) {
        Call call = new Call(head.router().route(args), args, nowNanos);
        traffic.onRequest();
        connection.details().onCommand(call.route.name, call.startNanos);
        return call;
    }

    void dispatch(byte[][] args, long nowNanos) {
        Call call = begin(args, nowNanos);
        ServerCommand command = call.route.find(args);
        Reply rejection = rejection(call.route, command, args);
        if (rejection != null) {
            call.reject(rejection);
        } else if (command == null) {
            if (!connection.isInTransaction()) {
                queuedCommands = 0;
                blocking = call.route.mayBlock() ? call : null;
            }
            KeyspaceSession session = connection.session();
            session.setCachesReads(connection.tracking().cachesNextCommand());
            if (blocking == call) {
                head.monitors().onCommand(connection, session.database(), args);
            }
            session.execute(args, call);
            if (!session.isInTransaction()) {
                connection.tracking().onCommandEnded();
            }
        } else if (!connection.isInTransaction() || command.is(Allowed.DURING_TRANSACTION)) {
            waiting = new Waiting(call, command, args);
            connection.buffers().setWaitingBytes(RequestDecoder.sizeOf(args));
        } else {
            queue(call, command, args);
        }
    }

    /// Adds a server command to the open transaction.
    private void queue(Call call, ServerCommand command, byte[][] args) {
        if (RedisCommands.find(args) != null) {
            connection.session().execute(args, call);
        } else if (!(command.handler() instanceof ServerCommand.Immediate handler)) {
            call.reject(
                    Replies.error(
                            "Command '" + command.name() + "' not allowed inside a transaction"));
        } else if (++queuedCommands > MAX_QUEUED_COMMANDS
                || RequestDecoder.sizeOf(args) > MAX_QUEUED_BYTES) {
            call.reject(
                    Replies.error(
                            "a transaction may have %d server commands of %d bytes each"
                                    .formatted(MAX_QUEUED_COMMANDS, MAX_QUEUED_BYTES)));
        } else if (handler instanceof ServerCommand.Linearizable) {
            AtomicReference<@Nullable Reply> error = new AtomicReference<>();
            connection.session().whenSubscribersAreKnown(() -> {}, error::set);
            connection
                    .session()
                    .executeLocal(
                            () -> error.get() instanceof Reply failed ? failed : run(handler, args),
                            call);
        } else {
            connection.session().executeLocal(() -> run(handler, args), call);
        }
    }

    private @Nullable Reply rejection(Route route, @Nullable ServerCommand command, byte[][] args) {
        RedisLogin login = connection.login();
        boolean needsLogin =
                !isAllowed(command, Allowed.BEFORE_LOGIN) && !connection.isAnonymousAllowed();
        if (needsLogin && !login.isLoggedIn()) {
            login.onMissingCredentials();
            return new Reply.Failure(
                    "NOAUTH Authentication required."
                            + (connection.isSentinelPort()
                                    ? " Give the client a Sentinel password, or set redis-sentinel.anonymous on the nodes."
                                    : ""));
        }
        if (args.length == 0) {
            return Replies.error(
                    "request exceeds the limit of " + connection.maxRequestBytes() + " bytes");
        }
        if (needsLogin && !login.canRead()) {
            return login.authorize(Action.READ, route.name);
        }
        if (command == null && route.isServerCommand()) {
            return route.rejection(args);
        }
        if (connection.isSentinelPort() && !isAllowed(command, Allowed.ON_SENTINEL_PORT)) {
            return Replies.error(
                    "unknown command '%s' on the Sentinel port"
                            .formatted(Replies.keyword(args[0])));
        }
        if (connection.isInSubscriberMode() && !isAllowed(command, Allowed.WHILE_SUBSCRIBED)) {
            return Replies.error(
                    "Can't execute '%s': only (P|S)SUBSCRIBE / (P|S)UNSUBSCRIBE / PING / QUIT / RESET are allowed in this context"
                            .formatted(
                                    command == null ? Replies.keyword(args[0]) : command.name()));
        }
        if (command != null) {
            return command.acceptsArgumentCount(args.length)
                    ? null
                    : Replies.wrongArity(command.name());
        }
        // For the audit log. The read-only session also rejects the writes of scripts.
        return !login.canWrite()
                        && RedisCommands.find(args) instanceof CommandSpec spec
                        && (spec.has(CommandFlag.WRITE) || spec.has(CommandFlag.PUBSUB))
                ? login.authorize(Action.WRITE, spec.name())
                : null;
    }

    private static boolean isAllowed(@Nullable ServerCommand command, Allowed situation) {
        return command != null && command.is(situation);
    }

    private void run(Call call, ServerCommand command, byte[][] args) {
        switch (command.handler()) {
            case ServerCommand.Linearizable handler -> {
                deferred = call;
                connection
                        .session()
                        .whenSubscribersAreKnown(
                                () -> finishDeferred(run(handler, args)), this::finishDeferred);
            }
            case ServerCommand.Immediate handler -> call.accept(run(handler, args));
            case ServerCommand.Deferred handler -> {
                deferred = call;
                handler.start(connection, args);
            }
        }
    }

    private Reply run(ServerCommand.Immediate handler, byte[][] args) {
        try {
            return handler.run(connection, args);
        } catch (BoundedGlob.LimitExceededException exceeded) {
            return Replies.error(String.valueOf(exceeded.getMessage()));
        }
    }

    private void monitor(Route route, byte[][] args, @Nullable Reply reply) {
        if (QUEUED.equals(reply) && head.monitors().isActive() && isInTransaction) {
            unmonitored.add(args);
            return;
        }
        if (route.name.equals("exec") && reply instanceof Reply.Array) {
            int scripts = 0;
            for (byte[][] queued : unmonitored) {
                if (queued.length == 2
                        && Replies.keyword(queued[0]).equals("select")
                        && RedisNumbers.parseLong(queued[1]) instanceof Long number
                        && number >= 0
                        && number < RedisCommands.DATABASES) {
                    unmonitoredDatabase = number.intValue();
                }
                head.monitors().onCommand(connection, unmonitoredDatabase, queued);
                if (RedisCommands.find(queued) instanceof CommandSpec spec
                        && spec.family().equals("scripting")) {
                    monitorScriptsThrough(scripts++);
                }
            }
        }
        unmonitored.clear();
        unmonitoredDatabase = connection.database();
        isInTransaction = route.name.equals("multi");
        head.monitors().onCommand(connection, unmonitoredDatabase, args);
        monitorScriptsThrough(Integer.MAX_VALUE);
    }

    void onScriptCalls(List<ScriptCall> calls) {
        scriptCalls.addAll(calls);
    }

    private void monitorScriptsThrough(int script) {
        while (!scriptCalls.isEmpty() && scriptCalls.getFirst().script() <= script) {
            head.monitors().onScriptCall(connection, scriptCalls.remove());
        }
    }

    /// Takes the next request if it has arrived and meets the condition, so that it runs together with the
    /// deferred command. It must need no other permission. Each gets its own [#finishDeferred], in order.
    byte @Nullable [][] deferNextIf(Predicate<byte[][]> condition) {
        byte[][] args = connection.buffers().nextRequestIf(connection.maxRequestBytes(), condition);
        if (args != null) {
            joined.add(begin(args, head.clock().nanoTime()));
        }
        return args;
    }

    void finishDeferred(@Nullable Reply reply) {
        Call call = Check.present(deferred, "No command is deferred");
        deferred = joined.poll();
        call.complete(reply);
    }

    /// A request that has no reply yet.
    private final class Call implements Consumer<Reply> {
        private final Route route;
        private final long startNanos;
        private final byte[][] args;
        private boolean isRejected;
        private boolean isSkipped;

        Call(Route route, byte[][] args, long startNanos) {
            this.args = args;
            isSkipped = skipsNextReply;
            skipsNextReply = false;
            this.route = route;
            this.startNanos = startNanos;
            pendingCalls++;
        }

        void reject(Reply error) {
            isRejected = true;
            KeyspaceSession session = connection.openedSession();
            if (session == null) {
                complete(error);
            } else {
                session.reject(error, this);
            }
        }

        @Override
        public void accept(Reply reply) {
            complete(blocking == this && ABANDONED.equals(reply) ? null : reply);
        }

        void complete(@Nullable Reply reply) {
            if (--pendingCalls == 0) {
                connection.buffers().setWaitingBytes(0);
            }
            (isRejected ? route.rejections : route.calls).increment();
            if (blocking == this) {
                blocking = null;
            } else if (!isRejected) {
                long now = head.clock().nanoTime();
                route.nanos.add(now - startNanos);
                // Without the wait for earlier commands of its pipeline.
                head.slowLog()
                        .onCompleted(
                                connection,
                                args,
                                Math.min(now - startNanos, now - lastCompletedNanos));
                lastCompletedNanos = now;
                monitor(route, args, reply);
            }
            if (reply instanceof Reply.Failure) {
                route.failures.add(isRejected ? 0 : 1);
                head.stats().errorReplies.increment();
                traffic.onError();
            }
            connection.onCompleted(isSkipped || areRepliesOff ? null : reply);
        }
    }
}
