package io.mainstay.server.golden;

import io.mainstay.messaging.message.MqttApplicationMessage;
import io.mainstay.messaging.mqtt.command.BatchReply;
import io.mainstay.messaging.mqtt.command.MqttCommand;
import io.mainstay.messaging.mqtt.command.SessionChange;
import io.mainstay.messaging.mqtt.command.StagedDelivery;
import io.mainstay.messaging.mqtt.command.StoredSubscription;
import io.mainstay.messaging.mqtt.command.VhostId;

import java.util.List;
import java.util.stream.Stream;

/// Commands that fill every part of the MQTT snapshot, and the format of the reply.
final class MqttExamples {
    private static final MqttApplicationMessage MESSAGE =
            new MqttApplicationMessage(
                    "a/b",
                    new byte[] {1},
                    2,
                    true,
                    MqttApplicationMessage.NEVER,
                    3,
                    MqttApplicationMessage.Properties.NONE);

    static final GoldenFormat<BatchReply> REPLY =
            GoldenFormat.generic(
                    "peer/mqtt-reply",
                    BatchReply.class,
                    BatchReply.CODEC::encode,
                    BatchReply.CODEC::decode);

    static final List<MqttCommand> COMMANDS =
            List.of(
                    new MqttCommand.Batch(1, 7, 1, 1 << 20, List.of()),
                    new MqttCommand.Batch(
                            1,
                            7,
                            2,
                            1 << 20,
                            Stream.<SessionChange>of(
                                            new SessionChange.Connect(
                                                    new VhostId("/", 0),
                                                    "device",
                                                    "user",
                                                    false,
                                                    false,
                                                    1L << 40,
                                                    new SessionChange.Will(MESSAGE, 1L << 40, -1)),
                                            new SessionChange.Subscribe(
                                                    new StoredSubscription(
                                                            "$share/g/a/#",
                                                            2,
                                                            false,
                                                            true,
                                                            5,
                                                            0,
                                                            "a")),
                                            new SessionChange.Publish(
                                                    List.of(
                                                            new SessionChange.Incoming(
                                                                    9, MESSAGE))),
                                            new SessionChange.Stage(
                                                    List.of(
                                                            new SessionChange.Outgoing(
                                                                    new StagedDelivery(
                                                                            40_000,
                                                                            MESSAGE,
                                                                            List.of(5)),
                                                                    new SessionChange.FromQueue(
                                                                            1, 2, 3)))))
                                    .map(change -> new MqttCommand.Operation(1, change))
                                    .toList()),
                    new MqttCommand.Batch(
                            1,
                            7,
                            3,
                            1 << 20,
                            List.of(
                                    new MqttCommand.Operation(
                                            1,
                                            new SessionChange.Stage(
                                                    List.of(
                                                            new SessionChange.Outgoing(
                                                                    new StagedDelivery(
                                                                            40_001,
                                                                            MESSAGE,
                                                                            List.of(5)),
                                                                    new SessionChange.FromQueue(
                                                                            1, 2, 4))),
                                                    true)))));

    private MqttExamples() {}
}
