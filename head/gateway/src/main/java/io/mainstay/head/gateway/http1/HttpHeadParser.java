package io.mainstay.head.gateway.http1;

import io.mainstay.gateway.http.HeaderFields;

import java.nio.charset.StandardCharsets;

/// Parses the headers of an HTTP/1.1 message head, and derives the framing and connection options
/// from them.
///
/// The parser is strict where servers differ. A line must end with CRLF, a colon must directly
/// follow a header name, line folding is not allowed, and a message must have only one length.
final class HttpHeadParser {

    /// More headers indicate an attack or a bug.
    private static final int MAX_HEADERS = 200;

    final byte[] bytes;
    final int end;
    final HeaderFields fields;
    long length = -1;
    boolean chunked;
    boolean connectionClose;
    boolean keepAlive;
    boolean upgradeRequested;
    int hostCount;

    /// Whether the message has hop-by-hop headers.
    boolean hasHopByHopHeaders;

    /// @param end the position after the last line of the head
    HttpHeadParser(byte[] bytes, int end) {
        this.bytes = bytes;
        this.end = end;
        this.fields = new HeaderFields(bytes, end);
    }

    static BadMessageException badRequest(String message) {
        return new BadMessageException(400, message);
    }

    /// Returns the position of the CR that ends the line starting at `from`.
    int lineEnd(int from) throws BadMessageException {
        for (int i = from; i < end; i++) {
            byte b = bytes[i];
            if (b == '\r' && i + 1 < end && bytes[i + 1] == '\n') {
                return i;
            }
            if ((b >= 0 && b < ' ' && b != '\t') || b == 127) {
                throw badRequest(
                        b == '\n'
                                ? "Line ends with a bare LF instead of CRLF"
                                : b == '\r'
                                        ? "Line contains a bare CR"
                                        : "Start line or header contains a control character");
            }
        }
        throw badRequest("Header section ends in the middle of a line");
    }

    /// @param from the position after the start line
    /// @param isResponse whether this is a service's response, which may repeat `Content-Length`
    ///     with the same value
    void parseHeaders(int from, boolean isResponse) throws BadMessageException {
        int position = from;
        while (bytes[position] != '\r') {
            int lineEnd = lineEnd(position);
            int colon = position;
            while (colon < lineEnd && HeaderFields.isTokenChar(bytes[colon])) {
                colon++;
            }
            if (colon == position || colon == lineEnd || bytes[colon] != ':') {
                throw badRequest(
                        bytes[position] == ' ' || bytes[position] == '\t'
                                ? "Header value continues on the next line (line folding is not allowed)"
                                : "Invalid header name (allowed: letters, digits and -, followed by a colon)");
            }
            int valueFrom = colon + 1;
            int valueTo = lineEnd;
            while (valueFrom < valueTo && isBlank(bytes[valueFrom])) {
                valueFrom++;
            }
            while (valueTo > valueFrom && isBlank(bytes[valueTo - 1])) {
                valueTo--;
            }
            int index = fields.size();
            if (index == MAX_HEADERS) {
                throw new BadMessageException(
                        431, "Message has more than " + MAX_HEADERS + " headers");
            }
            fields.addRange(position, colon, valueFrom, valueTo);
            inspectHeader(index, colon - position, isResponse);
            position = lineEnd + 2;
        }
        if (position + 2 != end) {
            throw badRequest("Header section does not end at its first empty line");
        }
        if (chunked && length >= 0) {
            throw badRequest("Message has both Content-Length and Transfer-Encoding");
        }
    }

    private static boolean isBlank(byte b) {
        return b == ' ' || b == '\t';
    }

    /// Handles the headers that affect framing or the connection. Switches on the name's length
    /// first, because most headers are none of these.
    private void inspectHeader(int index, int nameLength, boolean isResponse)
            throws BadMessageException {
        switch (nameLength) {
            case 2 -> hasHopByHopHeaders |= fields.isNamed(index, "te");
            case 4 -> {
                if (fields.isNamed(index, "host")) {
                    hostCount++;
                }
            }
            case 7 -> {
                boolean upgrade = fields.isNamed(index, "upgrade");
                upgradeRequested |= upgrade && fields.value(index).equalsIgnoreCase("websocket");
                hasHopByHopHeaders |= upgrade || fields.isNamed(index, "trailer");
            }
            case 10 -> {
                if (fields.isNamed(index, "connection")) {
                    parseConnection(fields.value(index));
                } else {
                    hasHopByHopHeaders |= fields.isNamed(index, "keep-alive");
                }
            }
            case 14 -> {
                if (fields.isNamed(index, "content-length")) {
                    parseContentLength(fields.value(index), isResponse);
                }
            }
            case 16, 18, 19 ->
                    hasHopByHopHeaders |=
                            fields.isNamed(index, "proxy-connection")
                                    || fields.isNamed(index, "proxy-authenticate")
                                    || fields.isNamed(index, "proxy-authorization");
            case 17 -> {
                if (fields.isNamed(index, "transfer-encoding")) {
                    if (chunked || !fields.value(index).equalsIgnoreCase("chunked")) {
                        throw new BadMessageException(
                                isResponse ? 502 : 501,
                                "Unsupported Transfer-Encoding '"
                                        + fields.value(index)
                                        + "' (allowed: chunked, once)");
                    }
                    chunked = true;
                    hasHopByHopHeaders = true;
                }
            }
            default -> {
                // Does not affect the connection.
            }
        }
    }

    private void parseContentLength(String text, boolean isResponse) throws BadMessageException {
        long declared = 0;
        boolean valid = !text.isEmpty() && text.length() <= 18;
        for (int i = 0; i < text.length() && valid; i++) {
            int digit = text.charAt(i) - '0';
            valid = digit >= 0 && digit <= 9;
            declared = declared * 10 + digit;
        }
        if (!valid) {
            throw badRequest("Invalid Content-Length '" + text + "' (allowed: digits)");
        }
        if (length >= 0 && (!isResponse || length != declared)) {
            throw badRequest("Message has more than one Content-Length");
        }
        length = declared;
    }

    private void parseConnection(String value) throws BadMessageException {
        if (value.equalsIgnoreCase("keep-alive") || value.equalsIgnoreCase("close")) {
            // The common case. The header is not needed later.
            keepAlive |= value.length() > 5;
            connectionClose |= value.length() == 5;
            fields.removeLast();
            return;
        }
        hasHopByHopHeaders = true;
        for (String option : value.split(",")) {
            // A quoted name would pass the check below and still be removed.
            if (!option.isBlank() && !HeaderFields.isValidName(option.strip())) {
                throw badRequest(
                        "Invalid Connection option '"
                                + option.strip()
                                + "' (allowed: header names)");
            }
            switch (option.strip().toLowerCase(java.util.Locale.ROOT)) {
                case "close" -> connectionClose = true;
                case "keep-alive" -> keepAlive = true;
                case "host",
                        "content-length",
                        "content-type",
                        "transfer-encoding",
                        "authorization",
                        "cookie",
                        "forwarded",
                        "x-forwarded-for",
                        "x-forwarded-host",
                        "x-forwarded-proto" ->
                        throw badRequest(
                                "Connection header must not list "
                                        + option.strip()
                                        + ", which is an end-to-end header");
                default -> {
                    // Removed together with the hop-by-hop headers.
                }
            }
        }
    }

    String text(int from, int to) {
        return new String(bytes, from, to - from, StandardCharsets.ISO_8859_1);
    }
}
