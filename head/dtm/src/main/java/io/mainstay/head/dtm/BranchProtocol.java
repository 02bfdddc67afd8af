package io.mainstay.head.dtm;

import io.mainstay.transactions.api.MessageTopics;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/// The protocol used to call a branch. dtm clients specify it once per transaction, separately from
/// the addresses. The log stores it as part of each address.
///
/// | protocol | address as sent | in the log |
/// |---|---|---|
/// | http | `http://host/path` | the same |
/// | json-rpc | `http://host/path?method=pay` | `jsonrpc+http://host/path?method=pay` |
/// | grpc | `host:port/shop.Stock/Take` | `grpc://host:port/shop.Stock/Take` |
enum BranchProtocol {
    HTTP("http", ""),
    JSON_RPC("json-rpc", "jsonrpc+"),
    GRPC("grpc", "grpc://");

    private static final String TOPIC = MessageTopics.SCHEME + "://";
    private static final String BYTES_TOPIC = MessageTopics.BYTES_SCHEME + "://";

    private final String dtmName;

    /// Prepended to a client's address before it is stored.
    private final String prefix;

    BranchProtocol(String dtmName, String prefix) {
        this.dtmName = dtmName;
        this.prefix = prefix;
    }

    String dtmName() {
        return dtmName;
    }

    /// @param dtmName if empty, `fallback` is returned
    static BranchProtocol of(String dtmName, BranchProtocol fallback)
            throws InvalidDtmRequestException {
        if (dtmName.isEmpty()) {
            return fallback;
        }
        for (BranchProtocol each : values()) {
            if (each.dtmName.equals(dtmName)) {
                return each;
            }
        }
        throw new InvalidDtmRequestException(
                "protocol is '%s', allowed: http, json-rpc, grpc".formatted(dtmName));
    }

    /// Returns the protocol of a stored address.
    static BranchProtocol ofAddress(String address) {
        return address.startsWith(GRPC.prefix)
                ? GRPC
                : address.startsWith(JSON_RPC.prefix) ? JSON_RPC : HTTP;
    }

    /// Converts a client's address to its stored format.
    String toStoredAddress(String original) {
        boolean hasScheme = original.isEmpty() || original.contains("://");
        return switch (this) {
            case HTTP -> original;
            // As in dtm, other addresses are called with plain HTTP.
            case JSON_RPC ->
                    original.startsWith("http") && original.contains("method")
                            ? prefix + original
                            : original;
            case GRPC ->
                    original.startsWith(TOPIC)
                            ? BYTES_TOPIC + original.substring(TOPIC.length())
                            : hasScheme ? original : prefix + original;
        };
    }

    /// Converts a stored address back to the format that the client sent.
    static String toClientAddress(String address) {
        return address.substring(ofAddress(address).prefix.length());
    }

    /// Converts a payload to its stored format: base64 for a gRPC branch, otherwise a string.
    static String toStoredPayload(String address, byte[] original)
            throws InvalidDtmRequestException {
        if (ofAddress(address) == GRPC || address.startsWith(BYTES_TOPIC)) {
            return Base64.getEncoder().encodeToString(original);
        }
        try {
            return StandardCharsets.UTF_8.newDecoder().decode(ByteBuffer.wrap(original)).toString();
        } catch (CharacterCodingException notUtf8) {
            throw new InvalidDtmRequestException(
                    "The payload for %s is not valid UTF-8; only gRPC branches accept binary payloads"
                            .formatted(address));
        }
    }
}
