package io.mainstay.lua.library;

import io.mainstay.lua.compiler.LuaNumberParser;
import io.mainstay.lua.runtime.LuaState;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;

/// Matches Lua's patterns by backtracking. Every attempt costs steps, and recursion is bounded.
final class LuaPatternMatcher {

    private static final int MAX_CAPTURES = 32;
    private static final int MAX_DEPTH = 200;
    private static final int NO_MATCH = -1;

    // Values of a capture's end.
    private static final int OPEN = -1;
    private static final int POSITION = -2;

    private record Capture(int start, int end) {}

    private final LuaState lua;
    private final String subject;
    private final String pattern;
    private final boolean isAnchored;
    private final List<Capture> captures = new ArrayList<>();
    private int depth;
    private int start;
    private int end;

    LuaPatternMatcher(LuaState lua, String subject, String pattern, boolean allowsAnchor) {
        lua.budget().scan(pattern.length());
        this.lua = lua;
        this.subject = subject;
        this.pattern = pattern;
        isAnchored = allowsAnchor && pattern.startsWith("^");
    }

    boolean isAnchored() {
        return isAnchored;
    }

    boolean find(int from) {
        for (start = from; start <= (isAnchored ? from : subject.length()); start++) {
            captures.clear();
            end = attempt(start, isAnchored ? 1 : 0);
            if (end != NO_MATCH) {
                return true;
            }
        }
        return false;
    }

    int start() {
        return start;
    }

    int end() {
        return end;
    }

    /// Returns where the search for a further match begins.
    int nextStart() {
        return Math.max(end, start + 1);
    }

    String matched() {
        return lua.substring(subject, start, end);
    }

    boolean hasCaptures() {
        return !captures.isEmpty();
    }

    /// Returns the captures, or the whole match if the pattern has none.
    Object[] captures() {
        Object[] values = new Object[Math.max(1, captures.size())];
        Arrays.setAll(values, this::capture);
        return values;
    }

    Object capture(int index) {
        if (index == 0 && captures.isEmpty()) {
            return matched();
        }
        check(index < captures.size(), "invalid capture index");
        Capture capture = captures.get(index);
        check(capture.end() != OPEN, "unfinished capture");
        return capture.end() == POSITION
                ? capture.start() + 1.0
                : lua.substring(subject, capture.start(), capture.end());
    }

    /// Matches the pattern from `item` with the subject from `at`, and returns the match's end.
    private int attempt(int at, int item) {
        check(++depth <= MAX_DEPTH, "pattern too complex");
        int result = matchItems(at, item);
        depth--;
        return result;
    }

    private int matchItems(int at, int item) {
        while (at != NO_MATCH) {
            lua.budget().step(1);
            char first = symbol(item);
            char escaped = first == '%' ? symbol(item + 1) : 0;
            if (first == 0) {
                return at;
            } else if (first == '(') {
                return openCapture(at, item + 1);
            } else if (first == ')') {
                return closeCapture(at, item + 1);
            } else if (first == '$' && symbol(item + 1) == 0) {
                return at == subject.length() ? at : NO_MATCH;
            } else if (escaped == 'b') {
                at = balanced(at, symbol(item + 2), symbol(item + 3));
                item += 4;
            } else if (escaped == 'f') {
                at = frontier(at, item + 2);
                item = classEnd(item + 2);
            } else if (LuaNumberParser.isDigit(escaped)) {
                at = backReference(at, escaped - '1');
                item += 2;
            } else {
                int next = classEnd(item);
                switch (symbol(next)) {
                    case '?' -> {
                        return longest(at, item, next, 0, 1);
                    }
                    case '*' -> {
                        return longest(at, item, next, 0, Integer.MAX_VALUE);
                    }
                    case '+' -> {
                        return longest(at, item, next, 1, Integer.MAX_VALUE);
                    }
                    case '-' -> {
                        return shortest(at, item, next);
                    }
                    default -> at = accepts(at, item, next) ? at + 1 : NO_MATCH;
                }
                item = next;
            }
        }
        return NO_MATCH;
    }

    private int longest(int at, int item, int quantifier, int min, int max) {
        int count = 0;
        while (count < max && accepts(at + count, item, quantifier)) {
            count++;
        }
        int result = NO_MATCH;
        for (; count >= min && result == NO_MATCH; count--) {
            result = attempt(at + count, quantifier + 1);
        }
        return result;
    }

    private int shortest(int at, int item, int quantifier) {
        for (int next = at; ; next++) {
            int result = attempt(next, quantifier + 1);
            if (result != NO_MATCH || !accepts(next, item, quantifier)) {
                return result;
            }
        }
    }

    private int openCapture(int at, int item) {
        check(captures.size() < MAX_CAPTURES, "too many captures");
        boolean isPosition = symbol(item) == ')';
        captures.add(new Capture(at, isPosition ? POSITION : OPEN));
        int result = attempt(at, isPosition ? item + 1 : item);
        if (result == NO_MATCH) {
            captures.removeLast();
        }
        return result;
    }

    private int closeCapture(int at, int item) {
        int index = captures.size() - 1;
        while (index >= 0 && captures.get(index).end() != OPEN) {
            index--;
        }
        check(index >= 0, "invalid pattern capture");
        Capture open = captures.get(index);
        captures.set(index, new Capture(open.start(), at));
        int result = attempt(at, item);
        if (result == NO_MATCH) {
            captures.set(index, open);
        }
        return result;
    }

    private int balanced(int at, char opening, char closing) {
        check(opening != 0 && closing != 0, "unbalanced pattern");
        if (charAt(subject, at) != opening) {
            return NO_MATCH;
        }
        int open = 1;
        int next = at + 1;
        for (; open > 0 && next < subject.length(); next++) {
            if (subject.charAt(next) == closing) {
                open--;
            } else if (subject.charAt(next) == opening) {
                open++;
            }
        }
        lua.budget().scan(next - at);
        return open == 0 ? next : NO_MATCH;
    }

    private int frontier(int at, int set) {
        check(symbol(set) == '[', "missing '[' after '%f' in pattern");
        int setEnd = classEnd(set);
        return !isInSet(charAt(subject, at - 1), set, setEnd)
                        && isInSet(charAt(subject, at), set, setEnd)
                ? at
                : NO_MATCH;
    }

    private int backReference(int at, int index) {
        check(
                index >= 0 && index < captures.size() && captures.get(index).end() != OPEN,
                "invalid capture index");
        Capture capture = captures.get(index);
        if (capture.end() == POSITION) {
            return NO_MATCH;
        }
        int length = capture.end() - capture.start();
        lua.budget().scan(length);
        return subject.regionMatches(at, subject, capture.start(), length) ? at + length : NO_MATCH;
    }

    /// Returns the index after the character class that starts at `item`.
    private int classEnd(int item) {
        if (symbol(item) == '%') {
            check(symbol(item + 1) != 0, "malformed pattern (ends with '%')");
            return item + 2;
        }
        if (symbol(item) != '[') {
            return item + 1;
        }
        int next = symbol(item + 1) == '^' ? item + 2 : item + 1;
        do {
            check(symbol(next) != 0, "malformed pattern (missing ']')");
            next += symbol(next) == '%' && symbol(next + 1) != 0 ? 2 : 1;
        } while (symbol(next) != ']');
        lua.budget().scan(next - item);
        return next + 1;
    }

    private boolean accepts(int at, int item, int itemEnd) {
        lua.budget().scan(itemEnd - item);
        if (at >= subject.length()) {
            return false;
        }
        char c = subject.charAt(at);
        return switch (symbol(item)) {
            case '.' -> true;
            case '%' -> isInClass(c, symbol(item + 1));
            case '[' -> isInSet(c, item, itemEnd);
            default -> c == symbol(item);
        };
    }

    private boolean isInSet(char c, int set, int setEnd) {
        boolean negated = symbol(set + 1) == '^';
        boolean found = false;
        for (int i = negated ? set + 2 : set + 1; !found && i < setEnd - 1; i++) {
            if (symbol(i) == '%') {
                found = isInClass(c, symbol(++i));
            } else if (symbol(i + 1) == '-' && i + 3 < setEnd) {
                found = c >= symbol(i) && c <= symbol(i + 2);
                i += 2;
            } else {
                found = c == symbol(i);
            }
        }
        return found != negated;
    }

    private static boolean isInClass(char c, char name) {
        boolean negated = "ACDLPSUWXZ".indexOf(name) >= 0;
        boolean isLetter = (c | 0x20) >= 'a' && (c | 0x20) <= 'z';
        boolean isDigit = LuaNumberParser.isDigit(c);
        return negated
                != switch (negated ? name | 0x20 : name) {
                    case 'a' -> isLetter;
                    case 'c' -> c < ' ' || c == 127;
                    case 'd' -> isDigit;
                    case 'l' -> isLetter && c >= 'a';
                    case 'p' -> c > ' ' && c < 127 && !isLetter && !isDigit;
                    case 's' -> LuaNumberParser.isSpace(c);
                    case 'u' -> isLetter && c <= 'Z';
                    case 'w' -> isLetter || isDigit;
                    case 'x' -> HexFormat.isHexDigit(c);
                    case 'z' -> c == 0;
                    default -> c == name;
                };
    }

    /// Returns zero at the end of the pattern. In Lua 5.1 a zero byte ends it too.
    private char symbol(int index) {
        return charAt(pattern, index);
    }

    private static char charAt(String string, int index) {
        return index >= 0 && index < string.length() ? string.charAt(index) : 0;
    }

    private void check(boolean valid, String message) {
        if (!valid) {
            lua.budget().unwind(3 * depth);
            throw lua.error(message);
        }
    }
}
