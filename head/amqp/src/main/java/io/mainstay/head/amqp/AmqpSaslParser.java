package io.mainstay.head.amqp;

import io.mainstay.head.base.AuthCredentials;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.FieldTableCodec;
import io.mainstay.messaging.message.FieldTableException;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/// Parses a client's SASL response into credentials.
final class AmqpSaslParser {

    static final String PLAIN = "PLAIN";
    static final String AMQPLAIN = "AMQPLAIN";
    static final String EXTERNAL = "EXTERNAL";

    private AmqpSaslParser() {}

    /// Parses RFC 4616: authorization identity, user and password, separated by zero bytes. Returns
    /// `null` if the response is malformed.
    static AuthCredentials.@Nullable Basic parsePlain(byte[] response) {
        String text = new String(response, StandardCharsets.UTF_8);
        int user = text.indexOf('\0');
        int password = user < 0 ? -1 : text.indexOf('\0', user + 1);
        if (password < 0 || text.indexOf('\0', password + 1) >= 0) {
            return null;
        }
        return new AuthCredentials.Basic(
                text.substring(user + 1, password), text.substring(password + 1));
    }

    /// Parses AMQPLAIN: a field table without its length prefix. Returns `null` if the response is
    /// malformed.
    static AuthCredentials.@Nullable Basic parseAmqplain(byte[] response) {
        ByteBuffer table =
                ByteBuffer.allocate(4 + response.length).putInt(response.length).put(response);
        try {
            FieldTable fields = FieldTableCodec.decode(table.flip());
            return fields.get("LOGIN") instanceof String user
                            && fields.get("PASSWORD") instanceof String password
                    ? new AuthCredentials.Basic(user, password)
                    : null;
        } catch (FieldTableException e) {
            // Malformed credentials count as missing, so the login is rejected.
            return null;
        }
    }
}
