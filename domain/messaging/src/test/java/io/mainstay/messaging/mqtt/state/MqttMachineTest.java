package io.mainstay.messaging.mqtt.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.messaging.api.MqttAdmin;
import io.mainstay.messaging.message.MqttApplicationMessage;
import io.mainstay.messaging.mqtt.command.BatchReply;
import io.mainstay.messaging.mqtt.command.ChangeResult;
import io.mainstay.messaging.mqtt.command.MqttCommand;
import io.mainstay.messaging.mqtt.command.SessionChange;
import io.mainstay.messaging.mqtt.command.StagedDelivery;
import io.mainstay.messaging.mqtt.command.StoredSubscription;
import io.mainstay.messaging.mqtt.command.VhostId;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;

/// Applies random commands to two machines, one of which is restored from a snapshot after each.
class MqttMachineTest {
    private static final long LIMIT_BYTES = 4_000;

    private final Random random = new Random(1);
    private final MqttMachine machine = new MqttMachine();
    private final MqttMachine restored = new MqttMachine();
    private long timeMs;
    private int batchNumber;

    private BatchReply apply(MqttCommand command) {
        timeMs += 10;
        BatchReply reply = machine.apply(0, timeMs, command).reply();
        assertThat(
                        restored.apply(
                                        0,
                                        timeMs,
                                        restored.decode(
                                                MqttCommand.CODEC.levelOf(command),
                                                MqttCommand.CODEC.encode(command)))
                                .reply())
                .isEqualTo(reply);
        ByteBuffer snapshot = ByteBuffer.allocate(1 << 16);
        restored.snapshot(snapshot::put);
        restored.restore(1, snapshot.flip());
        machine.publish(0);
        restored.publish(0);
        assertThat(restored.digest()).isEqualTo(machine.digest());
        assertThat(restored.stats()).isEqualTo(machine.stats());
        return reply;
    }

    private MqttApplicationMessage message() {
        return new MqttApplicationMessage(
                "t/" + random.nextInt(40),
                new byte[random.nextInt(5)],
                random.nextInt(3),
                random.nextBoolean(),
                timeMs + random.nextInt(9_000),
                0,
                MqttApplicationMessage.Properties.NONE);
    }

    private SessionChange change() {
        String filter = List.of("a", "#", "$share/g/a").get(random.nextInt(3));
        int packetId = random.nextInt(3);
        return switch (random.nextInt(10)) {
            case 0, 1 ->
                    new SessionChange.Connect(
                            new VhostId("/", random.nextInt(2)),
                            "c" + random.nextInt(3),
                            "u" + random.nextInt(2),
                            random.nextBoolean(),
                            random.nextInt(4) == 0,
                            300L * random.nextInt(3),
                            random.nextBoolean()
                                    ? null
                                    : new SessionChange.Will(
                                            message(), 200L * random.nextInt(3), -1));
            case 2 -> new SessionChange.Disconnect(300L * random.nextInt(3));
            case 3 ->
                    new SessionChange.Subscribe(
                            new StoredSubscription(
                                    filter, random.nextInt(3), false, false, 0, 0, ""));
            case 4 -> new SessionChange.Unsubscribe(filter);
            case 5 ->
                    new SessionChange.Publish(
                            List.of(new SessionChange.Incoming(packetId, message())));
            case 6 -> new SessionChange.ReleaseIncoming(packetId);
            case 7 ->
                    new SessionChange.Stage(
                            List.of(
                                    new SessionChange.Outgoing(
                                            new StagedDelivery(packetId, message(), List.of()),
                                            new SessionChange.FromRetained(filter))));
            case 8 -> new SessionChange.ReleaseOutgoing(packetId);
            default -> new SessionChange.CompleteOutgoing(packetId);
        };
    }

    private void forwardAll() {
        apply(
                new MqttCommand.Forwarded(
                        machine.outboxAfter(0).entries().stream()
                                .map(MqttOutbox.Entry::sequence)
                                .toList(),
                        List.of()));
    }

    private static SessionChange subscribe(String filter, int qos) {
        return new SessionChange.Subscribe(
                new StoredSubscription(filter, qos, false, false, 0, 0, null));
    }

    @Test
    void willInTheOutboxIsFoundAfterItsSessionHasEnded() {
        var vhost = new VhostId("/", 0);
        var will = new SessionChange.Will(message(), 0, -1);
        write(LIMIT_BYTES, new SessionChange.Connect(vhost, "c", "u", false, true, 0, will));
        write(LIMIT_BYTES, new SessionChange.Disconnect(0));
        long sequence = machine.outboxAfter(0).entries().getFirst().sequence();
        var name = new MqttMachine.SessionName(vhost, "c");

        assertThat(machine.firstInOutbox(name)).isEqualTo(sequence);
        assertThat(restored.firstInOutbox(name)).isEqualTo(sequence);
        assertThat(machine.firstInOutbox(new MqttMachine.SessionName(vhost, "other")))
                .isEqualTo(Long.MAX_VALUE);

        forwardAll();
        assertThat(machine.firstInOutbox(name)).isEqualTo(Long.MAX_VALUE);
        assertThat(restored.firstInOutbox(name)).isEqualTo(Long.MAX_VALUE);
    }

    @Test
    void queuesCountAgainstTheLimit() {
        var operations =
                Stream.of(
                                new SessionChange.Connect(
                                        new VhostId("/", 0), "c", "u", false, true, 0, null),
                                subscribe("a", 0),
                                subscribe("b", 1),
                                subscribe("c", 2),
                                subscribe("$share/g/a", 0),
                                subscribe("a", 1),
                                new SessionChange.Unsubscribe("$share/g/a"),
                                subscribe("a", 1))
                        .map(change -> new MqttCommand.Operation(1, change))
                        .toList();
        assertThat(apply(new MqttCommand.Batch(1, 7, 1, LIMIT_BYTES, operations)).results())
                .map(ChangeResult::isOk)
                .containsExactly(true, true, true, true, true, false, true, true);
    }

    private ChangeResult write(long limitBytes, SessionChange change) {
        var operations = List.of(new MqttCommand.Operation(1, change));
        return apply(new MqttCommand.Batch(1, 7, ++batchNumber, limitBytes, operations))
                .results()
                .getFirst();
    }

    private ChangeResult deliver(long limitBytes, long share, long sequence) {
        var outgoing =
                new SessionChange.Outgoing(
                        new StagedDelivery(1, message(), List.of()),
                        new SessionChange.FromQueue(share, 1, sequence));
        ChangeResult result = write(limitBytes, new SessionChange.Stage(List.of(outgoing)));
        write(limitBytes, new SessionChange.CompleteOutgoing(1));
        return result;
    }

    private ChangeResult connectAndStage(long connection, int payloadBytes, boolean staysInLog) {
        var message =
                new MqttApplicationMessage(
                        "t",
                        new byte[payloadBytes],
                        2,
                        true,
                        MqttApplicationMessage.NEVER,
                        0,
                        MqttApplicationMessage.Properties.NONE);
        var operations =
                Stream.of(
                                new SessionChange.Connect(
                                        new VhostId("/", 0),
                                        "c" + connection,
                                        "u",
                                        false,
                                        true,
                                        1 << 20,
                                        null),
                                new SessionChange.Stage(
                                        List.of(
                                                new SessionChange.Outgoing(
                                                        new StagedDelivery(1, message, List.of()),
                                                        new SessionChange.FromRetained("t"))),
                                        staysInLog),
                                new SessionChange.Disconnect(1 << 20))
                        .map(change -> new MqttCommand.Operation(connection, change))
                        .toList();
        var batch = new MqttCommand.Batch(1, 7, ++batchNumber, 20_000, operations);
        ByteBuffer bytes = MqttCommand.CODEC.encode(batch);
        MqttCommand decoded =
                machine.decode(MqttCommand.CODEC.levelOf(batch), bytes, connection << 20);
        assertThat(machine.retainsPayload(decoded)).isEqualTo(staysInLog);
        return machine.apply(0, timeMs, decoded).reply().results().get(1);
    }

    @Test
    void messagesInTheHeapWaitForRoomAndThoseInTheLogDoNot() {
        assertThat(connectAndStage(1, 16_000, false).isOk()).isTrue();
        assertThat(connectAndStage(2, 16_000, false).status()).isEqualTo(ChangeResult.Status.FULL);
        assertThat(connectAndStage(3, 100, false).isOk()).isTrue();
        for (int connection = 4; connection < 14; connection++) {
            assertThat(connectAndStage(connection, 16_000, true).isOk()).isTrue();
        }

        ByteBuffer snapshot = ByteBuffer.allocate(20_000);
        machine.snapshot(snapshot::put);
        restored.restore(machine.writtenVersion(), snapshot.flip());
        assertThat(restored.digest()).isEqualTo(machine.digest());
        List<Long> connections = new ArrayList<>();
        restored.forEachPayload(5 << 20, 8 << 20, (address, _) -> connections.add(address >> 20));
        assertThat(connections).containsExactly(5L, 6L, 7L);
        assertThat(restored.livePayloadBytes()).isBetween(160_000L, 161_000L);

        restored.apply(0, timeMs, new MqttCommand.DropVhost(new VhostId("/", 0)));
        assertThat(restored.payloadsNeededFrom()).isEqualTo(Long.MAX_VALUE);
        assertThat(restored.livePayloadBytes()).isZero();
    }

    @Test
    void sharedSubscriptionWaitsAtTheLimitAndForgetsNoDelivery() {
        write(
                LIMIT_BYTES,
                new SessionChange.Connect(new VhostId("/", 0), "c", "u", false, true, 0, null));
        long share = write(LIMIT_BYTES, subscribe("$share/g/a", 2)).values().getFirst();
        long sequence = 0;
        while (deliver(LIMIT_BYTES, share, sequence).isOk()) {
            sequence += Long.SIZE;
            assertThat(sequence).isLessThan(10_000);
        }
        assertThat(write(LIMIT_BYTES, new SessionChange.Stage(List.of())).status())
                .isEqualTo(ChangeResult.Status.FULL);
        assertThat(deliver(2 * LIMIT_BYTES, share, 0).values()).containsExactly(0L);
        assertThat(deliver(2 * LIMIT_BYTES, share, sequence).values()).containsExactly(1L);
    }

    @Test
    void snapshotsAndRepeatedBatchesChangeNothingAndAllMemoryIsReturned() {
        Set<ChangeResult.Status> seen = new HashSet<>();
        int batches = 400;
        for (int number = 1; number <= batches; number++) {
            var batch =
                    new MqttCommand.Batch(
                            1,
                            7,
                            number,
                            LIMIT_BYTES,
                            Stream.generate(
                                            () ->
                                                    new MqttCommand.Operation(
                                                            random.nextInt(5), change()))
                                    .limit(8)
                                    .toList());
            BatchReply reply = apply(batch);
            reply.results().forEach(result -> seen.add(result.status()));
            long digest = machine.digest();
            assertThat(apply(batch)).isEqualTo(reply);
            apply(new MqttCommand.ExpireLease(1, 7, number - 1));
            assertThat(machine.digest()).isEqualTo(digest);
            if (number % 10 == 0) {
                apply(new MqttCommand.ExpireDue());
                forwardAll();
            }
        }
        assertThat(seen).containsExactlyInAnyOrder(ChangeResult.Status.values());
        apply(new MqttCommand.ExpireLease(1, 7, batches));
        assertThat(
                        apply(new MqttCommand.Batch(1, 7, batches + 1, LIMIT_BYTES, List.of()))
                                .isFenced())
                .isTrue();
        machine.vhosts().forEach(vhost -> apply(new MqttCommand.DropVhost(vhost)));
        forwardAll();
        assertThat(machine.stats())
                .isEqualTo(
                        new MqttMachine.Stats(
                                0, 0, 0, 0, 0, 0, LIMIT_BYTES, Long.MAX_VALUE, List.of()));
    }

    @Test
    void deletionsReleaseAllMemoryOnBothReplicas() {
        apply(new MqttCommand.Batch(1, 7, ++batchNumber, LIMIT_BYTES, List.of()));
        for (int i = 0; i < 1_000; i++) {
            apply(
                    new MqttCommand.Batch(
                            1,
                            7,
                            ++batchNumber,
                            LIMIT_BYTES,
                            List.of(new MqttCommand.Operation(1 + random.nextInt(3), change()))));
            if (i % 50 == 49) {
                deleteAll(new VhostId("/", 0));
                deleteAll(new VhostId("/", 1));
                forwardAll();
                MqttMachine.Stats stats = machine.stats();
                assertThat(
                                List.of(
                                        stats.sessionBytes(),
                                        stats.stagedBytes(),
                                        stats.retainedBytes()))
                        .containsOnly(0L);
                assertThat(stats.leases()).isEmpty();
            }
        }
    }

    private void deleteAll(VhostId vhost) {
        var all = new MqttMachine.ListRequest(vhost, new MqttAdmin.NameRange("", "", 100));
        machine.listSessions(all)
                .forEach(each -> apply(new MqttCommand.DeleteSession(vhost, each.clientId())));
        machine.listRetained(all)
                .forEach(each -> apply(new MqttCommand.DeleteRetained(vhost, each.topic())));
    }
}
