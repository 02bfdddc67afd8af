package io.mainstay.lua.compiler;

import static io.mainstay.lua.compiler.LuaNumberParser.isDigit;

import org.jspecify.annotations.Nullable;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// Splits source into tokens, with one token of lookahead.
final class LuaLexer {

    static final String NAME = "<name>";
    static final String NUMBER = "<number>";
    static final String STRING = "<string>";
    static final String EOF = "<eof>";

    /// Bounds the compiler's recursion.
    private static final int MAX_NESTING = 150;

    private static final Set<String> KEYWORDS =
            Set.of(
                    "and break do else elseif end false for function if in local nil not or repeat return then true until while"
                            .split(" "));
    private static final List<String> LONG_SYMBOLS = List.of("...", "..", "==", "~=", "<=", ">=");

    /// @param kind a keyword, a symbol, or one of this class's constants
    /// @param text the token in error messages
    private record Token(String kind, String text, Object value) {
        Token(String kind) {
            this(kind, kind, kind);
        }
    }

    private final String source;
    private final String chunk;
    private final Map<String, String> names = new HashMap<>();
    private int position;
    private int line = 1;
    private int previousLine = 1;
    private int nesting;
    private Token token;
    private @Nullable Token lookahead;

    LuaLexer(String source, String chunk) {
        this.source = source;
        this.chunk = chunk;
        token = scan();
    }

    String chunk() {
        return chunk;
    }

    String kind() {
        return token.kind();
    }

    int line() {
        return line;
    }

    /// Returns the line of the last consumed token.
    int previousLine() {
        return previousLine;
    }

    boolean isAt(String kind) {
        return token.kind().equals(kind);
    }

    boolean isFollowedBy(String kind) {
        if (lookahead == null) {
            lookahead = scan();
        }
        return lookahead.kind().equals(kind);
    }

    /// Consumes the current token and returns its value.
    Object next() {
        Object value = token.value();
        previousLine = line;
        token = lookahead == null ? scan() : lookahead;
        lookahead = null;
        return value;
    }

    boolean accept(String kind) {
        boolean found = isAt(kind);
        if (found) {
            next();
        }
        return found;
    }

    Object expect(String kind) {
        if (!isAt(kind)) {
            throw error("'" + kind + "' expected");
        }
        return next();
    }

    String name() {
        return (String) expect(NAME);
    }

    void expectClosing(String closing, String opening, int openingLine) {
        if (!isAt(closing) && openingLine != line) {
            throw error(
                    "'"
                            + closing
                            + "' expected (to close '"
                            + opening
                            + "' at line "
                            + openingLine
                            + ")");
        }
        expect(closing);
    }

    void enterNested() {
        if (++nesting > MAX_NESTING) {
            throw errorAtLine("chunk has too many syntax levels");
        }
    }

    void leaveNested() {
        nesting--;
    }

    LuaSyntaxException error(String message) {
        return errorNear(message, token.text());
    }

    LuaSyntaxException errorAtLine(String message) {
        return new LuaSyntaxException(chunk + ":" + line + ": " + message);
    }

    private LuaSyntaxException errorNear(String message, String text) {
        return errorAtLine(message + " near '" + text + "'");
    }

    private int peek(int ahead) {
        return position + ahead < source.length() ? source.charAt(position + ahead) : -1;
    }

    private Token scan() {
        skipSpaceAndComments();
        int start = position;
        int c = peek(0);
        if (c < 0) {
            return new Token(EOF);
        }
        if (isDigit(c) || (c == '.' && isDigit(peek(1)))) {
            return number();
        }
        if (isNamePart(c)) {
            while (isNamePart(peek(0))) {
                position++;
            }
            String name = names.computeIfAbsent(source.substring(start, position), same -> same);
            return new Token(KEYWORDS.contains(name) ? name : NAME, name, name);
        }
        if (c == '"' || c == '\'') {
            return quotedString((char) c);
        }
        if (c == '[') {
            int level = equalSigns();
            if (peek(level + 1) == '[') {
                String value = longString(level, "string");
                return new Token(STRING, source.substring(start, position), value);
            }
            if (level > 0) {
                throw errorNear("invalid long string delimiter", "[" + "=".repeat(level));
            }
        }
        for (String symbol : LONG_SYMBOLS) {
            if (source.startsWith(symbol, position)) {
                position += symbol.length();
                return new Token(symbol);
            }
        }
        position++;
        return new Token(c < ' ' || c == 127 ? "char(" + c + ")" : String.valueOf((char) c));
    }

    private void skipSpaceAndComments() {
        while (true) {
            int c = peek(0);
            if (isNewline(c)) {
                skipNewline();
            } else if (LuaNumberParser.isSpace(c)) {
                position++;
            } else if (c == '-' && peek(1) == '-') {
                position += 2;
                if (peek(0) == '[' && peek(equalSigns() + 1) == '[') {
                    longString(equalSigns(), "comment");
                } else {
                    while (peek(0) >= 0 && !isNewline(peek(0))) {
                        position++;
                    }
                }
            } else {
                return;
            }
        }
    }

    private void skipNewline() {
        position += isNewline(peek(1)) && peek(1) != peek(0) ? 2 : 1;
        line++;
    }

    /// Counts the equal signs after the current bracket.
    private int equalSigns() {
        int count = 0;
        while (peek(count + 1) == '=') {
            count++;
        }
        return count;
    }

    private Token number() {
        int start = position;
        while (isDigit(peek(0)) || peek(0) == '.') {
            position++;
        }
        if ((peek(0) == 'e' || peek(0) == 'E') && (peek(1) == '+' || peek(1) == '-')) {
            position += 2;
        }
        while (isNamePart(peek(0))) {
            position++;
        }
        String text = source.substring(start, position);
        Double value = LuaNumberParser.parse(text);
        if (value == null) {
            throw errorNear("malformed number", text);
        }
        return new Token(NUMBER, text, value);
    }

    private String longString(int level, String what) {
        position += level + 2;
        if (isNewline(peek(0))) {
            skipNewline();
        }
        StringBuilder value = new StringBuilder();
        while (!(peek(0) == ']' && equalSigns() == level && peek(level + 1) == ']')) {
            int c = peek(0);
            if (c < 0) {
                throw errorNear("unfinished long " + what, EOF);
            }
            if (level == 0 && c == '[' && peek(1) == '[') {
                throw errorNear("nesting of [[...]] is deprecated", "[");
            }
            if (isNewline(c)) {
                skipNewline();
                value.append('\n');
            } else {
                value.append(source.charAt(position++));
            }
        }
        position += level + 2;
        return value.toString();
    }

    private Token quotedString(char quote) {
        StringBuilder text = new StringBuilder().append(quote);
        position++;
        while (peek(0) != quote) {
            int c = peek(0);
            if (c < 0 || isNewline(c)) {
                throw errorNear("unfinished string", c < 0 ? EOF : text.toString());
            }
            position++;
            text.append(c == '\\' && peek(0) >= 0 ? escape(text) : (char) c);
        }
        position++;
        return new Token(STRING, text.toString() + quote, text.substring(1));
    }

    private char escape(StringBuilder text) {
        if (isNewline(peek(0))) {
            skipNewline();
            return '\n';
        }
        if (!isDigit(peek(0))) {
            char c = source.charAt(position++);
            int control = "abtnvfr".indexOf(c);
            return control < 0 ? c : (char) (7 + control);
        }
        int code = 0;
        for (int i = 0; i < 3 && isDigit(peek(0)); i++) {
            code = code * 10 + source.charAt(position++) - '0';
        }
        if (code > 255) {
            throw errorNear("escape sequence too large", text.toString());
        }
        return (char) code;
    }

    private static boolean isNewline(int c) {
        return c == '\n' || c == '\r';
    }

    private static boolean isNamePart(int c) {
        return isDigit(c) || c == '_' || (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z');
    }
}
