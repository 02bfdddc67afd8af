package io.mainstay.kernel.runtime;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.Result;
import io.mainstay.common.backup.CommitGate;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.SimHost;
import io.mainstay.kernel.group.SimWorkload;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.kernel.rpc.SimulatedRpcNetwork;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/// Every node writes and reads every data group through a [ReplicatedService], whether or not it
/// hosts the group. Checks the results against the log, and that lifecycle hooks are balanced.
final class TicketWorkload implements SimWorkload {

    private static final long MS = 1_000_000;
    private static final int GROUPS = 3;

    /// Requests that were served by another node, and ticks of leaders' timers.
    static final class Counts {
        long remoteWrites;
        long remoteReads;
        long leaderTicks;
        long closedReplicas;
        long cuts;
        long largeResponses;
    }

    private record Write(int group, long ticket, Result<Long> result) {}

    /// Responds with as many bytes as the request says.
    private static final RpcMethod<Long, byte[]> FILL =
            new RpcMethod<>(
                    9_000,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    TicketMachine.NUMBER,
                    FieldCodec.ofFields(FieldWriter::bytes, FieldReader::bytes));

    private final CutChecker cuts = new CutChecker();
    private final Set<Long> executedCalls = new HashSet<>();
    private final Set<Long> rejectedCalls = new HashSet<>();
    private final Counts counts;
    private final UnaryOperator<RaftGroup> groupWrapper;
    private final SimulatedRpcNetwork network = new SimulatedRpcNetwork();
    private final Map<SimHost, ReplicatedService<TicketMachine, Long>> services =
            new LinkedHashMap<>();
    private final Map<SimHost, Integer> pending = new HashMap<>();
    private final List<Write> writes = new ArrayList<>();
    private final long[] acknowledged = new long[GROUPS + 1];

    /// Callbacks run where an exception is only logged, so violations are collected.
    private final List<String> violations = new ArrayList<>();

    private long nextTicket = 1;
    private boolean healed;
    private boolean takesCuts;

    /// @param groupWrapper plants a bug between the runtime and a replica
    TicketWorkload(Counts counts, UnaryOperator<RaftGroup> groupWrapper) {
        this.counts = counts;
        this.groupWrapper = groupWrapper;
    }

    @Override
    public List<StateMachine<?, ?>> machines(SimHost host, int group) {
        var service =
                services.computeIfAbsent(
                        host,
                        _ ->
                                ReplicatedService.builder(
                                                MachineId.PROBE,
                                                _ -> true,
                                                info ->
                                                        new TicketMachine(
                                                                (ticket, offset) ->
                                                                        cuts.onApplied(
                                                                                info.id(), ticket,
                                                                                offset)))
                                        .replies(TicketMachine.NUMBER)
                                        .query(TicketMachine.LAST)
                                        .build());
        return ReplicatedService.machinesFor(GroupInfo.of(group), List.of(service));
    }

    @Override
    public Command command(int group, long number, RandomGenerator random) {
        return new Command(MachineId.PROBE, FormatLevel.FIRST, TicketMachine.NUMBER.encode(number));
    }

    @Override
    public boolean repeatsCommands() {
        return false;
    }

    @Override
    public void onNodeStarted(SimHost host) {
        var service = services.get(host);
        PeerRpc rpc = new PeerRpc(network.link(host));
        ServiceRuntime runtime = host.startRuntime(rpc, groupWrapper);
        service.start(runtime);
        callLeaders(host, runtime.leaderCalls());
        if (takesCuts) {
            takeCuts(host, runtime, rpc);
        }
        watchLifecycles(service);
        host.every(
                30 * MS,
                () -> {
                    if (!healed) {
                        int group = 1 + host.random().nextInt(GROUPS);
                        pending.merge(host, 2, Integer::sum);
                        write(host, service, group);
                        read(host, service, group);
                    }
                });
    }

    TicketWorkload withCuts() {
        takesCuts = true;
        return this;
    }

    private void takeCuts(SimHost host, ServiceRuntime runtime, PeerRpc rpc) {
        CommitGate gate = new CommitGate();
        ConsistentCut cut = new ConsistentCut(runtime, rpc, gate, host.platform());
        AtomicBoolean hasAbandoned = new AtomicBoolean();
        // The gate must reopen after the abandoned cut, and a write must succeed.
        pending.merge(host, 2, Integer::sum);
        host.every(
                (300 + host.random().nextInt(300)) * MS,
                () -> {
                    if (!healed) {
                        var receiver = cuts.beginCut();
                        var _ =
                                cut.take(GroupKind.DATA.ids(GROUPS), List.of(host.node()))
                                        .thenAccept(receiver);
                    } else if (!hasAbandoned.getAndSet(true)) {
                        abandonCut(host, runtime.leaderCalls(), rpc, gate);
                    }
                });
    }

    /// Holds commits and pauses appends without ever ending that, like a node that dies in a cut.
    private void abandonCut(SimHost host, LeaderCalls leaders, PeerRpc rpc, CommitGate gate) {
        rpc.call(host.node(), ConsistentCut.GATE, new ConsistentCut.GateRequest(0, true), _ -> {});
        check(!gate.tryEnter(() -> pending.merge(host, -1, Integer::sum)), "a held gate is open");
        leaders.callIdempotent(1, ConsistentCut.MARK, true, _ -> writeUntilApplied(host));
    }

    private void writeUntilApplied(SimHost host) {
        services.get(host)
                .write(
                        1,
                        new EncodedCommand(
                                FormatLevel.FIRST,
                                TicketMachine.NUMBER.encode(nextTicket++),
                                false),
                        result -> {
                            if (result instanceof Result.Applied) {
                                pending.merge(host, -1, Integer::sum);
                            } else {
                                host.schedule(100 * MS, () -> writeUntilApplied(host));
                            }
                        });
    }

    private static byte[] filled(long length) {
        byte[] bytes = new byte[(int) length];
        new SplittableRandom(length).nextBytes(bytes);
        return bytes;
    }

    private void callLeaders(SimHost host, LeaderCalls leaders) {
        leaders.serve(
                FILL,
                (_, length, done) -> {
                    check(executedCalls.add(length), "a call is executed twice");
                    done.accept(new Result.Applied<>(filled(length)));
                });
        host.every(
                200 * MS,
                () -> {
                    if (!healed) {
                        callLeader(host, leaders);
                    }
                });
    }

    private void callLeader(SimHost host, LeaderCalls leaders) {
        boolean isLarge = host.random().nextInt(8) == 0;
        long length = nextTicket++ + (isLarge ? PeerRpc.MAX_BYTES : 0);
        pending.merge(host, 1, Integer::sum);
        leaders.call(
                1 + host.random().nextInt(GROUPS),
                FILL,
                length,
                result -> {
                    pending.merge(host, -1, Integer::sum);
                    if (result instanceof Result.Applied<byte[]>(byte[] bytes)) {
                        check(Arrays.equals(bytes, filled(length)), "a corrupt response");
                        counts.largeResponses += isLarge ? 1 : 0;
                    } else if (result instanceof Result.Rejected) {
                        rejectedCalls.add(length);
                    }
                });
    }

    private void watchLifecycles(ReplicatedService<TicketMachine, Long> service) {
        Set<Integer> open = new HashSet<>();
        Set<Integer> led = new HashSet<>();
        service.onReplica(
                replica -> {
                    check(open.add(replica.id()), "a replica starts before the last one is closed");
                    replica.every(
                            ServiceRuntime.TICK,
                            () ->
                                    check(
                                            service.local(replica.id()) == replica,
                                            "a removed replica ticks"));
                    return () -> {
                        open.remove(replica.id());
                        counts.closedReplicas++;
                    };
                });
        service.onLeader(
                leader -> {
                    int group = leader.replica().id();
                    check(led.add(group), "a term starts before the last one is closed");
                    leader.every(
                            ServiceRuntime.TICK,
                            () -> {
                                counts.leaderTicks++;
                                check(
                                        leader.replica().leaderTerm() == leader.term(),
                                        "an ended term ticks");
                            });
                    return () -> led.remove(group);
                });
    }

    private void write(SimHost host, ReplicatedService<TicketMachine, Long> service, int group) {
        long ticket = nextTicket++;
        cuts.onWrite(group, ticket);
        boolean isRemote = service.local(group) == null;
        service.write(
                group,
                new EncodedCommand(FormatLevel.FIRST, TicketMachine.NUMBER.encode(ticket), false),
                result -> {
                    pending.merge(host, -1, Integer::sum);
                    writes.add(new Write(group, ticket, result));
                    if (result instanceof Result.Applied<Long>(Long position)) {
                        acknowledged[group] = Math.max(acknowledged[group], position);
                        cuts.onAcknowledged(group, ticket);
                        counts.remoteWrites += isRemote ? 1 : 0;
                    }
                });
    }

    private void read(SimHost host, ReplicatedService<TicketMachine, Long> service, int group) {
        long floor = acknowledged[group];
        boolean isRemote = service.local(group) == null;
        service.read(
                group,
                TicketMachine.LAST,
                true,
                result -> {
                    pending.merge(host, -1, Integer::sum);
                    check(!(result instanceof Result.Unknown), "a read has an unknown result");
                    if (result instanceof Result.Applied<Long>(Long last)) {
                        check(last >= floor, "a stale read");
                        counts.remoteReads += isRemote ? 1 : 0;
                    }
                });
    }

    private void check(boolean holds, String violation) {
        if (!holds) {
            violations.add(violation);
        }
    }

    @Override
    public void onHealed() {
        healed = true;
    }

    @Override
    public boolean isSettled() {
        SimHost.require(violations.isEmpty(), "%s", violations);
        List<SimHost> alive = services.keySet().stream().filter(SimHost::isAlive).toList();
        if (alive.stream().anyMatch(host -> pending.getOrDefault(host, 0) != 0)) {
            return false;
        }
        for (Write write : writes) {
            var replica = services.get(alive.getFirst()).local(write.group);
            if (replica == null || replica.machine().tickets().size() < acknowledged[write.group]) {
                return false;
            }
            long position = replica.machine().tickets().indexOf(write.ticket) + 1;
            SimHost.require(
                    write.result.orElse(_ -> 0L, _ -> position) == position,
                    "%s, but the ticket's position is %d",
                    write,
                    position);
        }
        SimHost.require(
                Collections.disjoint(executedCalls, rejectedCalls), "a rejected call was executed");
        counts.cuts += cuts.check();
        return true;
    }
}
