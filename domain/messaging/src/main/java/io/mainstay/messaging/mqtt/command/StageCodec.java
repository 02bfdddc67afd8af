package io.mainstay.messaging.mqtt.command;

import io.mainstay.common.Check;
import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.codec.Codec;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.messaging.message.MqttApplicationMessage;

import java.nio.ByteBuffer;

/// Encodes a [SessionChange.Stage]. If its messages stay in the log, decoding records their addresses.
public final class StageCodec {

    static final int COPIED = 8;
    static final int IN_LOG = 13;

    private static final FieldCodec<SessionChange.Source> SOURCE =
            FieldCodec.of(SessionChange.Source.class);

    /// Reads a command whose address in the log is known.
    private static final class LogReader extends FieldReader {
        private final long base;

        LogReader(ByteBuffer bytes, long address) {
            super(bytes);
            this.base = address - bytes.position();
        }

        long address() {
            return base + buffer.position();
        }
    }

    private StageCodec() {}

    /// Returns the codec of the command whose first byte has this address in the log.
    public static Codec<MqttCommand> locating(long address) {
        return MqttCommand.CODEC.using(FieldWriter::new, bytes -> new LogReader(bytes, address));
    }

    static void write(FieldWriter out, SessionChange.Stage stage) {
        out.number(stage.staysInLog() ? IN_LOG : COPIED).count(stage.messages().size());
        for (SessionChange.Outgoing each : stage.messages()) {
            StagedDelivery.write(out, each.delivery());
            SOURCE.write(out, each.source());
        }
    }

    static SessionChange.Stage read(FieldReader in, int tag) {
        boolean staysInLog = tag == IN_LOG;
        return new SessionChange.Stage(
                in.list(
                        () ->
                                new SessionChange.Outgoing(
                                        staysInLog ? readLocated(in) : StagedDelivery.read(in),
                                        SOURCE.read(in))),
                staysInLog);
    }

    private static StagedDelivery readLocated(FieldReader fields) {
        if (!(fields instanceof LogReader in)) {
            throw new Check.InvariantViolation(
                    "a staged MQTT message is decoded without its address");
        }
        int packetId = (int) in.number();
        if (!in.flag()) {
            return new StagedDelivery(packetId, null, FieldCodec.INT.readAll(in));
        }
        long address = in.address();
        MqttApplicationMessage message = MqttApplicationMessage.CODEC.read(in);
        var location = new LoggedMessage(address, (int) (in.address() - address), message.qos());
        return new StagedDelivery(packetId, message, FieldCodec.INT.readAll(in), location);
    }
}
