package io.mainstay.rocketmq.pop;

import static io.mainstay.rocketmq.pop.SimulatedGroup.MS;
import static io.mainstay.rocketmq.pop.SimulatedGroup.ORDERS;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.common.memory.ResponseScheduler;
import io.mainstay.kernel.group.FaultMix;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.SimHost;
import io.mainstay.kernel.group.SimWorkload;
import io.mainstay.kernel.group.SimulationRunner;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.SimulatedRpcNetwork;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.kernel.timer.ClusterClock;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.rocketmq.api.BrokerException;
import io.mainstay.rocketmq.api.Message;
import io.mainstay.rocketmq.api.MessageFilter;
import io.mainstay.rocketmq.pop.state.CursorKey;
import io.mainstay.rocketmq.pop.state.PopCommand;
import io.mainstay.rocketmq.pop.state.PopMachine;
import io.mainstay.rocketmq.pop.state.PopReply;
import io.mainstay.topics.api.CommittedOffset;
import io.mainstay.topics.api.ConditionalOffsets;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.api.TopicsView;

import org.junit.jupiter.api.Test;

import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;

/// Runs pop consumers at every node under crashes, partitions and replica moves. The cursors are on real raft groups; the queues and the committed offsets are models.
///
/// - A committed offset never passes a message that was not handled since the last reset.
/// - A message is not delivered after its ack, or while it is invisible.
/// - A FIFO group processes each queue in order.
/// - After the faults, every group's offsets reach the ends of its queues.
class PopSimulationTest {
    private static final Supplier<FaultMix> EVERY_FAULT =
            () -> FaultMix.withGoodClocks(10_000, 80).withConstantSkew();

    private int acksDuringFaults;

    @Test
    void nothingIsLostUnderEveryFault() {
        SimulationRunner.run(
                "domain/rocketmq PopSimulationTest#nothingIsLostUnderEveryFault",
                3,
                3,
                EVERY_FAULT,
                () -> new Consumers(false));
        assertThat(acksDuringFaults).isGreaterThan(20);
    }

    @Test
    @LongTest
    void nothingIsLostWhileReplicasMove() {
        SimulationRunner.run(
                "domain/rocketmq PopSimulationTest#nothingIsLostWhileReplicasMove",
                1,
                4,
                () -> {
                    FaultMix mix = EVERY_FAULT.get();
                    mix.replicaMoveMs = 700;
                    mix.blackoutMs = 0;
                    return mix;
                },
                () -> new Consumers(false));
        assertThat(acksDuringFaults).isPositive();
    }

    @Test
    @LongTest
    void commitThatOverwritesAResetIsDetected() {
        assertThat(SimulationRunner.firstFailure(100, 3, EVERY_FAULT, () -> new Consumers(true)))
                .contains("replaying committed");
    }

    private final class Consumers implements SimWorkload {
        private static final long INVISIBLE_MS = 500;

        private final Map<String, SimulatedGroup> groups = new TreeMap<>();
        private final Map<SimHost, ReplicatedService<PopMachine, PopReply>> services =
                new IdentityHashMap<>();
        private final Map<Integer, Node> nodes = new TreeMap<>();
        private final SimulatedRpcNetwork links = new SimulatedRpcNetwork();
        private final TopicsView topics;
        private final boolean overwritesResets;
        private boolean isHealed;

        Consumers(boolean overwritesResets) {
            this.overwritesResets = overwritesResets;
            Map<String, TopicView> all = new HashMap<>(Map.of(ORDERS.name(), ORDERS));
            for (SimulatedGroup group :
                    List.of(
                            new SimulatedGroup("mixed", 2, false, "a", "b"),
                            new SimulatedGroup("fifo", 3, true, "a"),
                            new SimulatedGroup("replaying", 4, false, "b"))) {
                groups.put(group.name, group);
                all.put(group.retries.name(), group.retries);
            }
            topics = new TopicsView(all, all.size());
        }

        @Override
        public List<StateMachine<?, ?>> machines(SimHost host, int group) {
            var service = services.computeIfAbsent(host, _ -> PopConsumers.newService());
            return GroupKind.DATA.has(group)
                    ? ReplicatedService.machinesFor(GroupInfo.of(group), List.of(service))
                    : List.of(new PopMachine());
        }

        @Override
        public void onNodeStarted(SimHost host) {
            services.keySet().removeIf(other -> other.node() == host.node() && !other.equals(host));
            Node node = new Node(host);
            nodes.put(host.node(), node);
            host.every(100 * MS, node::produce);
            groups.values()
                    .forEach(group -> group.filters.forEach(tag -> node.receive(group, tag)));
        }

        @Override
        public Command command(int group, long number, RandomGenerator random) {
            return new Command(
                    MachineId.POP,
                    PopCommand.LEVEL,
                    PopCommand.CODEC.encode(new PopCommand.Drop(new CursorKey(0, "none"), number)));
        }

        @Override
        public boolean repeatsCommands() {
            return true;
        }

        @Override
        public void onHealed() {
            isHealed = true;
        }

        @Override
        public boolean isSettled() {
            return groups.values().stream().allMatch(SimulatedGroup::isDrained);
        }

        @Override
        public String describePendingWork() {
            return groups.values().stream()
                    .filter(group -> !group.isDrained())
                    .map(group -> group.name + " is at " + group.offsets)
                    .collect(Collectors.joining("; "));
        }

        private final class Node implements ConditionalOffsets {
            private final SimHost host;
            private final Executor loop;
            private final ResponseScheduler responses =
                    new ResponseScheduler(MemoryPool.withLimit(1));
            private final PopConsumers consumers;

            Node(SimHost host) {
                this.host = host;
                loop = host.eventLoop(100_000);
                PeerRpc rpc = new PeerRpc(links.link(host));
                ServiceRuntime runtime = host.startRuntime(rpc, group -> group);
                var clusterClock = new ClusterClock(host.platform().clock(), rpc);
                runtime.every(ServiceRuntime.TICK, clusterClock::tick);
                consumers =
                        new PopConsumers(
                                host.platform(),
                                clusterClock,
                                runtime,
                                services.get(host),
                                _ -> this,
                                () -> topics);
            }

            private SimulatedGroupClient client(String group) {
                return new SimulatedGroupClient(host, groups.get(group), () -> isHealed);
            }

            private PopSession session(SimulatedGroup group) {
                return new PopSession(consumers, client(group.name), ORDERS);
            }

            @Override
            public CompletableFuture<Map<Long, CommittedOffset>> fetch(
                    String group, List<Long> partitions) {
                return client(group).call(() -> Map.copyOf(groups.get(group).offsets));
            }

            @Override
            public CompletableFuture<Boolean> compareAndSet(
                    String name, long partition, CommittedOffset expected, CommittedOffset next) {
                SimulatedGroup group = groups.get(name);
                boolean isReplaying = name.equals("replaying");
                if (isReplaying && next.offset() > 0 && isFaulty(3)) {
                    group.reset();
                }
                return client(name)
                        .call(
                                () ->
                                        group.compareAndSet(
                                                partition,
                                                overwritesResets && group.wasReset()
                                                        ? group.offsets.getOrDefault(
                                                                partition, expected)
                                                        : expected,
                                                next));
            }

            private boolean isFaulty(int oneIn) {
                return !isHealed && host.random().nextInt(oneIn) == 0;
            }

            void produce() {
                if (!isHealed) {
                    var message =
                            new Message(
                                    new byte[0],
                                    Map.of(
                                            Message.TAGS,
                                            List.of("a", "b", "c").get(host.random().nextInt(3))),
                                    0,
                                    0,
                                    "",
                                    0);
                    groups.values()
                            .forEach(
                                    group ->
                                            group.append(
                                                    ORDERS, host.random().nextInt(2), message));
                }
            }

            void receive(SimulatedGroup group, String tag) {
                long askedNanos = host.nanos();
                var push =
                        group.name.equals("mixed") && isFaulty(3)
                                ? new ReceiveRequest.Push("", () -> false)
                                : null;
                var request =
                        new ReceiveRequest(
                                MessageFilter.parse(null, tag),
                                host.random().nextInt(1, 10),
                                INVISIBLE_MS,
                                1_000,
                                push,
                                new ReceiveRequest.Response(
                                        responses.newClient(1, host::nanos).newPermit(), loop));
                var result = session(group).receive(request, loop);
                var _ = result.whenComplete((_, _) -> request.response().permit().close());
                if (isFaulty(10)) {
                    host.schedule(host.random().nextLong(50 * MS), () -> result.cancel(false));
                }
                var _ =
                        result.whenComplete(
                                (batch, failure) ->
                                        host.schedule(
                                                MS,
                                                () -> {
                                                    SimHost.require(
                                                            failure == null
                                                                    || result.isCancelled()
                                                                    || BrokerException.causeOf(
                                                                                    failure)
                                                                            != null,
                                                            "%s",
                                                            failure);
                                                    if (batch != null) {
                                                        group.onReceived(
                                                                batch,
                                                                askedNanos,
                                                                host.nanos(),
                                                                INVISIBLE_MS);
                                                        batch.stream()
                                                                .takeWhile(_ -> !isFaulty(8))
                                                                .forEach(
                                                                        message ->
                                                                                process(
                                                                                        group, tag,
                                                                                        message));
                                                    }
                                                    receive(group, tag);
                                                }));
            }

            /// Settles the message through any node.
            private void process(SimulatedGroup group, String tag, PoppedMessage message) {
                SimHost.require(
                        tag.equals(message.stored().message().property(Message.TAGS)),
                        "a message does not match its filter");
                Node other = nodes.getOrDefault(host.random().nextInt(1, 5), this);
                if (message.handle().isPush() && isFaulty(2)) {
                    other.host.schedule(
                            MS,
                            () ->
                                    other.session(group)
                                            .changeInvisibility(message.handle(), INVISIBLE_MS));
                    return;
                }
                group.onProcessed(message);
                other.host.schedule(
                        MS,
                        () ->
                                other.session(group)
                                        .ack(message.handle())
                                        .thenAccept(
                                                isAcked -> {
                                                    if (isAcked) {
                                                        group.ackedNanos.putIfAbsent(
                                                                message.stored().id(),
                                                                host.nanos());
                                                        acksDuringFaults += isHealed ? 0 : 1;
                                                    }
                                                }));
            }
        }
    }
}
