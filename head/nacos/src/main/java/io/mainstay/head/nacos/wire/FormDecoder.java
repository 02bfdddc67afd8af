package io.mainstay.head.nacos.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Decodes query strings and forms. Unlike Netty's decoders, it rejects bytes that are not UTF-8 instead of
/// replacing them, which would corrupt a document. The first value of a repeated name wins.
public final class FormDecoder {
    private static final int MAX_PARAMETERS = 256;
    private static final int MAX_PART_HEADER_CHARS = 4096;
    private static final Pattern BOUNDARY = Pattern.compile("(?i)boundary=\"?([^\";]{1,200})");
    private static final Pattern PART_NAME = Pattern.compile("(?i);\\s?name=\"?([^\";\\r]*)");

    private FormDecoder() {}

    /// Adds the parameters of a query string or a URL-encoded form.
    public static void decode(byte[] form, Map<String, String> parameters) {
        int count = 0;
        for (int start = 0, end; start < form.length; start = end + 1) {
            checkCount(++count);
            end = indexOf(form, '&', start, form.length);
            int equals = indexOf(form, '=', start, end);
            parameters.putIfAbsent(
                    unescape(form, start, equals), unescape(form, Math.min(equals + 1, end), end));
        }
    }

    /// Adds the parts of a multipart form, and returns the part `file`; empty if there is none.
    public static byte[] decodeMultipart(
            String contentType, byte[] form, Map<String, String> parameters) {
        Matcher boundary = BOUNDARY.matcher(contentType);
        if (!boundary.find()) {
            throw malformedMultipart();
        }
        String text = new String(form, ISO_8859_1);
        String delimiter = "--" + boundary.group(1);
        byte[] file = new byte[0];
        int count = 0;
        int position = text.indexOf(delimiter, 0, Math.min(form.length, MAX_PART_HEADER_CHARS));
        while (position < 0 || !text.startsWith("--", position + delimiter.length())) {
            checkCount(++count);
            int headersEnd = text.indexOf("\r\n\r\n", position);
            int start = headersEnd + 4;
            int end = text.indexOf("\r\n" + delimiter, start);
            if (position < 0
                    || headersEnd < 0
                    || end < 0
                    || headersEnd - position > MAX_PART_HEADER_CHARS) {
                throw malformedMultipart();
            }
            Matcher name = PART_NAME.matcher(text).region(position, headersEnd);
            if (!name.find()) {
                throw malformedMultipart();
            } else if (name.group(1).equals("file")) {
                file = Arrays.copyOfRange(form, start, end);
            } else {
                parameters.putIfAbsent(name.group(1), utf8(form, start, end));
            }
            position = end + 2;
        }
        return file;
    }

    private static NacosException malformedMultipart() {
        return NacosException.invalid("The multipart form is malformed");
    }

    private static void checkCount(int count) {
        if (count > MAX_PARAMETERS) {
            throw NacosException.invalid("Too many parameters (limit: " + MAX_PARAMETERS + ")");
        }
    }

    private static int indexOf(byte[] bytes, char wanted, int start, int end) {
        int position = start;
        while (position < end && bytes[position] != wanted) {
            position++;
        }
        return position;
    }

    /// Decodes a value that was URL-encoded twice.
    public static String unescape(String value) {
        byte[] bytes = value.getBytes(UTF_8);
        return unescape(bytes, 0, bytes.length);
    }

    private static String unescape(byte[] bytes, int start, int end) {
        byte[] decoded = new byte[end - start];
        int length = 0;
        for (int i = start; i < end; i++) {
            if (bytes[i] != '%') {
                decoded[length++] = bytes[i] == '+' ? (byte) ' ' : bytes[i];
            } else if (i + 2 < end
                    && HexFormat.isHexDigit(bytes[i + 1])
                    && HexFormat.isHexDigit(bytes[i + 2])) {
                decoded[length++] =
                        (byte)
                                (HexFormat.fromHexDigit(bytes[i + 1]) << 4
                                        | HexFormat.fromHexDigit(bytes[i + 2]));
                i += 2;
            } else {
                throw NacosException.invalid(
                        "A parameter has an invalid % escape; URL-encode its value");
            }
        }
        return utf8(decoded, 0, length);
    }

    private static String utf8(byte[] bytes, int start, int end) {
        try {
            return UTF_8.newDecoder().decode(ByteBuffer.wrap(bytes, start, end - start)).toString();
        } catch (CharacterCodingException malformed) {
            throw NacosException.invalid(
                    "A parameter is not valid UTF-8; convert it from its encoding, such as GBK");
        }
    }
}
