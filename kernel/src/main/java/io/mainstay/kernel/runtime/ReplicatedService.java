package io.mainstay.kernel.runtime;

import io.mainstay.common.Check;
import io.mainstay.common.Result;
import io.mainstay.common.codec.Codec;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.ReplicaListener;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.platform.TimerService;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/// One kind of state machine across all its raft groups. It creates the machines, routes writes and
/// reads to a replica on this node or another, and starts and stops what a domain runs for each
/// replica and each leader. Thread-safe and non-blocking.
///
/// ```
/// build → machinesFor (per replica) → start → write, read, onReplica, onLeader … close
/// ```
/// A domain must not assume that a group is hosted here, that it stays, or that two groups share a
/// thread. Writes of one thread to a local replica are applied in order; others may be reordered.
///
/// @param <M> the state machine
/// @param <R> its reply type
public final class ReplicatedService<M extends StateMachine<?, R>, R> implements AutoCloseable {
    private static final long DEFAULT_MAX_PENDING_BYTES = 16L << 20;

    private final MachineId id;
    private final Predicate<GroupInfo> isIn;
    private final Function<GroupInfo, M> newMachine;
    private final long maxPendingBytes;
    private final boolean freeingMayOvertake;
    private final @Nullable Codec<R> replyCodec;
    private final Map<Integer, Query<M, ?, ?>> queries;
    private final Map<Integer, Executor> scanExecutors;

    /// The machines whose replicas are not announced yet, by group id.
    private final Map<Integer, M> created = new ConcurrentHashMap<>();

    private final Map<Integer, Replica<M, R>> replicas = new ConcurrentSkipListMap<>();

    /// Guarded by this object, like `closed` and all changes of `replicas`.
    private final List<Function<Replica<M, R>, AutoCloseable>> hooks = new ArrayList<>();

    private boolean closed;
    private volatile @Nullable ServiceRuntime runtime;

    /// Defines a service.
    ///
    /// @param isIn selects the raft groups that have this state machine
    /// @param newMachine is called for each new replica
    public static <M extends StateMachine<?, R>, R> Builder<M, R> builder(
            MachineId id, Predicate<GroupInfo> isIn, Function<GroupInfo, M> newMachine) {
        return new Builder<>(id, isIn, newMachine);
    }

    /// Collects the options of a service.
    public static final class Builder<M extends StateMachine<?, R>, R> {
        private final MachineId id;
        private final Predicate<GroupInfo> isIn;
        private final Function<GroupInfo, M> newMachine;
        private final Map<Integer, Query<M, ?, ?>> queries = new TreeMap<>();
        private final Map<Integer, Executor> scanExecutors = new TreeMap<>();
        private long maxPendingBytes = DEFAULT_MAX_PENDING_BYTES;
        private boolean freeingMayOvertake;
        private @Nullable Codec<R> replyCodec;

        private Builder(
                MachineId id, Predicate<GroupInfo> isIn, Function<GroupInfo, M> newMachine) {
            this.id = id;
            this.isIn = isIn;
            this.newMachine = newMachine;
        }

        /// Limits the bytes of commands without a result, per group. The default is 16 MiB.
        public Builder<M, R> maxPendingBytes(long bytes) {
            maxPendingBytes = bytes;
            return this;
        }

        /// Gives commands that [free space][EncodedCommand#freesSpace] a queue of their own. A
        /// proposal holds only one of the two kinds, so mixed traffic then batches better.
        public Builder<M, R> freeingMayOvertake() {
            freeingMayOvertake = true;
            return this;
        }

        /// Enables writes through other nodes. Without it, a write needs a local replica.
        public Builder<M, R> replies(Codec<R> codec) {
            replyCodec = codec;
            return this;
        }

        /// Declares a query, so that other nodes can send it.
        public Builder<M, R> query(Query<M, ?, ?> query) {
            Check.that(
                    query.machine() == id && queries.put(query.number(), query) == null,
                    "query %d of %s is declared twice or for another state machine",
                    query.number(),
                    id);
            return this;
        }

        /// Declares a query that is too slow for the apply thread, and runs on `executor`.
        public Builder<M, R> scan(Query<M, ?, ?> query, Executor executor) {
            scanExecutors.put(query.number(), executor);
            return query(query);
        }

        public ReplicatedService<M, R> build() {
            return new ReplicatedService<>(this);
        }
    }

    private ReplicatedService(Builder<M, R> builder) {
        this.id = builder.id;
        this.isIn = builder.isIn;
        this.newMachine = builder.newMachine;
        this.maxPendingBytes = builder.maxPendingBytes;
        this.freeingMayOvertake = builder.freeingMayOvertake;
        this.replyCodec = builder.replyCodec;
        this.queries = Map.copyOf(builder.queries);
        this.scanExecutors = Map.copyOf(builder.scanExecutors);
    }

    /// Creates the state machines of these services for a new replica; see
    /// [io.mainstay.kernel.domain.Domain#machines].
    public static List<StateMachine<?, ?>> machinesFor(
            GroupInfo group, List<ReplicatedService<?, ?>> services) {
        List<StateMachine<?, ?>> machines = new ArrayList<>();
        for (ReplicatedService<?, ?> service : services) {
            if (service.isIn.test(group)) {
                machines.add(service.createMachine(group));
            }
        }
        return machines;
    }

    private M createMachine(GroupInfo group) {
        M machine = newMachine.apply(group);
        created.put(group.id(), machine);
        return machine;
    }

    /// Starts serving: attaches to the node's present replicas, and to all later ones.
    public void start(ServiceRuntime nodeRuntime) {
        Check.that(runtime == null, "the service of %s is already started", id);
        runtime = nodeRuntime;
        nodeRuntime.register(
                this,
                new ReplicaListener() {
                    @Override
                    public void onAdded(RaftGroup replica) {
                        attach(replica, nodeRuntime.timers());
                    }

                    @Override
                    public void onRemoved(RaftGroup replica) {
                        detach(replica.id());
                    }
                });
    }

    private synchronized void attach(RaftGroup group, TimerService timers) {
        M machine = created.remove(group.id());
        if (machine == null || closed) {
            return;
        }
        CommandWriter<R> writer = new CommandWriter<>(group, id, maxPendingBytes);
        Replica<M, R> replica =
                new Replica<>(
                        group,
                        machine,
                        timers,
                        writer,
                        freeingMayOvertake
                                ? new CommandWriter<>(group, id, maxPendingBytes)
                                : writer);
        replicas.put(group.id(), replica);
        hooks.forEach(hook -> replica.own(hook.apply(replica)));
    }

    private synchronized void detach(int group) {
        Replica<M, R> replica = replicas.remove(group);
        if (replica != null) {
            replica.close();
        }
    }

    /// Calls `start` for each present and later replica on this node, and closes the result when
    /// the replica is removed or the service stops. Neither runs on a kernel thread.
    public synchronized void onReplica(Function<Replica<M, R>, AutoCloseable> start) {
        hooks.add(start);
        replicas.values().forEach(replica -> replica.own(start.apply(replica)));
    }

    /// Keeps one object for each replica on this node, and returns a live map of them, ordered by
    /// group id. An object that is [AutoCloseable] is closed after it has left the map.
    public <T> Map<Integer, T> perReplica(Function<Replica<M, R>, T> create) {
        Map<Integer, T> objects = new ConcurrentSkipListMap<>();
        onReplica(
                replica -> {
                    T object = create.apply(replica);
                    objects.put(replica.id(), object);
                    return () -> {
                        objects.remove(replica.id());
                        if (object instanceof AutoCloseable closeable) {
                            closeable.close();
                        }
                    };
                });
        return Collections.unmodifiableMap(objects);
    }

    /// Applies [Replica#onLeader] to each present and later replica on this node.
    public void onLeader(Function<LeaderContext<M, R>, AutoCloseable> start) {
        onReplica(
                replica -> {
                    replica.onLeader(start);
                    return LeaderContext.NOTHING_TO_CLOSE;
                });
    }

    /// Returns this node's replica of a group, or null. Its views may lag behind the leader's.
    public @Nullable Replica<M, R> local(int group) {
        return replicas.get(group);
    }

    /// Like [#local], but null for a replica that is [not serving][ServiceRuntime#isServing].
    public @Nullable Replica<M, R> serving(int group) {
        Replica<M, R> replica = replicas.get(group);
        ServiceRuntime started = runtime;
        return replica != null
                        && (replica.isLeader()
                                || started == null
                                || started.isServing(replica.group()))
                ? replica
                : null;
    }

    /// Returns a live view of this node's replicas, ordered by group id.
    public Collection<Replica<M, R>> locals() {
        return Collections.unmodifiableCollection(replicas.values());
    }

    /// Returns the ids of the cluster's data groups that have this state machine.
    public List<Integer> dataGroups() {
        ServiceRuntime started = Check.present(runtime, "the service of %s is not started", id);
        return started.dataGroups().stream()
                .filter(group -> isIn.test(GroupInfo.of(group)))
                .toList();
    }

    /// Writes a client's command to a group. `done` is called once, on any thread. If the group has
    /// had a [#serving] replica, its views include the change by then.
    public void write(int group, EncodedCommand command, Consumer<Result<R>> done) {
        ServiceRuntime started = runtime;
        Codec<R> codec = replyCodec;
        Replica<M, R> replica = codec == null ? local(group) : serving(group);
        if (replica != null) {
            replica.write(command, done);
        } else if (started == null || codec == null) {
            done.accept(notHosted(group));
        } else {
            ServiceRequest request =
                    new ServiceRequest.Write(
                            group,
                            id.number(),
                            command.level(),
                            command.freesSpace(),
                            RemoteReplicas.toArray(command.bytes()));
            started.retrier()
                    .run(
                            RequestRetrier.MAX_WAIT_MS,
                            false,
                            attempted -> {
                                Replica<M, R> arrived = serving(group);
                                if (arrived != null) {
                                    arrived.write(
                                            new EncodedCommand(
                                                    command.level(),
                                                    command.bytes().duplicate(),
                                                    command.freesSpace()),
                                            attempted);
                                } else {
                                    started.remote()
                                            .send(
                                                    request,
                                                    RemoteReplicas.TIMEOUT_MS,
                                                    codec,
                                                    attempted);
                                }
                            },
                            done);
        }
    }

    /// Reads from a group linearizably. `done` is called once, on any thread.
    public <Q, A> void read(int group, Query<M, Q, A> query, Q request, Consumer<Result<A>> done) {
        Check.that(
                queries.containsKey(query.number()),
                "query %d of %s is not declared",
                query.number(),
                id);
        ServiceRuntime started = runtime;
        if (started == null) {
            done.accept(notHosted(group));
            return;
        }
        started.retrier()
                .run(
                        RequestRetrier.MAX_WAIT_MS,
                        true,
                        attempted -> {
                            Replica<M, R> replica = serving(group);
                            if (replica != null) {
                                readAt(
                                        replica,
                                        query.number(),
                                        machine -> query.handler().apply(machine, request),
                                        attempted);
                            } else {
                                byte[] bytes =
                                        RemoteReplicas.toArray(
                                                query.requestCodec().encode(request));
                                started.remote()
                                        .send(
                                                new ServiceRequest.Read(
                                                        group, id.number(), query.number(), bytes),
                                                RemoteReplicas.TIMEOUT_MS,
                                                query.responseCodec(),
                                                attempted);
                            }
                        },
                        done);
    }

    /// A read that fails because the replica has left is retried elsewhere.
    private <A> void readAt(
            Replica<M, R> replica, int number, Function<M, A> query, Consumer<Result<A>> done) {
        replica.read(
                scanExecutors.getOrDefault(number, Runnable::run),
                query,
                result ->
                        done.accept(
                                result instanceof Result.Rejected && serving(replica.id()) == null
                                        ? LeaderCalls.notLeader(replica.id())
                                        : result));
    }

    /// Reads from each of these groups.
    public <Q, A> void gather(
            Collection<Integer> groups,
            Query<M, Q, A> query,
            Q request,
            Consumer<GroupResponses<A>> done) {
        GroupResponses.gather(
                groups, (group, responded) -> read(group, query, request, responded), done);
    }

    /// Reads from each of the [#dataGroups], and fails if any does.
    public <Q, A> void readAll(Query<M, Q, A> query, Q request, Consumer<Result<List<A>>> done) {
        gather(dataGroups(), query, request, responses -> done.accept(responses.all()));
    }

    /// Like the other `read`; see [Result#complete].
    public <Q, A> CompletableFuture<A> read(int group, Query<M, Q, A> query, Q request) {
        CompletableFuture<A> response = new CompletableFuture<>();
        read(group, query, request, result -> result.complete(response));
        return response;
    }

    /// Reads from each of these groups, and fails if any does; see [Result#complete].
    public <Q, A> CompletableFuture<List<A>> readEach(
            Collection<Integer> groups, Query<M, Q, A> query, Q request) {
        CompletableFuture<List<A>> all = new CompletableFuture<>();
        gather(groups, query, request, responses -> responses.all().complete(all));
        return all;
    }

    private static <T> Result<T> notHosted(int group) {
        return new Result.Rejected<>(
                ProposalOutcome.Reason.UNAVAILABLE,
                "Raft group %s has no running replica on this node"
                        .formatted(GroupInfo.of(group).name()));
    }

    MachineId id() {
        return id;
    }

    /// Serves a write of another node, or returns false.
    boolean serveWrite(ServiceRequest.Write write, Consumer<Result<ByteBuffer>> done) {
        Replica<M, R> replica = serving(write.group());
        Codec<R> codec = replyCodec;
        if (replica == null || codec == null) {
            return false;
        }
        replica.write(
                new EncodedCommand(
                        write.level(), ByteBuffer.wrap(write.command()), write.freesSpace()),
                reply -> done.accept(reply.map(codec::encode)));
        return true;
    }

    /// Serves a read of another node, or returns false.
    boolean serveRead(ServiceRequest.Read read, Consumer<Result<ByteBuffer>> done) {
        Replica<M, R> replica = serving(read.group());
        return replica != null && serveRead(replica, queries.get(read.query()), read, done);
    }

    private <Q, A> boolean serveRead(
            Replica<M, R> replica,
            @Nullable Query<M, Q, A> query,
            ServiceRequest.Read read,
            Consumer<Result<ByteBuffer>> done) {
        if (query == null) {
            return false;
        }
        Q request = query.requestCodec().decode(ByteBuffer.wrap(read.request()));
        readAt(
                replica,
                query.number(),
                machine -> query.responseCodec().encode(query.handler().apply(machine, request)),
                done);
        return true;
    }

    /// Stops everything that the hooks have started.
    @Override
    public synchronized void close() {
        closed = true;
        // Readers keep the last views.
        replicas.values().forEach(Replica::close);
    }
}
