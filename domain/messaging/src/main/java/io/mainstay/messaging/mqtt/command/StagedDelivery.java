package io.mainstay.messaging.mqtt.command;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.messaging.message.MqttApplicationMessage;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// A delivery that is stored in its session until the client has acknowledged it.
///
/// @param message `null` after the client's PUBREC, and in a session if it has a `location`
/// @param identifiers the subscription identifiers to send
/// @param location `null` unless the message stays in the log
public record StagedDelivery(
        int packetId,
        @Nullable MqttApplicationMessage message,
        List<Integer> identifiers,
        @Nullable LoggedMessage location) {

    /// Omits the location; see [#writeLocations].
    public static final FieldCodec<StagedDelivery> CODEC =
            FieldCodec.ofFields(StagedDelivery::write, StagedDelivery::read);

    private static final int LOGGED_BYTES = 192;

    public StagedDelivery(
            int packetId, @Nullable MqttApplicationMessage message, List<Integer> identifiers) {
        this(packetId, message, identifiers, null);
    }

    public StagedDelivery withLocation(@Nullable LoggedMessage newLocation) {
        return new StagedDelivery(packetId, message, identifiers, newLocation);
    }

    /// Returns the part that a session keeps in the heap.
    public StagedDelivery toStored() {
        return location == null ? this : new StagedDelivery(packetId, null, identifiers, location);
    }

    public int weight() {
        if (message != null) {
            return message.weight() + 20 * identifiers.size();
        }
        return location == null ? 128 : LOGGED_BYTES + 20 * identifiers.size();
    }

    static void write(FieldWriter out, StagedDelivery delivery) {
        MqttApplicationMessage.CODEC.writeNullable(out.number(delivery.packetId), delivery.message);
        FieldCodec.INT.writeAll(out, delivery.identifiers);
    }

    static StagedDelivery read(FieldReader in) {
        return new StagedDelivery(
                (int) in.number(),
                MqttApplicationMessage.CODEC.readNullable(in),
                FieldCodec.INT.readAll(in));
    }

    /// Writes the field that [#CODEC] omits.
    public static void writeLocations(FieldWriter out, List<StagedDelivery> deliveries) {
        deliveries.forEach(each -> LoggedMessage.CODEC.writeNullable(out, each.location));
    }

    /// Returns the deliveries with the output of [#writeLocations].
    public static List<StagedDelivery> readLocations(
            FieldReader in, List<StagedDelivery> deliveries) {
        return deliveries.stream()
                .map(each -> each.withLocation(LoggedMessage.CODEC.readNullable(in)))
                .toList();
    }

    /// Encodes deliveries, and then their locations if any has one. Nothing may follow.
    public static final class ListCodec {
        private ListCodec() {}

        public static void write(FieldWriter out, List<StagedDelivery> deliveries) {
            CODEC.writeAll(out, deliveries);
            if (deliveries.stream().anyMatch(each -> each.location != null)) {
                writeLocations(out, deliveries);
            }
        }

        public static List<StagedDelivery> read(FieldReader in) {
            List<StagedDelivery> deliveries = CODEC.readAll(in);
            return in.hasMore() ? readLocations(in, deliveries) : deliveries;
        }
    }
}
