package io.mainstay.messaging.mqtt.service;

import io.mainstay.common.FieldReader;
import io.mainstay.common.Result;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.kernel.runtime.LeaderCalls;
import io.mainstay.kernel.runtime.Query;
import io.mainstay.kernel.runtime.Replica;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.messaging.message.MqttApplicationMessage;
import io.mainstay.messaging.mqtt.command.BatchReply;
import io.mainstay.messaging.mqtt.command.LoggedMessage;
import io.mainstay.messaging.mqtt.command.MqttCommand;
import io.mainstay.messaging.mqtt.state.MqttMachine;
import io.mainstay.messaging.mqtt.state.MqttMachine.ConnectionId;
import io.mainstay.messaging.mqtt.state.MqttMachine.SessionContents;
import io.mainstay.messaging.mqtt.state.MqttMachine.SessionName;
import io.mainstay.messaging.mqtt.state.MqttMachine.TakeoverRequest;
import io.mainstay.messaging.mqtt.state.RetainedStore.Page;
import io.mainstay.messaging.mqtt.state.RetainedStore.PageRequest;
import io.mainstay.platform.Platform;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/// One node's access to the MQTT state, wherever its raft group is hosted. Thread-safe; callbacks run on any thread.
public final class MqttStore implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(MqttStore.class);

    static final int GROUP = GroupKind.DATA.id(1);

    static final Query<MqttMachine, SessionName, SessionContents> SESSION =
            new Query<>(
                    MachineId.MQTT,
                    1,
                    FieldCodec.of(SessionName.class),
                    FieldCodec.of(SessionContents.class),
                    MqttMachine::session);

    static final Query<MqttMachine, PageRequest, Page> RETAINED =
            new Query<>(
                    MachineId.MQTT,
                    2,
                    FieldCodec.of(PageRequest.class),
                    FieldCodec.of(Page.class),
                    MqttMachine::retained);

    static final Query<MqttMachine, SessionName, Long> FIRST_IN_OUTBOX =
            new Query<>(
                    MachineId.MQTT,
                    3,
                    FieldCodec.of(SessionName.class),
                    FieldCodec.LONG,
                    MqttMachine::firstInOutbox);

    static final Query<MqttMachine, TakeoverRequest, List<ConnectionId>> EVICTED_BY =
            new Query<>(
                    MachineId.MQTT,
                    6,
                    FieldCodec.of(TakeoverRequest.class),
                    FieldCodec.of(ConnectionId.class).list(),
                    MqttMachine::evictedBy);

    static final RpcMethod<Long, Boolean> PREPARE_TAKEOVER =
            new RpcMethod<>(
                    RpcMethod.Numbers.MQTT_PREPARE_TAKEOVER, 2_000, FieldCodec.LONG, RpcMethod.ACK);
    static final RpcMethod<List<Long>, List<Long>> AWAIT_FORWARDED =
            new RpcMethod<>(
                    RpcMethod.Numbers.MQTT_AWAIT_FORWARDED,
                    5_000,
                    FieldCodec.LONG.list(),
                    FieldCodec.LONG.list());

    static final RpcMethod<LoggedMessage, MqttApplicationMessage> READ_STAGED =
            new RpcMethod<>(
                    RpcMethod.Numbers.MQTT_READ_STAGED,
                    10_000,
                    LoggedMessage.CODEC,
                    MqttApplicationMessage.CODEC);

    /// Only a hint: the node also learns of evictions with its next renewal.
    static final RpcMethod<Boolean, Boolean> EVICTED =
            new RpcMethod<>(
                    RpcMethod.Numbers.MQTT_EVICTED,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    RpcMethod.ACK,
                    RpcMethod.ACK);

    private final ReplicatedService<MqttMachine, BatchReply> service;
    private final LeaderCalls leaderCalls;
    private final SessionLog log;
    private final PeerRpc rpc;
    private volatile @Nullable MqttLeader leader;

    /// Defines the state machine, which must happen before the raft groups start.
    public static ReplicatedService<MqttMachine, BatchReply> newService() {
        return ReplicatedService.builder(
                        MachineId.MQTT, group -> group.id() == GROUP, _ -> new MqttMachine())
                .replies(BatchReply.CODEC)
                .query(SESSION)
                .query(RETAINED)
                .query(FIRST_IN_OUTBOX)
                .query(EVICTED_BY)
                .query(MqttAdminService.SESSIONS)
                .query(MqttAdminService.RETAINED)
                .build();
    }

    /// Returns the stats of this node's replica, or null if it has none.
    public static MqttMachine.@Nullable Stats localStats(
            ReplicatedService<MqttMachine, BatchReply> service) {
        Replica<MqttMachine, BatchReply> replica = service.local(GROUP);
        return replica == null ? null : replica.machine().stats();
    }

    /// Starts the service.
    ///
    /// @param thread runs the leader's work in order
    /// @param reader reads from the disk
    public MqttStore(
            ReplicatedService<MqttMachine, BatchReply> service,
            ServiceRuntime runtime,
            PeerRpc rpc,
            Platform platform,
            Executor thread,
            Executor reader,
            MqttQueues queues,
            NodeTimeout nodeTimeout,
            LongSupplier limitBytes) {
        this.service = service;
        this.rpc = rpc;
        this.leaderCalls = runtime.leaderCalls();
        this.log =
                new SessionLog(
                        rpc.transport().self(),
                        platform.random().nextLong(),
                        nodeTimeout.timeoutMs(),
                        limitBytes,
                        this::write);
        service.start(runtime);
        runtime.every(SessionLog.TICK, log::tick);
        rpc.serve(
                PREPARE_TAKEOVER,
                (_, connection, done) -> log.prepareTakeover(connection, () -> done.accept(true)));
        rpc.serve(
                EVICTED,
                (_, _, done) -> {
                    log.renew();
                    done.accept(true);
                });
        leaderCalls.serve(
                AWAIT_FORWARDED,
                (_, sequences, done) -> {
                    if (leader instanceof MqttLeader current) {
                        current.awaitForwarded(sequences, done);
                    } else {
                        done.accept(LeaderCalls.notLeader(GROUP));
                    }
                });
        leaderCalls.serve(
                READ_STAGED,
                (group, location, done) ->
                        group.awaitReadable(
                                () -> reader.execute(() -> done.accept(read(group, location))),
                                _ -> done.accept(LeaderCalls.notLeader(GROUP))));
        service.onLeader(
                term -> {
                    MqttLeader started =
                            new MqttLeader(
                                    term.replica(),
                                    thread,
                                    queues,
                                    platform.clock(),
                                    nodeTimeout,
                                    node -> rpc.call(node, EVICTED, true, _ -> {}));
                    leader = started;
                    term.replica().machine().setListener(started);
                    term.every(MqttLeader.TICK, started::tick);
                    return () -> {
                        leader = null;
                        started.close();
                    };
                });
    }

    private static Result<MqttApplicationMessage> read(RaftGroup group, LoggedMessage location) {
        try {
            ByteBuffer stored = group.payloads().read(location.address(), location.bytes());
            return new Result.Applied<>(
                    MqttApplicationMessage.CODEC.read(new FieldReader(stored.duplicate())));
        } catch (IOException | RuntimeException e) {
            // Another connection may have completed the delivery meanwhile.
            LOG.warn("Cannot read a message of a resumed MQTT session: {}", e.toString());
            return new Result.Rejected<>(
                    ProposalOutcome.Reason.UNAVAILABLE, "The read failed: " + e);
        }
    }

    /// All commands may use the reserved disk space: subscribers need them to drain their queues, and the disk alarm stops publishers.
    static EncodedCommand encode(MqttCommand command) {
        return EncodedCommand.of(MqttCommand.CODEC, command, true);
    }

    public void write(MqttCommand command, Consumer<Result<BatchReply>> done) {
        service.write(GROUP, encode(command), done);
    }

    public SessionLog log() {
        return log;
    }

    public void readSession(SessionName name, Consumer<Result<SessionContents>> done) {
        service.read(GROUP, SESSION, name, done);
    }

    /// Reads [MqttMachine#firstInOutbox].
    public void readFirstInOutbox(SessionName name, Consumer<Result<Long>> done) {
        service.read(GROUP, FIRST_IN_OUTBOX, name, done);
    }

    /// Calls [SessionLog.Holder#prepareTakeover] on the session's connection, at any node.
    ///
    /// @param done receives false if the connection may still have publishes in flight. A node that is
    ///     down has none. A connection of this node has no timeout
    public void prepareTakeover(TakeoverRequest request, Consumer<Boolean> done) {
        service.read(
                GROUP,
                EVICTED_BY,
                request,
                result -> {
                    if (result instanceof Result.Applied(var evicted) && !evicted.isEmpty()) {
                        ConnectionId old = evicted.getFirst();
                        rpc.call(
                                old.node(),
                                PREPARE_TAKEOVER,
                                old.connection(),
                                done,
                                failure -> done.accept(failure == PeerRpc.Failure.NOT_SENT));
                    } else {
                        done.accept(result instanceof Result.Applied);
                    }
                });
    }

    public void readStaged(LoggedMessage location, Consumer<Result<MqttApplicationMessage>> done) {
        leaderCalls.callIdempotent(GROUP, READ_STAGED, location, done);
    }

    public void readRetained(PageRequest request, Consumer<Result<Page>> done) {
        service.read(GROUP, RETAINED, request, done);
    }

    /// Waits a few seconds until messages of the outbox are in their queues, and returns the sequences that a queue has rejected.
    public void awaitForwarded(List<Long> sequences, Consumer<Result<List<Long>>> done) {
        leaderCalls.callIdempotent(GROUP, AWAIT_FORWARDED, sequences, done);
    }

    /// Returns the stats of the cluster if this node is the leader.
    public Optional<MqttMachine.Stats> leaderStats() {
        return Optional.ofNullable(service.local(GROUP))
                .filter(Replica::isLeader)
                .map(replica -> replica.machine().stats());
    }

    @Override
    public void close() {
        service.close();
    }
}
