package io.mainstay.head.rocketmq.auth;

import static java.nio.charset.StandardCharsets.UTF_8;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;

import javax.crypto.Mac;
import javax.crypto.spec.SecretKeySpec;

/// The signature of a request: an HMAC-SHA1 with the secret of an access key.
public final class RequestSignature {

    private static final String ALGORITHM = "HmacSHA1";
    private static final String ACCESS_KEY = "AccessKey";
    private static final String SIGNATURE = "Signature";

    /// Clients up to 4.9.3, which send this version, sign all fields but [#UNSIGNED_FIELD].
    private static final int VERSION_4_9_3 = 399;

    private static final String UNSIGNED_FIELD = "_UNIQUE_KEY_QUERY";

    private final String accessKey;
    private final byte[] claimed;
    private final String header;
    private final ByteBuffer body;

    private RequestSignature(String accessKey, byte[] claimed, String header, ByteBuffer body) {
        this.accessKey = accessKey;
        this.claimed = claimed;
        this.header = header;
        this.body = body;
    }

    /// Returns the signature of a remoting request, or `null` if it names no access key. It covers the
    /// values of the fields in the order of their names, and then the body.
    ///
    /// @param body must stay valid until the request is authenticated; its position is not changed
    public static @Nullable RequestSignature ofRemoting(
            int version, Map<String, String> fields, ByteBuffer body) {
        String accessKey = fields.get(ACCESS_KEY);
        if (accessKey == null) {
            return null;
        }
        SortedMap<String, String> signed = new TreeMap<>(fields);
        signed.remove(SIGNATURE);
        if (version <= VERSION_4_9_3) {
            signed.remove(UNSIGNED_FIELD);
        }
        return new RequestSignature(
                accessKey,
                decode(Base64.getDecoder()::decode, fields.getOrDefault(SIGNATURE, "")),
                String.join("", signed.values()),
                body);
    }

    /// Returns the signature of a gRPC call, or `null` if it has none. It covers only the time.
    ///
    /// @param authorization `MQv2-HMAC-SHA1 Credential=KEY, SignedHeaders=…, Signature=HEX`
    /// @param dateTime the header `x-mq-date-time`
    public static @Nullable RequestSignature ofGrpc(
            @Nullable String authorization, @Nullable String dateTime) {
        if (authorization == null || authorization.isEmpty()) {
            return null;
        }
        Map<String, String> parts = new HashMap<>();
        for (String part : authorization.substring(authorization.indexOf(' ') + 1).split(",", 8)) {
            String[] pair = part.strip().split("=", 2);
            parts.put(pair[0], pair.length == 2 ? pair[1] : "");
        }
        return new RequestSignature(
                parts.getOrDefault("Credential", "").split("/", 2)[0],
                decode(HexFormat.of()::parseHex, parts.getOrDefault(SIGNATURE, "")),
                dateTime == null ? "" : dateTime,
                ByteBuffer.allocate(0));
    }

    /// Returns the fields of an outgoing remoting request, with its access key and signature.
    public static Map<String, String> sign(
            Map<String, String> fields, ByteBuffer body, String accessKey, String secret) {
        SortedMap<String, String> signed = new TreeMap<>(fields);
        signed.put(ACCESS_KEY, accessKey);
        signed.put(
                SIGNATURE,
                Base64.getEncoder()
                        .encodeToString(hmac(secret, String.join("", signed.values()), body)));
        return signed;
    }

    private static byte[] decode(Function<String, byte[]> decoder, String encoded) {
        try {
            return decoder.apply(encoded);
        } catch (IllegalArgumentException malformed) {
            // Matches no secret.
            return new byte[0];
        }
    }

    String accessKey() {
        return accessKey;
    }

    boolean matches(String secret) {
        return MessageDigest.isEqual(hmac(secret, header, body), claimed);
    }

    private static byte[] hmac(String secret, String header, ByteBuffer body) {
        try {
            Mac mac = Mac.getInstance(ALGORITHM);
            mac.init(new SecretKeySpec(secret.getBytes(UTF_8), ALGORITHM));
            mac.update(header.getBytes(UTF_8));
            mac.update(body.duplicate());
            return mac.doFinal();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("The JDK lacks the required algorithm " + ALGORITHM, e);
        }
    }
}
