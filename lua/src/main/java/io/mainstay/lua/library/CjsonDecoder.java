package io.mainstay.lua.library;

import io.mainstay.lua.compiler.LuaNumberParser;
import io.mainstay.lua.runtime.LuaException;
import io.mainstay.lua.runtime.LuaState;
import io.mainstay.lua.runtime.LuaTable;
import io.mainstay.lua.runtime.LuaValues;

import java.nio.charset.StandardCharsets;
import java.util.HexFormat;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// `cjson.decode`. Like Redis's, it accepts every number that C's `strtod` does.
final class CjsonDecoder {

    private static final Pattern NUMBER =
            Pattern.compile(
                    "(?i)[+-]?+(?:0x[\\da-f]++(?:\\.[\\da-f]*+)?(?:p[+-]?\\d++)?"
                            + "|(?:\\d++\\.?+\\d*+|\\.\\d++)(?:e[+-]?\\d++)?|inf(?:inity)?|nan)");
    private static final Pattern NONSTANDARD_NUMBER =
            Pattern.compile("(?i)\\+|-?(?:0[x\\d]|inf|nan)");

    /// Named as in the error messages.
    private enum Token {
        OBJ_BEGIN,
        OBJ_END,
        ARR_BEGIN,
        ARR_END,
        STRING,
        NUMBER,
        BOOLEAN,
        NULL,
        COLON,
        COMMA,
        END,
        ERROR
    }

    private final LuaState lua;
    private final CjsonLibrary.Settings settings;
    private final String json;
    private int position;
    private int depth;
    private Token token = Token.END;
    private int tokenStart;

    /// The token's value, or the reason for an error token.
    private Object value = "";

    CjsonDecoder(LuaState lua, CjsonLibrary.Settings settings, String json) {
        this.lua = lua;
        this.settings = settings;
        this.json = json;
    }

    Object decode() {
        lua.budget().step(json.length());
        if (json.length() >= 2 && (json.charAt(0) == 0 || json.charAt(1) == 0)) {
            throw error("JSON parser does not support UTF-16 or UTF-32");
        }
        advance();
        Object result = read();
        take(token == Token.END, "the end");
        return result;
    }

    private Object read() {
        boolean isArray = token == Token.ARR_BEGIN;
        if (!isArray && token != Token.OBJ_BEGIN) {
            return take(
                    token == Token.STRING
                            || token == Token.NUMBER
                            || token == Token.BOOLEAN
                            || token == Token.NULL,
                    "value");
        }
        enter();
        LuaTable table = lua.newTable();
        for (int count = 0; token != (isArray ? Token.ARR_END : Token.OBJ_END); count++) {
            lua.rawSet(table, readKey(isArray, count), read());
        }
        advance();
        depth--;
        return table;
    }

    private void enter() {
        if (++depth > settings.decodeMaxDepth) {
            throw error(
                    "Found too many nested data structures ("
                            + depth
                            + ") at character "
                            + position);
        }
        advance();
    }

    private Object readKey(boolean isArray, int earlier) {
        if (earlier > 0) {
            take(token == Token.COMMA, isArray ? "comma or array end" : "comma or object end");
        }
        if (isArray) {
            return earlier + 1.0;
        }
        Object key = take(token == Token.STRING, "object key string");
        take(token == Token.COLON, "colon");
        return key;
    }

    private Object take(boolean isExpected, String expected) {
        if (!isExpected) {
            throw error(
                    "Expected "
                            + expected
                            + " but found "
                            + (token == Token.ERROR ? value : "T_" + token)
                            + " at character "
                            + (tokenStart + 1));
        }
        Object taken = value;
        advance();
        return taken;
    }

    private void advance() {
        while (" \t\r\n".indexOf(charAt(position)) >= 0) {
            position++;
        }
        tokenStart = position;
        token =
                switch (charAt(position++)) {
                    case 0 -> Token.END;
                    case '{' -> Token.OBJ_BEGIN;
                    case '}' -> Token.OBJ_END;
                    case '[' -> Token.ARR_BEGIN;
                    case ']' -> Token.ARR_END;
                    case ':' -> Token.COLON;
                    case ',' -> Token.COMMA;
                    case '"' -> scanString();
                    default -> scanLiteral();
                };
    }

    private Token scanLiteral() {
        position = tokenStart;
        if (accept("true", true) || accept("false", false)) {
            return Token.BOOLEAN;
        }
        if (accept("null", LuaValues.JSON_NULL)) {
            return Token.NULL;
        }
        lua.budget().step(16);
        boolean startsNumber = charAt(position) == '-' || LuaNumberParser.isDigit(charAt(position));
        if (matcher(NONSTANDARD_NUMBER).lookingAt()
                ? !settings.decodesInvalidNumbers
                : !startsNumber) {
            return invalid(startsNumber ? "invalid number" : "invalid token");
        }
        Matcher number = matcher(NUMBER);
        if (!number.lookingAt()) {
            return invalid("invalid number");
        }
        value = Objects.requireNonNull(lua.toNumber(number.group()));
        position = number.end();
        return Token.NUMBER;
    }

    private Token scanString() {
        StringBuilder text = new StringBuilder();
        for (char c = charAt(position); c != '"'; c = charAt(position)) {
            if (c == 0) {
                return invalid("unexpected end of string");
            }
            if (c != '\\') {
                text.append(c);
                position++;
            } else if (charAt(position + 1) == 'u') {
                if (!scanUnicode(text)) {
                    return invalid("invalid unicode escape code");
                }
            } else {
                int escape = CjsonEncoder.ESCAPES.indexOf(charAt(position + 1));
                if (escape < 0) {
                    return invalid("invalid escape code");
                }
                text.append(CjsonEncoder.ESCAPED.charAt(escape));
                position += 2;
            }
        }
        position++;
        lua.budget().allocateString(text.length());
        value = text.toString();
        return Token.STRING;
    }

    private boolean scanUnicode(StringBuilder text) {
        int code = codeUnit(position);
        if (code < 0) {
            return false;
        }
        if (Character.isSurrogate((char) code)) {
            char low = (char) codeUnit(position + 6);
            if (!Character.isSurrogatePair((char) code, low)) {
                return false;
            }
            code = Character.toCodePoint((char) code, low);
        }
        position += 6 * Character.charCount(code);
        for (byte octet : Character.toString(code).getBytes(StandardCharsets.UTF_8)) {
            text.append((char) (octet & 0xff));
        }
        return true;
    }

    /// Returns the value of a Unicode escape, or -1.
    private int codeUnit(int at) {
        for (int i = at + 2; i < at + 6; i++) {
            if (!HexFormat.isHexDigit(charAt(i))) {
                return -1;
            }
        }
        return json.startsWith("\\u", at) ? HexFormat.fromHexDigits(json, at + 2, at + 6) : -1;
    }

    private boolean accept(String word, Object meaning) {
        if (!json.startsWith(word, position)) {
            return false;
        }
        position += word.length();
        value = meaning;
        return true;
    }

    private Matcher matcher(Pattern pattern) {
        return pattern.matcher(json).region(position, json.length());
    }

    private Token invalid(String reason) {
        value = reason;
        tokenStart = position;
        return Token.ERROR;
    }

    private char charAt(int index) {
        return index < json.length() ? json.charAt(index) : 0;
    }

    private LuaException error(String message) {
        lua.budget().unwind(depth);
        return lua.error(message);
    }
}
