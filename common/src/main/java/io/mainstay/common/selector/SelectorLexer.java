package io.mainstay.common.selector;

import org.jspecify.annotations.Nullable;

import java.math.BigInteger;
import java.util.Locale;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Splits a selector into tokens, with one token of lookahead.
final class SelectorLexer {
    enum Kind {
        NAME,
        NUMBER,
        STRING,
        SYMBOL,
        END
    }

    private static final int MAX_NUMBER_CHARS = 128;
    private static final String DECIMAL = "(?:\\d++\\.?+\\d*+|\\.\\d++)(?:[eE][+-]?\\d++)?";
    private static final Pattern SIGNED_DECIMAL = Pattern.compile("[+-]?" + DECIMAL);
    private static final Pattern TOKEN =
            Pattern.compile("([a-zA-Z_$][\\w$]*+)|(" + DECIMAL + ")[lL]?|<>|[<>]=?|[=(),+-]");
    private static final Pattern JMS_TOKEN =
            Pattern.compile(
                    "(\\p{javaJavaIdentifierStart}\\p{javaJavaIdentifierPart}*+)|(0[xX]\\p{XDigit}++|"
                            + DECIMAL
                            + "[fFdD]?)[lL]?|<>|[<>]=?|[=(),+*/%-]");
    private static final Pattern AMQP_TOKEN =
            Pattern.compile(
                    "(UTC\\(\\)|(?:[a-z_]++\\.)?(?:\\p{Alpha}\\w*+|(?:\\[[^\\]]*+(?:\\]\\][^\\]]*+)*+\\])))|(0x(?:\\p{XDigit}{2})++|"
                            + DECIMAL
                            + ")|<>|!=|[<>]=?|[=(),+*/%-]");
    private static final Pattern HEX_OR_OCTAL = Pattern.compile("-?0(?:[xX]\\p{XDigit}++|\\d++)");
    private static final Pattern IGNORED = Pattern.compile("\\s++|--[^\\r\\n]*+|(?s:/\\*.*?\\*/)");
    private static final Set<String> KEYWORDS =
            Set.of("NOT", "AND", "OR", "BETWEEN", "IN", "TRUE", "FALSE", "NULL", "IS");
    private static final Set<String> ROCKETMQ_KEYWORDS =
            Set.of("CONTAINS", "STARTSWITH", "ENDSWITH");
    private static final Set<String> JMS_KEYWORDS = Set.of("LIKE", "ESCAPE");

    private final String text;
    private final boolean isAmqp;
    private final Set<String> dialectKeywords;
    private final Matcher tokens;
    private final Matcher ignored;
    private int start;
    private int end;
    private Kind kind = Kind.END;
    private String token = "";

    SelectorLexer(String text, Selector.Dialect dialect) {
        this.isAmqp = dialect == Selector.Dialect.AMQP;
        this.dialectKeywords =
                dialect == Selector.Dialect.ROCKETMQ ? ROCKETMQ_KEYWORDS : JMS_KEYWORDS;
        this.text = text;
        this.tokens =
                (switch (dialect) {
                            case ROCKETMQ -> TOKEN;
                            case JMS -> JMS_TOKEN;
                            case AMQP -> AMQP_TOKEN;
                        })
                        .matcher(text);
        this.ignored = IGNORED.matcher(text);
        advance();
    }

    /// Returns a `Long` if the text is one, else a `Double`, else `null`.
    static @Nullable Number parseNumber(String text) {
        String number = text.trim();
        if (number.length() > MAX_NUMBER_CHARS || !SIGNED_DECIMAL.matcher(number).matches()) {
            return null;
        }
        if (number.indexOf('.') < 0 && number.indexOf('e') < 0 && number.indexOf('E') < 0) {
            BigInteger integer = new BigInteger(number);
            if (integer.bitLength() < Long.SIZE) {
                return integer.longValue();
            }
        }
        return Double.valueOf(number);
    }

    /// Like [#parseNumber], for a signed number token in Java's syntax.
    static @Nullable Number parseJavaLiteral(String token) {
        if (HEX_OR_OCTAL.matcher(token).matches()) {
            try {
                return Long.decode(token);
            } catch (NumberFormatException outOfRange) {
                return null;
            }
        }
        return switch (token.charAt(token.length() - 1)) {
            case 'f', 'F' -> Float.valueOf(token);
            case 'd', 'D' -> Double.valueOf(token);
            default -> parseNumber(token);
        };
    }

    Kind kind() {
        return kind;
    }

    /// Consumes the next token if it is this operator or keyword.
    boolean accept(String symbol) {
        boolean isNext = kind == Kind.SYMBOL && token.equals(symbol);
        if (isNext) {
            advance();
        }
        return isNext;
    }

    void expect(String symbol) {
        if (!accept(symbol)) {
            throw error("expected " + symbol);
        }
    }

    String take(Kind expected, String description) {
        if (kind != expected) {
            throw error("expected " + description);
        }
        String taken = token;
        advance();
        return taken;
    }

    IllegalArgumentException error(String reason) {
        return new IllegalArgumentException(
                "Invalid expression at character %d: %s".formatted(start + 1, reason));
    }

    private void advance() {
        start = end;
        while (ignored.region(start, text.length()).lookingAt()) {
            start = ignored.end();
        }
        if (start == text.length()) {
            kind = Kind.END;
        } else if (text.charAt(start) == '\'' || (isAmqp && text.charAt(start) == '"')) {
            readString();
        } else if (tokens.region(start, text.length()).lookingAt()) {
            end = tokens.end();
            String symbol = isAmqp ? tokens.group() : tokens.group().toUpperCase(Locale.ROOT);
            if (tokens.group(1) != null
                    && !KEYWORDS.contains(symbol)
                    && !dialectKeywords.contains(symbol)) {
                kind = Kind.NAME;
                token = tokens.group(1);
            } else if (tokens.group(2) != null) {
                kind = Kind.NUMBER;
                token = tokens.group(2);
            } else {
                kind = Kind.SYMBOL;
                token = symbol;
            }
        } else {
            throw error("unexpected '" + text.charAt(start) + "'");
        }
    }

    private void readString() {
        String quote = text.substring(start, start + 1);
        end = start;
        do {
            end = text.indexOf(quote, end + 1) + 1;
            if (end == 0) {
                throw error("the string has no closing quote");
            }
        } while (text.startsWith(quote, end));
        kind = Kind.STRING;
        token = text.substring(start + 1, end - 1).replace(quote + quote, quote);
    }
}
