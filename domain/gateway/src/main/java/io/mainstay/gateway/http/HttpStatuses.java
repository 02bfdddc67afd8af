package io.mainstay.gateway.http;

import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.OptionalInt;

/// HTTP status codes and their reason phrases.
public final class HttpStatuses {

    private static final String LIST =
            """
            100 Continue|101 Switching Protocols|102 Processing|103 Early Hints|
            200 OK|201 Created|202 Accepted|203 Non-Authoritative Information|204 No Content|205 Reset Content|206 Partial Content|207 Multi-Status|
            208 Already Reported|226 IM Used|
            300 Multiple Choices|301 Moved Permanently|302 Found|303 See Other|304 Not Modified|307 Temporary Redirect|308 Permanent Redirect|
            400 Bad Request|401 Unauthorized|402 Payment Required|403 Forbidden|404 Not Found|405 Method Not Allowed|406 Not Acceptable|
            407 Proxy Authentication Required|408 Request Timeout|409 Conflict|410 Gone|411 Length Required|412 Precondition Failed|
            413 Content Too Large|414 URI Too Long|415 Unsupported Media Type|416 Requested Range Not Satisfiable|417 Expectation Failed|
            418 I'm a teapot|421 Misdirected Request|422 Unprocessable Content|423 Locked|424 Failed Dependency|425 Too Early|426 Upgrade Required|
            428 Precondition Required|429 Too Many Requests|431 Request Header Fields Too Large|451 Unavailable For Legal Reasons|
            500 Internal Server Error|501 Not Implemented|502 Bad Gateway|503 Service Unavailable|504 Gateway Timeout|
            505 HTTP Version Not Supported|506 Variant Also Negotiates|507 Insufficient Storage|508 Loop Detected|509 Bandwidth Limit Exceeded|
            510 Not Extended|511 Network Authentication Required
            """;

    private static final String[] REASONS = new String[600];
    private static final Map<String, Integer> BY_NAME = new HashMap<>();

    static {
        for (String entry : LIST.replace("\n", "").split("\\|")) {
            int code = Integer.parseInt(entry.strip().substring(0, 3));
            String reason = entry.strip().substring(4);
            REASONS[code] = reason;
            BY_NAME.put(normalize(reason), code);
        }
        // Names used by earlier Spring releases.
        BY_NAME.put(normalize("Payload Too Large"), 413);
        BY_NAME.put(normalize("Request Entity Too Large"), 413);
        BY_NAME.put(normalize("Request URI Too Long"), 414);
        BY_NAME.put(normalize("Unprocessable Entity"), 422);
        BY_NAME.put(normalize("Moved Temporarily"), 302);
    }

    private HttpStatuses() {}

    private static String normalize(String name) {
        return name.replaceAll("[^A-Za-z]", "").toLowerCase(Locale.ROOT);
    }

    /// Returns the standard reason phrase, or "" if there is none.
    public static String reason(int status) {
        String reason = status >= 0 && status < REASONS.length ? REASONS[status] : null;
        return reason == null ? "" : reason;
    }

    /// Parses `404` or `NOT_FOUND`. Returns empty if the string is neither a number from 100 to 599
    /// nor a known name.
    public static OptionalInt parse(String text) {
        if (text.matches("[1-5]\\d\\d")) {
            return OptionalInt.of(Integer.parseInt(text));
        }
        Integer code = BY_NAME.get(normalize(text));
        return code == null || text.matches(".*\\d.*") ? OptionalInt.empty() : OptionalInt.of(code);
    }
}
