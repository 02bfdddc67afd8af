package io.mainstay.rocketmq.broker;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.messaging.api.TopicRecordAccess.Entry;
import io.mainstay.messaging.api.TopicRecordAccess.Header;
import io.mainstay.rocketmq.api.BrokerException;
import io.mainstay.rocketmq.api.Message;
import io.mainstay.rocketmq.api.RocketMqNames;
import io.mainstay.rocketmq.api.StoredMessage;
import io.mainstay.topics.api.MessageId;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.stream.RecordBatchCodec;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Converts between messages and topic records. The body is the record's value, and each property is a header of the same name.
public final class RecordMapping {
    /// A larger record would not fit into a frame of the clients.
    static final int MAX_RECORD_BYTES = 15 << 20;

    private static final String BORN_TIME = "rocketmq.born-time";
    private static final String BORN_HOST = "rocketmq.born-host";
    private static final String FLAG = "rocketmq.flag";
    private static final String RETRIES = "rocketmq.retries";

    /// The number of a record's headers, including its key, that are not valid as properties.
    private static final String OMITTED = "mainstay.omitted-headers";

    private static final int NOT_ADDED = -1;
    private static final Set<String> RESERVED = Set.of(BORN_TIME, BORN_HOST, FLAG, RETRIES);

    /// The properties that the broker adds, with the max length at which they do not count towards [Message#MAX_PROPERTY_BYTES].
    private static final Map<String, Integer> ADDED =
            Map.of(
                    Message.RETRY_TOPIC,
                    255,
                    Message.ORIGIN_ID,
                    128,
                    Message.UNIQUE_KEY,
                    128,
                    OMITTED,
                    10);

    private RecordMapping() {}

    /// Returns one record batch.
    public static ByteBuffer encode(List<Message> messages, long nowMs) {
        return RecordBatchCodec.encode(
                messages.stream().map(message -> toRecord(message, nowMs)).toList());
    }

    /// @throws BrokerException if a consumer could not get the same properties back
    static Entry toRecord(Message message, long nowMs) {
        List<Header> headers = new ArrayList<>(message.properties().size() + RESERVED.size());
        int bytes = 0;
        for (Map.Entry<String, String> property : message.properties().entrySet()) {
            String name = property.getKey();
            if (RESERVED.contains(name)
                    || !isValidName(name)
                    || property.getValue().indexOf('\2') >= 0) {
                throw BrokerException.invalidMessage(
                        "The property '%.255s' is reserved, or contains U+0001 or U+0002"
                                .formatted(name));
            }
            byte[] value = property.getValue().getBytes(UTF_8);
            bytes += countedBytes(name, value.length);
            headers.add(new Header(name, value));
        }
        if (bytes > Message.MAX_PROPERTY_BYTES) {
            throw BrokerException.invalidMessage(
                    "The message's properties have %d bytes (max: %d)"
                            .formatted(bytes, Message.MAX_PROPERTY_BYTES));
        }
        headers.add(header(BORN_TIME, Long.toString(message.bornMs())));
        headers.add(header(BORN_HOST, message.bornHost()));
        if (message.flag() != 0) {
            headers.add(header(FLAG, Integer.toString(message.flag())));
        }
        if (message.retries() != 0) {
            headers.add(header(RETRIES, Integer.toString(message.retries())));
        }
        String key =
                message.property(Message.SHARDING_KEY) instanceof String sharding
                        ? sharding
                        : message.property(Message.KEYS);
        return new Entry(
                0, nowMs, key == null ? null : key.getBytes(UTF_8), message.body(), headers);
    }

    private static Header header(String name, String value) {
        return new Header(name, value.getBytes(UTF_8));
    }

    private static boolean isValidName(String name) {
        return !name.isEmpty() && name.indexOf('\1') < 0 && name.indexOf('\2') < 0;
    }

    private static int countedBytes(String name, int valueBytes) {
        return valueBytes <= ADDED.getOrDefault(name, -1)
                ? 0
                : name.getBytes(UTF_8).length + valueBytes + 2;
    }

    public static StoredMessage decode(TopicView topic, int queue, Entry record) {
        return decode(new MessageId(topic, queue, false, record.offset()), record);
    }

    /// Decodes the first record of a held batch.
    public static StoredMessage decodeHeld(MessageId id, ByteBuffer batch) {
        return decode(
                id,
                RecordBatchCodec.decode(0, batch, List.of(), MAX_RECORD_BYTES, 1)
                        .records()
                        .getFirst());
    }

    private static StoredMessage decode(MessageId place, Entry record) {
        Map<String, String> properties = new LinkedHashMap<>();
        long bornMs = record.timeMs();
        String bornHost = "";
        int flag = 0;
        int retries = 0;
        int room = Message.MAX_PROPERTY_BYTES;
        int omitted = 0;
        for (Header header : record.headers()) {
            if (header.value() instanceof byte[] value) {
                switch (header.name()) {
                    case BORN_TIME -> bornMs = number(value, bornMs);
                    case BORN_HOST ->
                            bornHost = new String(value, 0, Math.min(value.length, 255), UTF_8);
                    case FLAG -> flag = (int) number(value, 0);
                    case RETRIES ->
                            retries = Math.clamp(number(value, 0), 0, Integer.MAX_VALUE - 1);
                    default -> {
                        int bytes = put(properties, header.name(), value, room);
                        if (bytes == NOT_ADDED) {
                            omitted++;
                        } else {
                            room -= bytes;
                        }
                    }
                }
            }
        }
        if (record.key() instanceof byte[] key
                && !properties.containsKey(Message.KEYS)
                && !properties.containsKey(Message.SHARDING_KEY)
                && put(properties, Message.KEYS, key, room) == NOT_ADDED) {
            omitted++;
        }
        if (omitted > 0) {
            properties.put(OMITTED, Integer.toString(omitted));
        }
        long id = place.toLong();
        properties.computeIfAbsent(
                Message.UNIQUE_KEY,
                _ -> "0".repeat(16) + HexFormat.of().withUpperCase().toHexDigits(id));
        byte[] body = record.value() instanceof byte[] value ? value : new byte[0];
        return new StoredMessage(
                RocketMqNames.clientTopic(place.topic().name()),
                place.partition(),
                record.offset(),
                id,
                record.timeMs(),
                new Message(body, properties, flag, bornMs, bornHost, retries));
    }

    /// Adds a property if it fits, and returns the bytes that it takes, or [#NOT_ADDED]. A value
    /// that is not text becomes Base64.
    private static int put(Map<String, String> properties, String name, byte[] value, int room) {
        if (!isValidName(name) || value.length > Message.MAX_PROPERTY_BYTES) {
            return NOT_ADDED;
        }
        String text = new String(value, UTF_8);
        boolean isBinary =
                text.indexOf('\2') >= 0
                        || (text.indexOf('\uFFFD') >= 0
                                && !Arrays.equals(text.getBytes(UTF_8), value));
        if (isBinary) {
            text = Base64.getEncoder().encodeToString(value);
        }
        int bytes = countedBytes(name, isBinary ? text.length() : value.length);
        if (bytes > room) {
            return NOT_ADDED;
        }
        properties.put(name, text);
        return bytes;
    }

    private static long number(byte[] digits, long fallback) {
        try {
            return Long.parseLong(new String(digits, UTF_8));
        } catch (NumberFormatException e) {
            return fallback;
        }
    }
}
