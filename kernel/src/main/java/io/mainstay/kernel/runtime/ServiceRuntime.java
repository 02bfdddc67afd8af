package io.mainstay.kernel.runtime;

import io.mainstay.common.Check;
import io.mainstay.common.Result;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.ReplicaListener;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcTransport;
import io.mainstay.platform.Clock;
import io.mainstay.platform.Threads;
import io.mainstay.platform.TimerService;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.IntSupplier;
import java.util.function.IntUnaryOperator;

/// The shared state of the [replicated services][ReplicatedService] of one node: its replicas, one timer
/// thread, and the calls to and from other nodes. Thread-safe.
public final class ServiceRuntime implements AutoCloseable {

    /// The resolution of timers.
    public static final Duration TICK = Duration.ofMillis(100);

    private final Consumer<ReplicaListener> replicaSource;
    private final IntSupplier dataGroups;
    private final Clock clock;
    private final TimerService timers;
    private final RpcTransport transport;
    private final ReplicaLocator locator;
    private final RemoteReplicas remote;
    private final LargeResponses largeResponses;
    private final RequestRetrier retrier;
    private final LeaderCalls leaderCalls;
    private final Scope scope = new Scope();

    /// By state machine number.
    private final Map<Integer, ReplicatedService<?, ?>> services = new ConcurrentHashMap<>();

    private final Map<Integer, RaftGroup> hosted = new ConcurrentHashMap<>();

    /// Creates the runtime and serves the requests of other nodes. Starts no thread.
    ///
    /// @param replicaSource registers a listener, as [RaftGroups#addReplicaListener] does
    /// @param dataGroups the cluster's number of data groups
    public ServiceRuntime(
            Consumer<ReplicaListener> replicaSource,
            IntSupplier dataGroups,
            PeerRpc rpc,
            Clock clock) {
        this.replicaSource = replicaSource;
        this.dataGroups = dataGroups;
        this.clock = clock;
        this.timers = new TimerService(clock, TICK);
        this.transport = rpc.transport();
        this.largeResponses = new LargeResponses(rpc, clock);
        this.locator = new ReplicaLocator(rpc, clock);
        this.remote = new RemoteReplicas(rpc, locator, largeResponses);
        this.retrier = new RequestRetrier(clock);
        this.leaderCalls = new LeaderCalls(hosted, remote, retrier);
        scope.add(retrier::close);
        every(TICK, retrier::tick);
        every(Duration.ofSeconds(1), largeResponses::expire);
        replicaSource.accept(
                new ReplicaListener() {
                    @Override
                    public void onAdded(RaftGroup replica) {
                        hosted.put(replica.id(), replica);
                    }

                    @Override
                    public void onRemoved(RaftGroup replica) {
                        hosted.remove(replica.id());
                    }
                });
        rpc.serve(
                ReplicaLocator.LOCATE,
                (_, group, done) -> done.accept(ReplicaLocator.presenceOf(hosted.get(group))));
        rpc.serve(RemoteReplicas.CALL, (_, request, done) -> serve(request, done));
    }

    /// Creates the runtime of a node that hosts all data groups and calls no other node.
    public static ServiceRuntime standalone(RaftGroups groups, Clock clock) {
        int count = groups.hosted(GroupKind.DATA).size();
        return new ServiceRuntime(
                groups::addReplicaListener,
                () -> count,
                new PeerRpc(RpcTransport.STANDALONE),
                clock);
    }

    /// Starts the timer thread, which calls [#tick].
    public void start(Threads threads) {
        scope.add(threads.every("mainstay-timers", TICK, this::tick));
    }

    /// Runs the periodic tasks that are due. One thread at a time.
    public void tick() {
        timers.tick();
    }

    /// Runs a task periodically until the runtime is closed. All tasks of the node
    /// share a thread, so none may block or take long. An exception is logged.
    public void every(Duration period, Runnable task) {
        scope.add(timers.every(period, task));
    }

    /// Creates a barrier for a raft group that every node hosts, and runs its timeouts.
    public ReadBarrier readBarrier(ReadBarrier.WithoutQuorum policy, RaftGroup group) {
        ReadBarrier barrier = new ReadBarrier(policy, () -> group, clock);
        every(TICK, barrier::tick);
        return barrier;
    }

    /// Sends requests to the leaders that the directory knows, without a search.
    ///
    /// @param leaders returns the node that leads a group, or -1 if none is known
    public void useDirectory(IntUnaryOperator leaders) {
        locator.setKnownLeaders(leaders);
    }

    public LeaderCalls leaderCalls() {
        return leaderCalls;
    }

    /// Whether requests should use this local replica. A replica of a data group that is not a voter
    /// is still catching up, or is about to be removed. One with a full disk or a fault is behind.
    public boolean isServing(RaftGroup replica) {
        return !replica.info().isPlaced()
                || (!replica.isRemoved()
                        && !replica.isOutOfSpace()
                        && !replica.isOutdated()
                        && replica.status().voters().contains(transport.self()))
                || transport.others().isEmpty();
    }

    private void serve(ServiceRequest request, Consumer<ServiceResponse> done) {
        Consumer<Result<ByteBuffer>> respond = result -> done.accept(responseOf(result));
        boolean served =
                switch (request) {
                    case ServiceRequest.Write write ->
                            services.get(write.machine()) instanceof ReplicatedService<?, ?> service
                                    && service.serveWrite(write, respond);
                    case ServiceRequest.Read read ->
                            services.get(read.machine()) instanceof ReplicatedService<?, ?> service
                                    && service.serveRead(read, respond);
                    case ServiceRequest.Call call -> leaderCalls.onCall(call, respond);
                };
        if (!served) {
            done.accept(new ServiceResponse.NotServed());
        }
    }

    private ServiceResponse responseOf(Result<ByteBuffer> result) {
        return switch (result) {
            case Result.Applied<ByteBuffer>(ByteBuffer reply) -> largeResponses.responseWith(reply);
            case Result.Rejected<ByteBuffer>(var reason, String message) ->
                    new ServiceResponse.Rejected(
                            reason instanceof ProposalOutcome.Reason own
                                    ? own
                                    : ProposalOutcome.Reason.UNAVAILABLE,
                            message);
            case Result.Unknown<ByteBuffer>(String message) -> new ServiceResponse.Unknown(message);
        };
    }

    RequestRetrier retrier() {
        return retrier;
    }

    void register(ReplicatedService<?, ?> service, ReplicaListener listener) {
        Check.that(
                services.putIfAbsent(service.id().number(), service) == null,
                "state machine %s has two services",
                service.id());
        replicaSource.accept(listener);
    }

    public TimerService timers() {
        return timers;
    }

    RemoteReplicas remote() {
        return remote;
    }

    List<Integer> dataGroups() {
        return GroupKind.DATA.ids(dataGroups.getAsInt());
    }

    /// Stops the timer thread. Each domain closes its own services.
    @Override
    public void close() {
        scope.close();
    }
}
