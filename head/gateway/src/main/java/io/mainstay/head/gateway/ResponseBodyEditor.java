package io.mainstay.head.gateway;

import io.mainstay.gateway.filter.FilterContext;
import io.mainstay.gateway.filter.ResponseBodyFilter;
import io.mainstay.gateway.http.GatewayResponse;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.util.List;
import java.util.Locale;
import java.util.zip.GZIPInputStream;
import java.util.zip.InflaterInputStream;

/// Applies a route's body filters to a complete response. If the filters cannot read the body, the
/// response fails, because the body may contain data that they should remove.
final class ResponseBodyEditor {

    /// Size limit of a body, both as received and after decompression.
    static final int MAX_BYTES = 8 << 20;

    static final String TOO_LARGE =
            "sent a body larger than the body filters' limit of " + MAX_BYTES + " bytes";

    static final String NO_MEMORY = "sent a body for which the body filters have no memory now";

    /// The message describes what the service did, and is appended to the service's name.
    static final class UnreadableBodyException extends Exception {
        private static final long serialVersionUID = 1;

        UnreadableBodyException(String message) {
            super(message, null, false, false);
        }
    }

    private ResponseBodyEditor() {}

    /// Returns the route's body filters that apply to a response.
    static List<ResponseBodyFilter> select(
            List<ResponseBodyFilter> changes, GatewayResponse response) {
        // The parts of a multipart response have content types of their own.
        return hasPrefix(response, "content-type", "multipart/byteranges")
                ? changes
                : changes.stream().filter(change -> change.appliesTo(response)).toList();
    }

    /// Returns the changed body, uncompressed, and removes `Content-Encoding` from the response.
    static byte[] edit(
            List<ResponseBodyFilter> changes,
            FilterContext call,
            GatewayResponse response,
            byte[] body)
            throws UnreadableBodyException {
        if (response.status() == 206
                && (hasPrefix(response, "content-range", "bytes")
                        || hasPrefix(response, "content-type", "multipart/byteranges"))) {
            throw new UnreadableBodyException(
                    "sent a byte range, which body filters cannot process");
        }
        byte[] bytes = body;
        for (String encoding : response.fields().listValues("content-encoding").reversed()) {
            bytes = decompress(encoding.toLowerCase(Locale.ROOT), bytes);
        }
        response.fields().remove("content-encoding");
        for (ResponseBodyFilter change : changes) {
            bytes = change.transform(call, response.fields(), bytes);
            if (bytes == null) {
                throw new UnreadableBodyException(
                        "sent a body that does not match its Content-Type: invalid JSON, or text in another charset");
            }
        }
        return bytes;
    }

    private static boolean hasPrefix(GatewayResponse response, String header, String prefix) {
        String value = response.fields().first(header);
        return value != null && value.regionMatches(true, 0, prefix, 0, prefix.length());
    }

    private static byte[] decompress(String encoding, byte[] body) throws UnreadableBodyException {
        if (body.length == 0 || encoding.equals("identity")) {
            return body;
        }
        if (!List.of("gzip", "x-gzip", "deflate").contains(encoding)) {
            throw new UnreadableBodyException(
                    "sent a Content-Encoding that body filters do not support (allowed: gzip, deflate)");
        }
        InputStream compressed = new ByteArrayInputStream(body);
        try (InputStream in =
                encoding.equals("deflate")
                        ? new InflaterInputStream(compressed)
                        : new GZIPInputStream(compressed)) {
            byte[] bytes = in.readNBytes(MAX_BYTES + 1);
            if (bytes.length > MAX_BYTES) {
                throw new UnreadableBodyException(TOO_LARGE);
            }
            return bytes;
        } catch (IOException e) {
            throw new UnreadableBodyException("sent a body that is not valid " + encoding);
        }
    }
}
