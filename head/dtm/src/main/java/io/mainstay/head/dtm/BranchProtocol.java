package io.mainstay.head.dtm;

import io.mainstay.transactions.api.MessageTopics;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;

/// How the branches of a transaction are called. dtm's clients say it once for all of them, and send addresses that mean nothing without it; the log has addresses that
/// say it themselves.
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

    /// What stands in front of an address that somebody sent.
    private final String prefix;

    BranchProtocol(String dtmName, String prefix) {
        this.dtmName = dtmName;
        this.prefix = prefix;
    }

    /// dtm's word for it.
    String dtmName() {
        return dtmName;
    }

    /// @param dtmName empty: `fallback`
    static BranchProtocol of(String dtmName, BranchProtocol fallback) throws InvalidDtmRequestException {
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

    /// The protocol of an address in the log.
    static BranchProtocol ofAddress(String address) {
        return address.startsWith(GRPC.prefix)
                ? GRPC
                : address.startsWith(JSON_RPC.prefix) ? JSON_RPC : HTTP;
    }

    /// The address for the log, of one as it was sent.
    String toStoredAddress(String original) {
        boolean hasScheme = original.isEmpty() || original.contains("://");
        return switch (this) {
            case HTTP -> original;
            // Like dtm: other addresses are called as usual.
            case JSON_RPC ->
                    original.startsWith("http") && original.contains("method") ? prefix + original : original;
            case GRPC ->
                    original.startsWith(TOPIC)
                            ? BYTES_TOPIC + original.substring(TOPIC.length())
                            : hasScheme ? original : prefix + original;
        };
    }

    /// An address of the log as it was sent.
    static String toClientAddress(String address) {
        return address.substring(ofAddress(address).prefix.length());
    }

    /// The payload for the log: text, but in base64 for a branch that is called by gRPC.
    static String toStoredPayload(String address, byte[] original) throws InvalidDtmRequestException {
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
