package io.mainstay.messaging.mqtt.command;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.NumberedEnum;
import io.mainstay.messaging.message.MqttApplicationMessage;
import io.mainstay.messaging.message.MqttApplicationMessage.Properties;
import io.mainstay.messaging.message.MqttApplicationMessage.UserProperty;
import io.mainstay.messaging.mqtt.command.SessionChange.Will;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

/// Encodes the values that commands, replies and snapshots share.
public final class MqttFields {
    private MqttFields() {}

    public static <T> void writeList(
            FieldWriter out, Collection<T> items, BiConsumer<FieldWriter, T> item) {
        out.number(items.size());
        items.forEach(each -> item.accept(out, each));
    }

    public static <T> List<T> readList(FieldReader in, Function<FieldReader, T> item) {
        List<T> items = new ArrayList<>();
        for (int left = in.count(1); left > 0; left--) {
            items.add(item.apply(in));
        }
        return List.copyOf(items);
    }

    public static void writeNumbers(FieldWriter out, Collection<Long> numbers) {
        writeList(out, numbers, FieldWriter::number);
    }

    public static List<Long> readNumbers(FieldReader in) {
        return readList(in, FieldReader::number);
    }

    public static void writeOptional(FieldWriter out, @Nullable String text) {
        out.bytesOrNull(text == null ? null : text.getBytes(UTF_8));
    }

    public static @Nullable String readOptional(FieldReader in) {
        byte[] bytes = in.bytesOrNull();
        return bytes == null ? null : new String(bytes, UTF_8);
    }

    public static FieldWriter writeVhost(FieldWriter out, VhostId vhost) {
        return out.text(vhost.name()).number(vhost.incarnation());
    }

    public static VhostId readVhost(FieldReader in) {
        return new VhostId(in.text().intern(), in.number());
    }

    public static void writeMessage(FieldWriter out, MqttApplicationMessage message) {
        writeMetadata(out.text(message.topic()).bytes(message.payload()), message);
    }

    public static MqttApplicationMessage readMessage(FieldReader in) {
        return readMetadata(in, in.text(), in.bytes());
    }

    /// Writes all fields but the topic and the payload.
    public static void writeMetadata(FieldWriter out, MqttApplicationMessage message) {
        Properties properties = message.properties();
        out.number(message.qos())
                .flag(message.retain())
                .number(message.expiresMs())
                .number(message.origin())
                .flag(properties.isUtf8());
        writeOptional(out, properties.contentType());
        writeOptional(out, properties.responseTopic());
        out.bytesOrNull(properties.correlationData());
        writeList(
                out,
                properties.userProperties(),
                (_, each) -> out.text(each.name()).text(each.value()));
    }

    public static MqttApplicationMessage readMetadata(
            FieldReader in, String topic, byte[] payload) {
        return new MqttApplicationMessage(
                topic,
                payload,
                (int) in.number(),
                in.flag(),
                in.number(),
                in.number(),
                new Properties(
                        in.flag(),
                        readOptional(in),
                        readOptional(in),
                        in.bytesOrNull(),
                        readList(in, _ -> new UserProperty(in.text(), in.text()))));
    }

    public static void writeWill(FieldWriter out, @Nullable Will will) {
        out.flag(will != null);
        if (will != null) {
            writeMessage(out, will.message());
            out.number(will.delayMs()).number(will.ttlMs());
        }
    }

    public static @Nullable Will readWill(FieldReader in) {
        return in.flag() ? new Will(readMessage(in), in.number(), in.number()) : null;
    }

    public static void writeSubscription(FieldWriter out, StoredSubscription value) {
        out.text(value.filter())
                .number(value.qos())
                .flag(value.noLocal())
                .flag(value.retainAsPublished())
                .number(value.identifier())
                .number(value.id());
        writeOptional(out, value.retainedAfter());
    }

    public static StoredSubscription readSubscription(FieldReader in) {
        return new StoredSubscription(
                in.text(),
                (int) in.number(),
                in.flag(),
                in.flag(),
                (int) in.number(),
                in.number(),
                readOptional(in));
    }

    public static void writeDelivery(FieldWriter out, StagedDelivery delivery) {
        out.number(delivery.packetId()).flag(delivery.message() != null);
        if (delivery.message() != null) {
            writeMessage(out, delivery.message());
        }
        writeList(out, delivery.identifiers(), (_, each) -> out.number(each));
    }

    public static StagedDelivery readDelivery(FieldReader in) {
        return new StagedDelivery(
                (int) in.number(), in.flag() ? readMessage(in) : null, readIdentifiers(in));
    }

    static List<Integer> readIdentifiers(FieldReader in) {
        return readList(in, _ -> (int) in.number());
    }

    public static FieldWriter writeLocation(FieldWriter out, LoggedMessage location) {
        return out.number(location.address()).number(location.bytes()).number(location.qos());
    }

    public static LoggedMessage readLocation(FieldReader in) {
        return new LoggedMessage(in.number(), (int) in.number(), (int) in.number());
    }

    /// Writes the field that [#writeDelivery] omits, because format level 5 lacks it.
    public static void writeLocations(FieldWriter out, List<StagedDelivery> deliveries) {
        for (StagedDelivery delivery : deliveries) {
            out.flag(delivery.location() != null);
            if (delivery.location() != null) {
                writeLocation(out, delivery.location());
            }
        }
    }

    /// Returns the deliveries with the output of [#writeLocations].
    public static List<StagedDelivery> readLocations(
            FieldReader in, List<StagedDelivery> deliveries) {
        List<StagedDelivery> located = new ArrayList<>(deliveries.size());
        for (StagedDelivery delivery : deliveries) {
            located.add(delivery.withLocation(in.flag() ? readLocation(in) : null));
        }
        return located;
    }

    public static void writeReply(FieldWriter out, BatchReply reply) {
        writeList(
                out.flag(reply.isFenced()),
                reply.results(),
                (_, result) -> writeNumbers(out.number(result.status().number()), result.values()));
        writeNumbers(out, reply.evicted());
    }

    public static BatchReply readReply(FieldReader in) {
        return new BatchReply(
                in.flag(),
                readList(
                        in,
                        _ ->
                                new ChangeResult(
                                        NumberedEnum.of(ChangeResult.Status.class, in.number()),
                                        readNumbers(in))),
                readNumbers(in));
    }
}
