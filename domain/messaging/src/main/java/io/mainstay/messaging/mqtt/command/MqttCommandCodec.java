package io.mainstay.messaging.mqtt.command;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.messaging.message.MqttApplicationMessage;

import java.nio.ByteBuffer;
import java.util.function.LongSupplier;

/// Encodes an [MqttCommand] as the number of its kind, followed by its fields.
public final class MqttCommandCodec {
    public static final int LEVEL = FormatLevel.V0_3;

    private MqttCommandCodec() {}

    public static int levelOf(MqttCommand command) {
        return staysInLog(command) ? FormatLevel.V0_4 : LEVEL;
    }

    /// Whether sessions may refer to messages in the command.
    public static boolean staysInLog(MqttCommand command) {
        return command instanceof MqttCommand.Batch batch
                && batch.operations().stream()
                        .anyMatch(
                                each ->
                                        each.change() instanceof SessionChange.Stage stage
                                                && stage.staysInLog());
    }

    public static ByteBuffer encode(MqttCommand command) {
        FieldWriter out = new FieldWriter(256);
        switch (command) {
            case MqttCommand.Batch batch -> {
                out.number(1)
                        .number(batch.node())
                        .number(batch.lease())
                        .number(batch.number())
                        .number(batch.limitBytes());
                MqttFields.writeList(
                        out,
                        batch.operations(),
                        (_, each) -> writeChange(out.number(each.connection()), each.change()));
            }
            case MqttCommand.ExpireLease(int node, long lease, long number) ->
                    out.number(2).number(node).number(lease).number(number);
            case MqttCommand.ExpireDue() -> out.number(3);
            case MqttCommand.Forwarded(var sequences, var rejected) -> {
                MqttFields.writeNumbers(out.number(4), sequences);
                MqttFields.writeNumbers(out, rejected);
            }
            case MqttCommand.DropVhost(VhostId vhost) ->
                    MqttFields.writeVhost(out.number(5), vhost);
            case MqttCommand.ClearClaims() -> out.number(6);
        }
        return out.finish();
    }

    /// @param address the address of the command's first byte in the log
    public static MqttCommand decode(int version, ByteBuffer bytes, long address) {
        Check.that(
                version == LEVEL || version == FormatLevel.V0_4,
                "MQTT command has unsupported version %d",
                version);
        FieldReader in = new FieldReader(bytes);
        long base = address - bytes.position();
        LongSupplier nextAddress = () -> base + bytes.position();
        int kind = (int) in.number();
        return switch (kind) {
            case 1 ->
                    new MqttCommand.Batch(
                            (int) in.number(),
                            in.number(),
                            in.number(),
                            in.number(),
                            MqttFields.readList(
                                    in,
                                    _ ->
                                            new MqttCommand.Operation(
                                                    in.number(), readChange(in, nextAddress))));
            case 2 -> new MqttCommand.ExpireLease((int) in.number(), in.number(), in.number());
            case 3 -> new MqttCommand.ExpireDue();
            case 4 ->
                    new MqttCommand.Forwarded(
                            MqttFields.readNumbers(in), MqttFields.readNumbers(in));
            case 5 -> new MqttCommand.DropVhost(MqttFields.readVhost(in));
            case 6 -> new MqttCommand.ClearClaims();
            default -> throw new Check.InvariantViolation("unknown MQTT command " + kind);
        };
    }

    private static void writeChange(FieldWriter out, SessionChange change) {
        switch (change) {
            case SessionChange.Connect connect -> {
                MqttFields.writeVhost(out.number(1), connect.vhost())
                        .text(connect.clientId())
                        .text(connect.user())
                        .flag(connect.mayTakeOver())
                        .flag(connect.cleanStart())
                        .number(connect.expiryMs());
                MqttFields.writeWill(out, connect.will());
            }
            case SessionChange.Disconnect(long expiryMs) -> out.number(2).number(expiryMs);
            case SessionChange.Subscribe(var subscription) ->
                    MqttFields.writeSubscription(out.number(3), subscription);
            case SessionChange.Unsubscribe(String filter) -> out.number(4).text(filter);
            case SessionChange.EndRetained(String filter) -> out.number(5).text(filter);
            case SessionChange.Publish(var messages) ->
                    MqttFields.writeList(
                            out.number(6),
                            messages,
                            (_, each) ->
                                    MqttFields.writeMessage(
                                            out.number(each.packetId()), each.message()));
            case SessionChange.ReleaseIncoming(int packetId) -> out.number(7).number(packetId);
            case SessionChange.Stage(var messages, boolean staysInLog) ->
                    MqttFields.writeList(
                            out.number(staysInLog ? 13 : 8),
                            messages,
                            MqttCommandCodec::writeOutgoing);
            case SessionChange.ReleaseOutgoing(int packetId) -> out.number(9).number(packetId);
            case SessionChange.CompleteOutgoing(int packetId) -> out.number(10).number(packetId);
            case SessionChange.DiscardWill() -> out.number(11);
            case SessionChange.Verify() -> out.number(12);
        }
    }

    private static SessionChange readChange(FieldReader in, LongSupplier nextAddress) {
        int kind = (int) in.number();
        return switch (kind) {
            case 1 ->
                    new SessionChange.Connect(
                            MqttFields.readVhost(in),
                            in.text(),
                            in.text(),
                            in.flag(),
                            in.flag(),
                            in.number(),
                            MqttFields.readWill(in));
            case 2 -> new SessionChange.Disconnect(in.number());
            case 3 -> new SessionChange.Subscribe(MqttFields.readSubscription(in));
            case 4 -> new SessionChange.Unsubscribe(in.text());
            case 5 -> new SessionChange.EndRetained(in.text());
            case 6 ->
                    new SessionChange.Publish(
                            MqttFields.readList(
                                    in,
                                    _ ->
                                            new SessionChange.Incoming(
                                                    (int) in.number(),
                                                    MqttFields.readMessage(in))));
            case 7 -> new SessionChange.ReleaseIncoming((int) in.number());
            case 8 ->
                    new SessionChange.Stage(
                            MqttFields.readList(
                                    in, _ -> readOutgoing(in, MqttFields.readDelivery(in))));
            case 9 -> new SessionChange.ReleaseOutgoing((int) in.number());
            case 10 -> new SessionChange.CompleteOutgoing((int) in.number());
            case 11 -> new SessionChange.DiscardWill();
            case 12 -> new SessionChange.Verify();
            case 13 ->
                    new SessionChange.Stage(
                            MqttFields.readList(
                                    in, _ -> readOutgoing(in, readLoggedDelivery(in, nextAddress))),
                            true);
            default -> throw new Check.InvariantViolation("unknown MQTT session change " + kind);
        };
    }

    private static void writeOutgoing(FieldWriter out, SessionChange.Outgoing outgoing) {
        MqttFields.writeDelivery(out, outgoing.delivery());
        switch (outgoing.source()) {
            case SessionChange.FromQueue(long owner, long queue, long sequence) ->
                    out.flag(true).number(owner).number(queue).number(sequence);
            case SessionChange.FromRetained(String filter) -> out.flag(false).text(filter);
        }
    }

    private static StagedDelivery readLoggedDelivery(FieldReader in, LongSupplier nextAddress) {
        int packetId = (int) in.number();
        if (!in.flag()) {
            return new StagedDelivery(packetId, null, MqttFields.readIdentifiers(in));
        }
        long address = nextAddress.getAsLong();
        MqttApplicationMessage message = MqttFields.readMessage(in);
        var location =
                new LoggedMessage(
                        address, (int) (nextAddress.getAsLong() - address), message.qos());
        return new StagedDelivery(packetId, message, MqttFields.readIdentifiers(in), location);
    }

    private static SessionChange.Outgoing readOutgoing(FieldReader in, StagedDelivery delivery) {
        return new SessionChange.Outgoing(
                delivery,
                in.flag()
                        ? new SessionChange.FromQueue(in.number(), in.number(), in.number())
                        : new SessionChange.FromRetained(in.text()));
    }
}
