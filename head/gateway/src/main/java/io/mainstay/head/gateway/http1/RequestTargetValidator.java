package io.mainstay.head.gateway.http1;

import org.jspecify.annotations.Nullable;

/// Rejects request targets that a service could interpret differently than the routes did.
public final class RequestTargetValidator {

    private RequestTargetValidator() {}

    static void check(String path, @Nullable String query) throws BadMessageException {
        for (int i = 0; i < path.length(); i++) {
            char c = path.charAt(i);
            if (c <= ' ' || c == '\\' || c == '#' || c == 127) {
                throw HttpHeadParser.badRequest(
                        "Path contains a character that must be percent-encoded");
            }
            if (c == '%') {
                int value = decodePercent(path, i);
                if (value <= 0) {
                    throw HttpHeadParser.badRequest("Path contains an invalid percent-encoding");
                }
            }
        }
        String dots = findDotSegment(path);
        if (dots != null) {
            throw HttpHeadParser.badRequest(
                    "Path contains the dot segment '" + dots + "'; send a normalized path");
        }
        for (int i = 0; query != null && i < query.length(); i++) {
            char c = query.charAt(i);
            if (c <= ' ' || c == '#' || c == 127) {
                throw HttpHeadParser.badRequest(
                        "Query contains a character that must be percent-encoded");
            }
        }
    }

    private static int decodePercent(String text, int position) {
        if (position + 2 >= text.length()) {
            return -1;
        }
        int high = Character.digit(text.charAt(position + 1), 16);
        int low = Character.digit(text.charAt(position + 2), 16);
        return high < 0 || low < 0 ? -1 : high * 16 + low;
    }

    /// Returns the first segment that is `.` or `..`, or `null`. Such a segment escapes the path
    /// that selected the route. Services resolve it whether or not it is encoded, and some treat an
    /// encoded slash or backslash as a separator.
    public static @Nullable String findDotSegment(String path) {
        int from = 0;
        for (int i = 0; i <= path.length(); i++) {
            char c = i == path.length() ? '/' : path.charAt(i);
            boolean encoded =
                    c == '%' && (decodePercent(path, i) == '/' || decodePercent(path, i) == '\\');
            if (c == '/' || encoded) {
                if (isDotSegment(path, from, i)) {
                    return path.substring(from, i);
                }
                from = i + (encoded ? 3 : 1);
            }
        }
        return null;
    }

    private static boolean isDotSegment(String path, int from, int to) {
        int dots = 0;
        // Path parameters are not part of the segment's name.
        for (int position = from; position < to && path.charAt(position) != ';'; dots++) {
            if (path.charAt(position) == '.') {
                position++;
            } else if (path.charAt(position) == '%' && decodePercent(path, position) == '.') {
                position += 3;
            } else {
                return false;
            }
        }
        return dots == 1 || dots == 2;
    }
}
