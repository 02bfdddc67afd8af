package io.mainstay.messaging.mqtt.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.common.Result;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.SimHost;
import io.mainstay.kernel.group.SimWorkload;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.SimulatedRpcNetwork;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.messaging.api.QueueSession.PublishOutcome;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.message.MqttApplicationMessage;
import io.mainstay.messaging.message.PublishId;
import io.mainstay.messaging.mqtt.command.BatchReply;
import io.mainstay.messaging.mqtt.command.ChangeResult;
import io.mainstay.messaging.mqtt.command.LoggedMessage;
import io.mainstay.messaging.mqtt.command.MqttCommand;
import io.mainstay.messaging.mqtt.command.SessionChange;
import io.mainstay.messaging.mqtt.command.StagedDelivery;
import io.mainstay.messaging.mqtt.command.VhostId;
import io.mainstay.messaging.mqtt.state.MqttMachine;
import io.mainstay.messaging.mqtt.state.MqttOutbox;
import io.mainstay.messaging.mqtt.state.RetainedStore;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;

/// Devices move between nodes at random. Each publishes retained QoS 2 messages, and receives each from a queue that keeps redelivering the previous one. Every message and every will must arrive exactly once.
final class MqttWorkload implements SimWorkload {
    private static final long MS = 1_000_000;
    private static final VhostId VHOST = new VhostId("/", 0);
    private static final int PACKET_ID = 1;

    enum Bug {
        NONE,
        QUEUE_IGNORES_PUBLISH_IDS
    }

    private enum Step {
        PUBLISH,
        PUBREL,
        RECEIVE,
        PUBREC,
        PUBCOMP
    }

    private static final class Device {
        final String id;
        int number = 1;
        Step step = Step.PUBLISH;
        long session;
        @Nullable Link link;

        Device(String id) {
            this.id = id;
        }
    }

    private final Bug bug;
    private final SimulatedRpcNetwork network = new SimulatedRpcNetwork();
    private final Map<SimHost, ReplicatedService<MqttMachine, BatchReply>> services =
            new HashMap<>();
    private final List<Device> devices = List.of(new Device("a"), new Device("b"), new Device("c"));

    /// The sequences and payloads in each of two queues.
    private final List<TreeSet<Long>> sequences = List.of(new TreeSet<>(), new TreeSet<>());

    private final List<Set<String>> stored = List.of(new HashSet<>(), new HashSet<>());
    private final Set<String> expectedWills = new TreeSet<>();
    private final List<String> violations = new ArrayList<>();
    private int links;
    private int lastNumber = Integer.MAX_VALUE;

    MqttWorkload(Bug bug) {
        this.bug = bug;
    }

    @Override
    public List<StateMachine<?, ?>> machines(SimHost host, int group) {
        var service = services.computeIfAbsent(host, _ -> MqttStore.newService());
        return group == MqttStore.GROUP
                ? ReplicatedService.machinesFor(GroupInfo.of(group), List.of(service))
                : List.of(new MqttMachine());
    }

    @Override
    public SimWorkload.Command command(int group, long number, RandomGenerator random) {
        return new SimWorkload.Command(
                MachineId.MQTT,
                MqttCommand.LEVEL,
                MqttCommand.CODEC.encode(new MqttCommand.ExpireDue()));
    }

    @Override
    public boolean repeatsCommands() {
        return true;
    }

    @Override
    public void onNodeStarted(SimHost host) {
        PeerRpc rpc = new PeerRpc(network.link(host));
        Executor loop = host.eventLoop((int) MS);
        MqttStore store =
                new MqttStore(
                        services.get(host),
                        host.startRuntime(rpc, UnaryOperator.identity()),
                        rpc,
                        host.platform(),
                        loop,
                        loop,
                        new FakeQueues(host),
                        new NodeTimeout(0, _ -> 0),
                        () -> 1 << 20);
        host.every(
                50 * MS,
                () -> {
                    Device device = devices.get(host.random().nextInt(devices.size()));
                    boolean moves = !isHealed() && host.random().nextInt(10) == 0;
                    if (device.number <= lastNumber
                            && (device.link == null || !device.link.host.isAlive() || moves)) {
                        new Link(device, host, store, loop).takeOver();
                    }
                });
    }

    private static MqttApplicationMessage message(String topic, String payload) {
        return new MqttApplicationMessage(
                topic,
                payload.getBytes(UTF_8),
                2,
                true,
                MqttApplicationMessage.NEVER,
                0,
                MqttApplicationMessage.Properties.NONE);
    }

    private boolean isStored(String payload) {
        return stored.stream().allMatch(queue -> queue.contains(payload));
    }

    private void check(boolean holds, String violation) {
        if (!holds) {
            violations.add(violation);
        }
    }

    /// One connection. It ends when it notices that its device has left.
    private final class Link {
        final Device device;
        final SimHost host;
        final MqttStore store;
        final Executor loop;
        final long connection;

        Link(Device device, SimHost host, MqttStore store, Executor loop) {
            this.device = device;
            this.host = host;
            this.store = store;
            this.loop = loop;
            this.connection = store.log().register(_ -> loop.execute(this::close));
        }

        void takeOver() {
            device.link = this;
            store.prepareTakeover(
                    new MqttMachine.TakeoverRequest(
                            new MqttMachine.SessionName(VHOST, device.id), "user", false),
                    isPrepared ->
                            loop.execute(
                                    isPrepared && device.link == this
                                            ? this::connect
                                            : this::close));
        }

        void connect() {
            String will = "will " + ++links;
            write(
                    new SessionChange.Connect(
                            VHOST,
                            device.id,
                            "user",
                            false,
                            false,
                            1L << 40,
                            new SessionChange.Will(message("will", will), 0, -1)),
                    values -> {
                        check(
                                device.session == 0 || device.session == values.getFirst(),
                                "a session is lost");
                        device.session = values.getFirst();
                        expectedWills.add(will);
                        store.readSession(
                                new MqttMachine.SessionName(VHOST, device.id), then(this::resume));
                    });
        }

        void resume(MqttMachine.SessionContents contents) {
            if (contents.staged().isEmpty()) {
                check(device.step != Step.PUBREC, "a staged delivery is lost");
            } else if (contents.staged().getFirst().message() != null
                    || contents.staged().getFirst().location() != null) {
                check(
                        device.step == Step.RECEIVE || device.step == Step.PUBREC,
                        "a released delivery is sent again");
                device.step = Step.PUBREC;
                if (contents.staged().getFirst().location() instanceof LoggedMessage location) {
                    store.readStaged(location, then(this::verifyStaged));
                    return;
                }
            }
            run(device.step);
        }

        void verifyStaged(MqttApplicationMessage message) {
            check(
                    message.topic().equals(device.id)
                            && new String(message.payload(), UTF_8).equals("m" + device.number),
                    "the log has another message than was staged");
            run(device.step);
        }

        void run(Step step) {
            device.step = step;
            if (device.number > lastNumber) {
                close();
                return;
            }
            switch (step) {
                case PUBLISH -> publish(device.id + device.number);
                case PUBREL ->
                        write(new SessionChange.ReleaseIncoming(PACKET_ID), _ -> run(Step.RECEIVE));
                case RECEIVE ->
                        write(
                                new SessionChange.Stage(
                                        List.of(
                                                delivery(device.number),
                                                delivery(Math.max(1, device.number - 1))),
                                        host.random().nextInt(4) > 0),
                                values -> {
                                    check(
                                            values.equals(List.of(1L, 0L)),
                                            "a delivery is dropped or staged twice");
                                    run(Step.PUBREC);
                                });
                case PUBREC ->
                        write(new SessionChange.ReleaseOutgoing(PACKET_ID), _ -> run(Step.PUBCOMP));
                case PUBCOMP ->
                        write(
                                new SessionChange.CompleteOutgoing(PACKET_ID),
                                _ -> {
                                    device.number++;
                                    run(Step.PUBLISH);
                                });
            }
        }

        SessionChange.Outgoing delivery(int number) {
            return new SessionChange.Outgoing(
                    new StagedDelivery(PACKET_ID, message(device.id, "m" + number), List.of()),
                    new SessionChange.FromQueue(device.session, 1, number));
        }

        void publish(String payload) {
            write(
                    new SessionChange.Publish(
                            List.of(
                                    new SessionChange.Incoming(
                                            PACKET_ID, message(device.id, payload)))),
                    values -> store.awaitForwarded(values, then(_ -> verify(payload))));
        }

        void verify(String payload) {
            check(isStored(payload), "an acknowledged message is not in its queues");
            store.readRetained(
                    new RetainedStore.PageRequest(VHOST, device.id + "/#", ""),
                    then(
                            page -> {
                                check(
                                        page.messages().stream()
                                                .anyMatch(
                                                        each ->
                                                                new String(each.payload(), UTF_8)
                                                                        .equals(payload)),
                                        "a stale retained message");
                                run(Step.PUBREL);
                            }));
        }

        void write(SessionChange change, Consumer<List<Long>> next) {
            store.log()
                    .write(
                            connection,
                            change,
                            result ->
                                    then(next)
                                            .accept(
                                                    result.status()
                                                                    == ChangeResult.Status
                                                                            .DISCONNECTED
                                                            ? new Result.Unknown<>("")
                                                            : new Result.Applied<>(
                                                                    result.values())));
        }

        <T> Consumer<Result<T>> then(Consumer<T> next) {
            return result ->
                    loop.execute(
                            () -> {
                                if (device.link == this
                                        && result instanceof Result.Applied<T>(T value)) {
                                    next.accept(value);
                                } else {
                                    close();
                                }
                            });
        }

        void close() {
            device.link = device.link == this ? null : device.link;
            store.log().write(connection, new SessionChange.Disconnect(1L << 40), _ -> {});
        }
    }

    /// Deduplicates as real queues do. Some publishes fail, before or after they are stored.
    private final class FakeQueues implements MqttQueues {
        private final SimHost host;

        FakeQueues(SimHost host) {
            this.host = host;
        }

        @Override
        public void awaitTopology(Consumer<Boolean> done) {
            done.accept(true);
        }

        @Override
        public boolean exists(VhostId vhost) {
            return true;
        }

        @Override
        public Map<Integer, List<Long>> route(MqttOutbox.Entry entry) {
            return new TreeMap<>(Map.of(1, List.of(0L), 2, List.of(1L)));
        }

        @Override
        public void publish(
                MqttApplicationMessage message,
                PublishId id,
                List<Long> queues,
                boolean parksIfFull,
                Consumer<PublishOutcome> done) {
            int queue = queues.getFirst().intValue();
            boolean fails = !isHealed() && host.random().nextInt(8) == 0;
            TreeSet<Long> window = sequences.get(queue);
            if ((!fails || host.random().nextBoolean())
                    && window.ceiling(id.sequence() + 4_096) == null
                    && (window.add(id.sequence()) || bug == Bug.QUEUE_IGNORES_PUBLISH_IDS)) {
                check(
                        stored.get(queue).add(new String(message.payload(), UTF_8)),
                        "a message is stored twice");
            }
            host.schedule(
                    host.random().nextInt(20) * MS,
                    () -> done.accept(fails ? PublishOutcome.FAILED : PublishOutcome.CONFIRMED));
        }

        @Override
        public void flush() {}

        @Override
        public Map<Long, List<QueueView>> ownedQueues() {
            return Map.of();
        }

        @Override
        public void delete(String vhost, String queue) {
            violations.add("the queue of a live session is deleted");
        }
    }

    private boolean isHealed() {
        return lastNumber != Integer.MAX_VALUE;
    }

    @Override
    public void onHealed() {
        lastNumber = devices.stream().mapToInt(device -> device.number).max().orElseThrow();
    }

    @Override
    public boolean isSettled() {
        SimHost.require(violations.isEmpty(), "%s", violations);
        expectedWills.removeIf(this::isStored);
        return expectedWills.isEmpty()
                && devices.stream().allMatch(device -> device.number > lastNumber);
    }

    @Override
    public String describePendingWork() {
        return expectedWills
                + " "
                + devices.stream().map(device -> device.step + " " + device.number).toList();
    }
}
