package io.mainstay.gateway.match;

import io.mainstay.gateway.clause.BadClauseException;
import io.mainstay.gateway.clause.ClauseArguments;
import io.mainstay.gateway.http.PathTokens;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// A path pattern with the syntax of Spring's `PathPattern`.
///
/// ```
/// /orders/{id}    one segment, captured        /orders/{id:\d+}   one segment that matches
/// /orders/*       one segment                  /o?ders/a*         wildcards within a segment
/// /orders/**      this path and all below it   /orders/{*rest}    the same, captured
/// /**/status      also allowed at the start
/// ```
public final class PathPattern {

    private sealed interface Part {
        record Slash() implements Part {}

        record Literal(String text) implements Part {}

        record Star() implements Part {}

        /// @param pattern `null` to match any segment
        record Variable(String name, @Nullable Pattern pattern) implements Part {}

        record Mixed(Pattern pattern, List<String> names) implements Part {}

        /// A `**` or `{*name}` wildcard, including its leading slash.
        ///
        /// @param name empty if the match is not captured
        record Rest(String name) implements Part {}
    }

    private final String text;
    private final List<Part> parts;

    private PathPattern(String text, List<Part> parts) {
        this.text = text;
        this.parts = parts;
    }

    public static PathPattern of(String text) throws BadClauseException {
        List<Part> parts = new ArrayList<>();
        int at = 0;
        while (at < text.length()) {
            if (text.charAt(at) != '/') {
                int end = endOfSegment(text, at);
                parts.add(segment(text, text.substring(at, end)));
                at = end;
                continue;
            }
            int end = endOfSegment(text, at + 1);
            String segment = text.substring(at + 1, end);
            boolean rest = segment.equals("**") || segment.startsWith("{*");
            if (rest) {
                if (end < text.length() && at > 0) {
                    throw invalid(
                            text, segment + " is allowed only at the beginning or at the end");
                }
                parts.add(
                        new Part.Rest(segment.equals("**") ? "" : variableName(text, segment, 2)));
                at = end;
            } else {
                parts.add(new Part.Slash());
                at++;
            }
        }
        return new PathPattern(text, List.copyOf(parts));
    }

    /// A slash within braces belongs to a regular expression.
    private static int endOfSegment(String text, int from) throws BadClauseException {
        int depth = 0;
        for (int i = from; i < text.length(); i++) {
            char c = text.charAt(i);
            if (c == '\\' && depth > 0) {
                i++;
            } else if (c == '{') {
                depth++;
            } else if (c == '}') {
                depth--;
                if (depth < 0) {
                    throw invalid(text, "} without a matching {");
                }
            } else if (c == '/' && depth == 0) {
                return i;
            }
        }
        if (depth != 0) {
            throw invalid(text, "{ without a matching }");
        }
        return text.length();
    }

    private static Part segment(String text, String segment) throws BadClauseException {
        if (segment.equals("*")) {
            return new Part.Star();
        }
        if (segment.startsWith("{") && closingBrace(segment, 0) == segment.length() - 1) {
            int colon = segment.indexOf(':');
            return colon < 0
                    ? new Part.Variable(variableName(text, segment, 1), null)
                    : new Part.Variable(
                            variableName(text, segment.substring(0, colon) + "}", 1),
                            ClauseArguments.pattern(
                                    "the regular expression in " + text,
                                    segment.substring(colon + 1, segment.length() - 1)));
        }
        if (segment.indexOf('*') < 0 && segment.indexOf('?') < 0 && segment.indexOf('{') < 0) {
            return new Part.Literal(segment);
        }
        return mixed(text, segment);
    }

    /// Returns the index of the brace that closes the one at `from`.
    private static int closingBrace(String segment, int from) {
        int depth = 0;
        for (int i = from; i < segment.length(); i++) {
            char c = segment.charAt(i);
            if (c == '\\') {
                i++;
            } else if (c == '{') {
                depth++;
            } else if (c == '}' && --depth == 0) {
                return i;
            }
        }
        return -1;
    }

    private static Part mixed(String text, String segment) throws BadClauseException {
        StringBuilder expression = new StringBuilder();
        List<String> names = new ArrayList<>();
        int at = 0;
        while (at < segment.length()) {
            char c = segment.charAt(at);
            if (c == '{') {
                int end = closingBrace(segment, at);
                String inner = segment.substring(at + 1, end);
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
        Pattern pattern =
                ClauseArguments.pattern("the regular expression in " + text, expression.toString());
        if (pattern.matcher("").groupCount() != names.size()) {
            throw invalid(text, "a regular expression in braces has capturing groups: use (?:...)");
        }
        return new Part.Mixed(pattern, List.copyOf(names));
    }

    private static String variableName(String text, String segment, int from)
            throws BadClauseException {
        String name = segment.substring(from, segment.length() - 1);
        if (name.isEmpty()
                || !name.chars()
                        .allMatch(
                                c ->
                                        Character.isLetterOrDigit(c)
                                                || c == '_'
                                                || c == '-'
                                                || c == '.')) {
            throw invalid(
                    text,
                    "'" + name + "' is not a valid variable name: use letters, digits, - and _");
        }
        return name;
    }

    private static BadClauseException invalid(String text, String reason) {
        return new BadClauseException("invalid path pattern '" + text + "': " + reason);
    }

    /// Returns the literal segments that every matching path starts with.
    public List<String> literalPrefix() {
        List<String> prefix = new ArrayList<>();
        for (int i = 0; i + 1 < parts.size(); i += 2) {
            if (!(parts.get(i) instanceof Part.Slash)
                    || !(parts.get(i + 1) instanceof Part.Literal literal)) {
                break;
            }
            prefix.add(literal.text);
        }
        return prefix;
    }

    /// Returns the captured variables, or `null` if the path does not match.
    public @Nullable Map<String, String> match(PathTokens path) {
        Map<String, String> captured = new LinkedHashMap<>(4);
        return match(0, path, 0, captured) ? captured : null;
    }

    private boolean match(int part, PathTokens path, int from, Map<String, String> captured) {
        int at = from;
        for (int i = part; i < parts.size(); i++) {
            boolean last = i == parts.size() - 1;
            boolean ended = at == path.size();
            switch (parts.get(i)) {
                case Part.Rest rest -> {
                    if (!last) {
                        return matchLeadingWildcard(i, rest, path, at, captured);
                    }
                    if (!ended && !path.isSlash(at)) {
                        return false;
                    }
                    capture(rest, path.joinFrom(at), captured);
                    return true;
                }
                case Part.Slash _ -> {
                    if (ended || !path.isSlash(at)) {
                        return false;
                    }
                    at++;
                }
                case Part.Star _ -> {
                    // A trailing `*` also matches an empty segment after a slash.
                    if (ended) {
                        return last;
                    }
                    if (path.isSlash(at) || (!last && path.get(at).isEmpty())) {
                        return false;
                    }
                    at++;
                }
                case Part other -> {
                    if (ended
                            || path.isSlash(at)
                            || !matchesSegment(other, path.get(at), captured)) {
                        return false;
                    }
                    at++;
                }
            }
        }
        return at == path.size();
    }

    /// Matches a leading `/**`: the rest of the pattern may start at any slash.
    private boolean matchLeadingWildcard(
            int part, Part.Rest rest, PathTokens path, int from, Map<String, String> captured) {
        for (int at = from; at < path.size(); at++) {
            if (path.isSlash(at) && match(part + 1, path, at, captured)) {
                String whole = path.joinFrom(from);
                capture(
                        rest,
                        whole.substring(0, whole.length() - path.joinFrom(at).length()),
                        captured);
                return true;
            }
        }
        return false;
    }

    private static void capture(Part.Rest rest, String value, Map<String, String> captured) {
        if (!rest.name.isEmpty()) {
            captured.put(rest.name, value);
        }
    }

    private static boolean matchesSegment(Part part, String segment, Map<String, String> captured) {
        return switch (part) {
            case Part.Literal literal -> literal.text.equals(segment);
            case Part.Variable variable -> {
                boolean matched =
                        !segment.isEmpty()
                                && (variable.pattern == null
                                        || variable.pattern.matcher(segment).matches());
                if (matched) {
                    captured.put(variable.name, segment);
                }
                yield matched;
            }
            case Part.Mixed mixed -> {
                Matcher matcher = mixed.pattern.matcher(segment);
                if (!matcher.matches()) {
                    yield false;
                }
                for (int i = 0; i < mixed.names.size(); i++) {
                    captured.put(mixed.names.get(i), matcher.group(i + 1));
                }
                yield true;
            }
            case Part.Slash _, Part.Star _, Part.Rest _ -> false;
        };
    }

    @Override
    public String toString() {
        return text;
    }
}
