package io.mainstay.messaging.mqtt.rules;

import static java.nio.charset.StandardCharsets.UTF_8;

/// Validates and matches topic names and topic filters.
///
/// A routing key is the topic name with `/` and `.` swapped. A binding may match more than its filter, namely topics that start with `$` and any level for a literal `*`, so each delivery is matched again.
public final class MqttTopics {
    /// The size of a routing key.
    public static final int MAX_BYTES = 255;

    /// The max size of a client id or share name, which is part of a queue's name.
    public static final int MAX_ID_BYTES = 200;

    private static final String SHARE_PREFIX = "$share/";

    private MqttTopics() {}

    public static boolean isValidName(String topic) {
        return !topic.isEmpty() && !hasWildcard(topic) && topic.indexOf(0) < 0;
    }

    public static boolean fits(String text, int maxBytes) {
        return 3 * text.length() <= maxBytes || text.getBytes(UTF_8).length <= maxBytes;
    }

    public static boolean hasWildcard(String filter) {
        return filter.indexOf('+') >= 0 || filter.indexOf('#') >= 0;
    }

    public static boolean isValidFilter(String filter) {
        if (isShared(filter)
                && !(isValidName(shareName(filter)) && fits(shareName(filter), MAX_ID_BYTES))) {
            return false;
        }
        String plain = withoutShare(filter);
        if (plain.isEmpty() || !fits(plain, MAX_BYTES)) {
            return false;
        }
        String[] levels = plain.split("/", -1);
        for (int i = 0; i < levels.length; i++) {
            if (hasWildcard(levels[i])
                    && !levels[i].equals("+")
                    && !(levels[i].equals("#") && i == levels.length - 1)) {
                return false;
            }
        }
        return true;
    }

    public static boolean isShared(String filter) {
        return filter.startsWith(SHARE_PREFIX);
    }

    private static String shareName(String filter) {
        return filter.substring(SHARE_PREFIX.length(), endOfLevel(filter, SHARE_PREFIX.length()));
    }

    /// Removes `$share/NAME/`, if present.
    public static String withoutShare(String filter) {
        return isShared(filter)
                ? filter.substring(
                        Math.min(filter.length(), endOfLevel(filter, SHARE_PREFIX.length()) + 1))
                : filter;
    }

    private static int endOfLevel(String topic, int from) {
        int slash = topic.indexOf('/', from);
        return slash < 0 ? topic.length() : slash;
    }

    /// @param filter valid, and without a share name
    public static boolean matches(String filter, String topic) {
        if (topic.startsWith("$") && !filter.startsWith("$")) {
            return false;
        }
        int at = 0;
        for (int i = 0; i < filter.length(); i++) {
            char expected = filter.charAt(i);
            if (expected == '#') {
                return true;
            } else if (expected == '+') {
                at = endOfLevel(topic, at);
            } else if (at == topic.length()) {
                return filter.startsWith("/#", i);
            } else if (topic.charAt(at++) != expected) {
                return false;
            }
        }
        return at == topic.length();
    }

    /// Whether a filter's binding routes the topic, which [#matches] implies.
    public static boolean bindingMatches(String filter, String topic) {
        return matches(
                "/"
                        + (filter.contains("*")
                                ? filter.replaceAll("(?<![^/])\\*(?![^/])", "+")
                                : filter),
                "/" + topic);
    }

    /// Returns a string with which every matching topic starts.
    public static String literalPrefix(String filter) {
        int plus = filter.indexOf('+');
        if (plus >= 0) {
            return filter.substring(0, plus);
        }
        return filter.endsWith("#")
                ? filter.substring(0, Math.max(0, filter.length() - 2))
                : filter;
    }

    /// Converts a topic name to a routing key, or the reverse.
    public static String swapSeparators(String name) {
        char[] chars = name.toCharArray();
        for (int i = 0; i < chars.length; i++) {
            if (chars[i] == '/' || chars[i] == '.') {
                chars[i] = chars[i] == '/' ? '.' : '/';
            }
        }
        return new String(chars);
    }

    public static String bindingKey(String filter) {
        return swapSeparators(withoutShare(filter)).replace('+', '*');
    }

    /// The id is never reused, so the cleanup of an old queue cannot touch its successor.
    public static String sessionQueue(String clientId, long id) {
        return "mqtt-subscription-" + clientId + "-" + Long.toString(id, Character.MAX_RADIX);
    }

    /// See [#sessionQueue].
    public static String sharedQueue(String filter, long id) {
        return "mqtt-shared-" + shareName(filter) + "-" + Long.toString(id, Character.MAX_RADIX);
    }
}
