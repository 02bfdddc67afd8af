package io.mainstay.it.memory;

import static io.mainstay.it.memory.StoreSamples.text;

import io.mainstay.messaging.message.MqttApplicationMessage;
import io.mainstay.messaging.mqtt.command.MqttCommand;
import io.mainstay.messaging.mqtt.command.SessionChange;
import io.mainstay.messaging.mqtt.command.StagedDelivery;
import io.mainstay.messaging.mqtt.command.StoredSubscription;
import io.mainstay.messaging.mqtt.command.VhostId;
import io.mainstay.messaging.mqtt.state.MqttMachine;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// The MQTT state's part of [StoreSamples].
final class MqttSamples {
    private MqttSamples() {}

    static Map<String, Supplier<LongSupplier>> all() {
        Map<String, Supplier<LongSupplier>> all = new LinkedHashMap<>();
        all.put("MQTT, sessions", () -> fill(10_000, i -> List.of(connect("c" + i))));
        all.put("MQTT, long client ids", () -> fill(5_000, i -> List.of(connect(text(i, 200)))));
        all.put(
                "MQTT, subscriptions",
                () ->
                        fill(
                                5_000,
                                i ->
                                        List.of(
                                                connect("c" + i),
                                                new SessionChange.Subscribe(
                                                        new StoredSubscription(
                                                                "a/" + i, 0, false, false, 0, 0,
                                                                null)))));
        all.put("MQTT, small retained messages", () -> fill(10_000, i -> retain(i, "t" + i, 10)));
        all.put("MQTT, large retained messages", () -> fill(400, i -> retain(i, "t" + i, 20_000)));
        all.put("MQTT, long topics", () -> fill(5_000, i -> retain(i, text(i, 250), 10)));
        all.put(
                "MQTT, unacknowledged deliveries",
                () -> fill(300, i -> List.of(connect("c" + i), stage())));
        return all;
    }

    private static SessionChange connect(String clientId) {
        return new SessionChange.Connect(
                new VhostId("/", 0), clientId, "user", false, true, 0, null);
    }

    private static MqttApplicationMessage message(String topic, int bytes) {
        return new MqttApplicationMessage(
                topic,
                new byte[bytes],
                1,
                true,
                MqttApplicationMessage.NEVER,
                0,
                MqttApplicationMessage.Properties.NONE);
    }

    private static List<SessionChange> retain(int number, String topic, int bytes) {
        return List.of(
                connect("c" + number),
                new SessionChange.Publish(
                        List.of(new SessionChange.Incoming(1, message(topic, bytes)))),
                new SessionChange.Disconnect(0));
    }

    private static SessionChange stage() {
        return new SessionChange.Stage(
                IntStream.range(0, 100)
                        .mapToObj(
                                id ->
                                        new SessionChange.Outgoing(
                                                new StagedDelivery(
                                                        id, message("t", 1_000), List.of()),
                                                new SessionChange.FromRetained("t")))
                        .toList(),
                true);
    }

    /// @param changes returns the changes of one connection
    private static LongSupplier fill(int count, IntFunction<List<SessionChange>> changes) {
        MqttMachine machine = new MqttMachine();
        for (int i = 1; i <= count; i++) {
            long connection = i;
            apply(
                    machine,
                    i,
                    new MqttCommand.Batch(
                            1,
                            7,
                            i,
                            Long.MAX_VALUE / 2,
                            changes.apply(i).stream()
                                    .map(change -> new MqttCommand.Operation(connection, change))
                                    .toList()));
            List<Long> forwarded =
                    machine.outboxAfter(0).entries().stream()
                            .map(entry -> entry.sequence())
                            .toList();
            apply(machine, i, new MqttCommand.Forwarded(forwarded, List.of()));
        }
        return () ->
                machine.stats().sessionBytes()
                        + machine.stats().retainedBytes()
                        + machine.stats().stagedBytes();
    }

    private static void apply(MqttMachine machine, long offset, MqttCommand command) {
        StoreSamples.apply(
                machine,
                offset,
                MqttCommand.CODEC.levelOf(command),
                MqttCommand.CODEC.encode(command));
    }
}
