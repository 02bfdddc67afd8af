package io.mainstay.head.gateway.http1;

import io.mainstay.gateway.http.HeaderFields;

import java.util.Arrays;

/// The status and headers of a response.
///
/// @param status 100 to 999
/// @param length the body length; -1 if the body is chunked, -2 if it ends when the connection
///     closes
/// @param keepAlive whether the connection can be reused
/// @param hasHopByHopHeaders whether the response has hop-by-hop headers
public record ResponseHead(
        int status,
        HeaderFields fields,
        long length,
        boolean keepAlive,
        boolean hasHopByHopHeaders) {

    public static final long CHUNKED = -1;
    public static final long UNTIL_CLOSE = -2;

    private static final byte[] VERSION_PREFIX = {'H', 'T', 'T', 'P', '/', '1', '.'};

    /// Parses the status code from a line such as `HTTP/1.1 200 …`.
    private static int status(byte[] bytes, int lineEnd) throws BadMessageException {
        boolean valid = lineEnd >= 12 && Arrays.equals(bytes, 0, 7, VERSION_PREFIX, 0, 7);
        valid = valid && (bytes[7] == '0' || bytes[7] == '1') && bytes[8] == ' ';
        int status = 0;
        for (int i = 9; i < 12 && valid; i++) {
            valid = bytes[i] >= '0' && bytes[i] <= '9';
            status = status * 10 + bytes[i] - '0';
        }
        if (!valid || status < 100 || (lineEnd > 12 && bytes[12] != ' ')) {
            throw HttpHeadParser.badRequest(
                    "Malformed status line (expected, for example: HTTP/1.1 200)");
        }
        return status;
    }

    /// @param headRequest whether the request method was HEAD
    public static ResponseHead parse(byte[] bytes, int end, boolean headRequest)
            throws BadMessageException {
        HttpHeadParser parser = new HttpHeadParser(bytes, end);
        int lineEnd = parser.lineEnd(0);
        int status = status(bytes, lineEnd);
        boolean http11 = bytes[7] == '1';
        parser.parseHeaders(lineEnd + 2, true);
        boolean noBody = headRequest || status < 200 || status == 204 || status == 304;
        long length =
                noBody
                        ? 0
                        : parser.chunked
                                ? CHUNKED
                                : parser.length >= 0 ? parser.length : UNTIL_CLOSE;
        return new ResponseHead(
                status,
                parser.fields,
                length,
                length != UNTIL_CLOSE && !parser.connectionClose && (http11 || parser.keepAlive),
                parser.hasHopByHopHeaders);
    }
}
