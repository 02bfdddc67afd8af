package io.mainstay.head.gateway.http1;

import io.mainstay.gateway.http.HeaderFields;

import org.jspecify.annotations.Nullable;

/// The request line and headers of a request.
///
/// @param path percent-encoded and starting with `/`, or `*` for OPTIONS
/// @param query the query without `?`, or `null` if there is none
/// @param length the body length, or -1 if the body is chunked
/// @param keepAlive whether more requests may follow on the connection
/// @param supportsChunked whether the client supports chunked responses
/// @param upgrade whether the client requests a WebSocket upgrade
/// @param hasHopByHopHeaders whether the request has hop-by-hop headers
public record RequestHead(
        String method,
        String path,
        @Nullable String query,
        HeaderFields fields,
        long length,
        boolean keepAlive,
        boolean supportsChunked,
        boolean upgrade,
        boolean hasHopByHopHeaders) {

    private static final int MAX_TARGET_BYTES = 16 << 10;

    /// @param end the end of the head in the array; the record takes ownership of the array
    public static RequestHead parse(byte[] bytes, int end) throws BadMessageException {
        HttpHeadParser parser = new HttpHeadParser(bytes, end);
        int lineEnd = parser.lineEnd(0);
        int method = 0;
        while (method < lineEnd && HeaderFields.isTokenChar(bytes[method])) {
            method++;
        }
        int target = lineEnd - " HTTP/1.1".length();
        if (method == 0 || bytes[method] != ' ' || target <= method + 1) {
            throw HttpHeadParser.badRequest(
                    "Malformed request line (expected: METHOD /path HTTP/1.1)");
        }
        String version = parser.text(target, lineEnd);
        boolean http11 = version.equals(" HTTP/1.1");
        if (!http11 && !version.equals(" HTTP/1.0")) {
            throw new BadMessageException(
                    version.startsWith(" HTTP/") ? 505 : 400,
                    "Request line must end with HTTP/1.1 or HTTP/1.0");
        }
        if (target - method > MAX_TARGET_BYTES) {
            throw new BadMessageException(
                    414, "Request target exceeds " + MAX_TARGET_BYTES + " bytes");
        }
        String name = method(parser, method);
        String address = parser.text(method + 1, target);
        parser.parseHeaders(lineEnd + 2, false);
        if (http11 ? parser.hostCount != 1 : parser.hostCount > 1) {
            throw HttpHeadParser.badRequest(
                    "Request must have exactly one Host header, but has " + parser.hostCount);
        }
        if (parser.chunked && !http11) {
            throw HttpHeadParser.badRequest("HTTP/1.0 does not support chunked transfer encoding");
        }
        return build(parser, name, toOriginForm(name, address, parser.fields), http11);
    }

    /// Creates the head of an HTTP/2 request from its pseudo-headers and headers.
    ///
    /// @param fields the headers, including `host`
    /// @param endStream whether the request has no body
    public static RequestHead fromHttp2(
            String method, String target, HeaderFields fields, boolean endStream)
            throws BadMessageException {
        if (!HeaderFields.isValidName(method) || method.equals("CONNECT")) {
            throw new BadMessageException(501, "Method " + method + " is not supported");
        }
        for (int i = 0; i < fields.size(); i++) {
            if (!HeaderFields.isValidName(fields.name(i))
                    || !HeaderFields.isValidValue(fields.value(i))) {
                throw HttpHeadParser.badRequest("Header name or value contains invalid characters");
            }
        }
        if (fields.has("transfer-encoding") || fields.has("connection")) {
            throw HttpHeadParser.badRequest(
                    "HTTP/2 request must not have a Connection or Transfer-Encoding header");
        }
        if (fields.all("host").size() != 1) {
            throw HttpHeadParser.badRequest("Request must specify exactly one host");
        }
        String path = target.startsWith("/") || target.equals("*") ? target : "";
        if (path.isEmpty()) {
            throw HttpHeadParser.badRequest("Request target must start with /");
        }
        int queryStart = path.indexOf('?');
        String query = queryStart < 0 ? null : path.substring(queryStart + 1);
        String barePath = queryStart < 0 ? path : path.substring(0, queryStart);
        RequestTargetValidator.check(barePath, query);
        checkHost(fields);
        String length = fields.first("content-length");
        if (length != null && !length.matches("\\d{1,18}")) {
            throw HttpHeadParser.badRequest(
                    "Invalid Content-Length '" + length + "' (allowed: digits)");
        }
        long bytes = endStream ? 0 : length == null ? -1 : Long.parseLong(length);
        return new RequestHead(method, barePath, query, fields, bytes, true, true, false, true);
    }

    private static RequestHead build(
            HttpHeadParser parser, String method, String target, boolean http11)
            throws BadMessageException {
        int queryStart = target.indexOf('?');
        String path = queryStart < 0 ? target : target.substring(0, queryStart);
        String query = queryStart < 0 ? null : target.substring(queryStart + 1);
        RequestTargetValidator.check(path, query);
        checkHost(parser.fields);
        if (parser.hasHopByHopHeaders) {
            HopByHopHeaders.removeNamed(parser.fields);
        }
        return new RequestHead(
                method,
                path,
                query,
                parser.fields,
                parser.chunked ? -1 : Math.max(0, parser.length),
                !parser.connectionClose && (http11 || parser.keepAlive),
                http11,
                parser.upgradeRequested,
                parser.hasHopByHopHeaders);
    }

    private static String method(HttpHeadParser parser, int end) throws BadMessageException {
        String method = parser.text(0, end);
        if (method.equals("CONNECT")) {
            throw new BadMessageException(
                    501, "CONNECT is not supported: this gateway is not a forward proxy");
        }
        return method;
    }

    /// Converts an absolute-form target to origin form. Its host must equal the `Host` header.
    private static String toOriginForm(String method, String target, HeaderFields fields)
            throws BadMessageException {
        if (target.startsWith("/") || (target.equals("*") && method.equals("OPTIONS"))) {
            return target;
        }
        int from = target.indexOf("://") + 3;
        if (from > 2 && target.regionMatches(true, 0, "http", 0, 4)) {
            int slash = from;
            while (slash < target.length() && "/?".indexOf(target.charAt(slash)) < 0) {
                slash++;
            }
            if (target.substring(from, slash).equalsIgnoreCase(fields.first("host"))) {
                String rest = target.substring(slash);
                return rest.startsWith("/") ? rest : "/" + rest;
            }
            throw HttpHeadParser.badRequest(
                    "Host in the request line differs from the Host header");
        }
        throw HttpHeadParser.badRequest("Request target must start with /");
    }

    private static void checkHost(HeaderFields fields) throws BadMessageException {
        String host = fields.first("host");
        for (int i = 0; host != null && i < host.length(); i++) {
            char c = host.charAt(i);
            boolean valid = c > ' ' && c < 127 && "/\\@?#,<>\"'`{}|^;&=".indexOf(c) < 0;
            if (!valid) {
                throw HttpHeadParser.badRequest(
                        "Invalid Host header (expected: host or host:port)");
            }
        }
    }
}
