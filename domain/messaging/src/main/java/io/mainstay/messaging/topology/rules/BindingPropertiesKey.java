package io.mainstay.messaging.topology.rules;

import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.FieldTableCodec;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/// Builds the `properties_key` that identifies a binding among those with the same source and
/// destination. It is the URL-encoded routing key, followed by `~` and a hash if there are
/// arguments. An empty key without arguments gives `~`.
///
/// RabbitMQ uses an Erlang-specific hash instead, but clients treat the key as opaque.
public final class BindingPropertiesKey {

    private BindingPropertiesKey() {}

    public static String of(String routingKey, FieldTable arguments) {
        if (arguments.isEmpty()) {
            return routingKey.isEmpty() ? "~" : urlEncode(routingKey);
        }
        return urlEncode(routingKey) + "~" + hash(arguments);
    }

    private static String hash(FieldTable arguments) {
        CRC32C crc = new CRC32C();
        crc.update(FieldTableCodec.encode(new FieldTable(new TreeMap<>(arguments.values()))));
        byte[] bytes = ByteBuffer.allocate(Integer.BYTES).putInt((int) crc.getValue()).array();
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }

    private static String urlEncode(String key) {
        StringBuilder encoded = new StringBuilder(key.length() + 8);
        for (byte each : key.getBytes(StandardCharsets.UTF_8)) {
            char c = (char) (each & 0xff);
            boolean alphanumeric =
                    (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9');
            if (alphanumeric || c == '.' || c == '-' || c == '_') {
                encoded.append(c);
            } else if (c == ' ') {
                encoded.append('+');
            } else {
                encoded.append("%%%02X".formatted((int) c));
            }
        }
        return encoded.toString();
    }
}
