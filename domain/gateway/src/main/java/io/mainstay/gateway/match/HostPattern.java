package io.mainstay.gateway.match;

import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.clause.ClauseArguments;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// An Ant-style host name pattern with dots as separators: `**.shop.example`, `*.shop.example`,
/// `{tenant}.shop.example`. The port is part of the name if the client sent one. Matching is
/// case-insensitive.
public final class HostPattern {

    private record Label(Pattern pattern, List<String> names, String literal) {}

    private static final Label ANY_LABELS = new Label(Pattern.compile(""), List.of(), "**");

    private final String text;
    private final List<Label> labels;

    private HostPattern(String text, List<Label> labels) {
        this.text = text;
        this.labels = labels;
    }

    public static HostPattern of(String text) throws BadClauseException {
        List<Label> labels = new ArrayList<>();
        String subject = "the regular expression in " + text;
        for (String label : splitPattern(text)) {
            labels.add(label.equals("**") ? ANY_LABELS : label(text, subject, label));
        }
        if (labels.isEmpty()) {
            throw new BadClauseException("the host pattern '" + text + "' contains no name");
        }
        return new HostPattern(text, List.copyOf(labels));
    }

    /// A dot within braces belongs to a regular expression.
    private static List<String> splitPattern(String text) throws BadClauseException {
        List<String> labels = new ArrayList<>();
        int depth = 0;
        int from = 0;
        for (int i = 0; i <= text.length(); i++) {
            char c = i == text.length() ? '.' : text.charAt(i);
            if (c == '{') {
                depth++;
            } else if (c == '}') {
                depth--;
            } else if (c == '.' && (depth == 0 || i == text.length())) {
                if (i > from) {
                    labels.add(text.substring(from, i));
                }
                from = i + 1;
            }
        }
        if (depth != 0) {
            throw new BadClauseException("invalid host pattern '" + text + "': unbalanced braces");
        }
        return labels;
    }

    /// @param subject for error messages; built once, because it is as long as the whole pattern
    private static Label label(String text, String subject, String label)
            throws BadClauseException {
        StringBuilder expression = new StringBuilder();
        List<String> names = new ArrayList<>();
        int at = 0;
        while (at < label.length()) {
            char c = label.charAt(at);
            int end = c == '{' ? label.indexOf('}', at) : -1;
            if (end > 0) {
                String inner = label.substring(at + 1, end);
                int colon = inner.indexOf(':');
                names.add(colon < 0 ? inner : inner.substring(0, colon));
                expression
                        .append('(')
                        .append(colon < 0 ? ".*" : inner.substring(colon + 1))
                        .append(')');
                at = end + 1;
                continue;
            }
            expression.append(
                    switch (c) {
                        case '*' -> ".*";
                        case '?' -> ".";
                        default -> Pattern.quote(String.valueOf(c));
                    });
            at++;
        }
        Pattern pattern = ClauseArguments.pattern(subject, "(?i)" + expression);
        if (pattern.matcher("").groupCount() != names.size()) {
            throw new BadClauseException(
                    "the host pattern '"
                            + text
                            + "' has a regular expression with capturing groups: use (?:...)");
        }
        boolean hasWildcard =
                !names.isEmpty() || label.indexOf('*') >= 0 || label.indexOf('?') >= 0;
        return new Label(
                pattern, List.copyOf(names), hasWildcard ? "" : label.toLowerCase(Locale.ROOT));
    }

    /// Returns the labels that every matching host name ends with, last label first.
    public List<String> literalSuffix() {
        List<String> end = new ArrayList<>();
        for (int i = labels.size() - 1; i >= 0; i--) {
            String literal = labels.get(i).literal;
            if (literal.isEmpty() || literal.equals("**")) {
                break;
            }
            end.add(literal);
        }
        return end;
    }

    /// Splits a host name into labels, for the route index and [#match].
    public static List<String> labels(String host) {
        List<String> labels = new ArrayList<>(4);
        int from = 0;
        for (int i = 0; i <= host.length(); i++) {
            if (i == host.length() || host.charAt(i) == '.') {
                if (i > from) {
                    labels.add(host.substring(from, i));
                }
                from = i + 1;
            }
        }
        return labels;
    }

    /// Returns the captured variables, or `null` if the host name does not match.
    public @Nullable Map<String, String> match(String host) {
        if (host.isEmpty() || host.startsWith(".") != text.startsWith(".")) {
            return null;
        }
        Map<String, String> captured = new LinkedHashMap<>(4);
        return match(labels(host), captured) ? captured : null;
    }

    /// Backtracks to the last `**` only, which suffices and needs no recursion.
    private boolean match(List<String> host, Map<String, String> captured) {
        int label = 0;
        int at = 0;
        int wildcard = -1;
        int resume = 0;
        while (at < host.size() || label < labels.size()) {
            Label current = label < labels.size() ? labels.get(label) : null;
            if (current == ANY_LABELS) {
                wildcard = label++;
                resume = at;
            } else if (current != null
                    && at < host.size()
                    && matchesLabel(current, host.get(at), captured)) {
                label++;
                at++;
            } else if (wildcard >= 0 && resume < host.size()) {
                label = wildcard + 1;
                at = ++resume;
            } else {
                return false;
            }
        }
        return true;
    }

    private static boolean matchesLabel(Label label, String text, Map<String, String> captured) {
        Matcher matcher = label.pattern.matcher(text);
        if (!matcher.matches()) {
            return false;
        }
        for (int group = 0; group < label.names.size(); group++) {
            captured.put(label.names.get(group), matcher.group(group + 1));
        }
        return true;
    }

    @Override
    public String toString() {
        return text;
    }
}
