package io.mainstay.head.redis.wire;

import io.mainstay.keyspace.api.Bytes;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.regex.Pattern;

/// Splits an inline command into words, with the quoting rules of `redis-cli`.
final class InlineCommandParser {
    /// A web page, or a server that fetches URLs, could otherwise send commands in a request body.
    private static final Pattern HTTP =
            Pattern.compile("(?is)(post\\s|host:).*|\\S++ \\S++ HTTP/\\d\\.\\d\\s*");

    private static final String ESCAPES = "nrtba";
    private static final String ESCAPED = "\n\r\t\b\007";

    private final String line;
    private final StringBuilder word = new StringBuilder();
    private int at;

    private InlineCommandParser(String line) {
        this.line = line;
    }

    /// @param line ends with a line feed
    static byte[][] parse(String line) throws RespProtocolException {
        if (HTTP.matcher(line).matches()) {
            throw new RespProtocolException("HTTP request", true);
        }
        return new InlineCommandParser(line).words();
    }

    private byte[][] words() throws RespProtocolException {
        List<byte[]> words = new ArrayList<>();
        for (; at < line.length(); at++) {
            if (!isAtSpace()) {
                words.add(readWord());
            }
        }
        return words.toArray(byte[][]::new);
    }

    private boolean isAtSpace() {
        return " \t\r\n".indexOf(line.charAt(at)) >= 0;
    }

    private byte[] readWord() throws RespProtocolException {
        word.setLength(0);
        while (!isAtSpace()) {
            char next = line.charAt(at++);
            if (next != '"' && next != '\'') {
                word.append(next);
            } else if (!readQuoted(next) || !isAtSpace()) {
                throw new RespProtocolException("unbalanced quotes in request");
            }
        }
        return Bytes.latin1(word.toString());
    }

    /// Returns whether the closing quote was found.
    private boolean readQuoted(char quote) {
        while (at < line.length()) {
            char next = line.charAt(at++);
            if (next == quote) {
                return true;
            }
            boolean isEscape = next == '\\' && (quote == '"' || line.charAt(at) == quote);
            word.append(isEscape ? readEscape() : next);
        }
        return false;
    }

    private char readEscape() {
        char letter = line.charAt(at++);
        if (letter == 'x'
                && HexFormat.isHexDigit(line.charAt(at))
                && HexFormat.isHexDigit(line.charAt(at + 1))) {
            at += 2;
            return (char) HexFormat.fromHexDigits(line, at - 2, at);
        }
        int known = ESCAPES.indexOf(letter);
        return known < 0 ? letter : ESCAPED.charAt(known);
    }
}
