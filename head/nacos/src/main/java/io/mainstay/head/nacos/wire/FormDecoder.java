package io.mainstay.head.nacos.wire;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;

import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.Charset;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Collects the parameters of a request's query and form. The first value of a repeated name wins,
/// except for lists.
///
/// Values are UTF-8 unless the parameter `encoding` names another charset. Nacos replaces invalid
/// bytes, which corrupts a document. Here they are rejected when they are read.
public final class FormDecoder {
    private static final int MAX_PARAMETERS = 256;
    private static final int MAX_PART_HEADER_CHARS = 4096;
    private static final Pattern BOUNDARY = Pattern.compile("(?i)boundary=\"?([^\";]{1,200})");
    private static final Pattern PART_NAME = Pattern.compile("(?i);\\s?name=\"?([^\";\\r]*)");

    /// HTTP libraries label forms as ISO 8859-1 by default, and real text in it is not valid UTF-8.
    private static final Pattern OTHER_CHARSET =
            Pattern.compile("(?i)charset=\"?+(?!utf-?8|iso-8859-1)");

    private static final Set<String> LISTS = Set.of("ids", "types", "config_tags", "configTags");

    private static final NacosFields.Malformed WRONG_ESCAPE =
            new NacosFields.Malformed("it has an invalid % escape; URL-encode it");
    private static final NacosFields.Malformed WRONG_CHARSET =
            new NacosFields.Malformed(
                    "it is not valid UTF-8, or Content-Type has another charset; name its charset in a parameter, such as encoding=GBK or encoding=UTF-8");

    /// @param value `null` if it has an invalid escape
    private record Parameter(String name, @Nullable ByteBuffer value) {
        /// Returns a string, or the reason why there is none.
        Object decode(Charset charset) {
            try {
                return value == null
                        ? WRONG_ESCAPE
                        : charset.newDecoder().decode(value.duplicate()).toString();
            } catch (CharacterCodingException malformed) {
                return WRONG_CHARSET;
            }
        }
    }

    private final String contentType;
    private final Charset defaultCharset;
    private Map<String, Object> parameters = new HashMap<>();

    /// @param isSdk whether the request is from a Nacos client. Early ones for Go and Node.js label UTF-8 as
    ///     GBK, so Nacos ignores that label. From another caller it may be true or copied from them, so only ASCII is certain
    public FormDecoder(String contentType, boolean isSdk) {
        this.contentType = contentType;
        this.defaultCharset =
                !isSdk && OTHER_CHARSET.matcher(contentType).find() ? US_ASCII : UTF_8;
    }

    /// Returns `null` if the parameter is absent or malformed.
    public @Nullable String find(String name) {
        return parameters.get(name) instanceof String value ? value : null;
    }

    /// Returns the parameters, and forgets them.
    public NacosFields take() {
        NacosFields fields = new NacosFields(parameters);
        parameters = new HashMap<>();
        return fields;
    }

    /// Adds the parameters of a query string or a URL-encoded form.
    public void decode(byte[] form) {
        List<Parameter> found = new ArrayList<>();
        for (int start = 0, end; start < form.length; start = end + 1) {
            checkCount(found.size() + 1);
            end = indexOf(form, '&', start, form.length);
            int equals = indexOf(form, '=', start, end);
            ByteBuffer name = unescape(form, start, equals);
            found.add(
                    new Parameter(
                            name == null ? "" : UTF_8.decode(name).toString(),
                            unescape(form, Math.min(equals + 1, end), end)));
        }
        addAll(found);
    }

    private void addAll(List<Parameter> found) {
        Charset charset = declaredCharset(found);
        for (Parameter parameter : found) {
            String name = parameter.name();
            parameters.merge(
                    name,
                    parameter.decode(charset),
                    (first, next) -> LISTS.contains(name) ? join(first, next) : first);
        }
    }

    private static Object join(Object first, Object next) {
        if (first.equals(next) || first instanceof NacosFields.Malformed) {
            return first;
        }
        return next instanceof String item ? first + "," + item : next;
    }

    private Charset declaredCharset(List<Parameter> found) {
        String name =
                found.stream()
                        .filter(parameter -> parameter.name().equals("encoding"))
                        .map(parameter -> parameter.decode(UTF_8).toString())
                        .findFirst()
                        .orElse(find("encoding"));
        return name == null ? defaultCharset : Charset.forName(name, defaultCharset);
    }

    /// Adds the parts of a multipart form, and returns the part `file`; empty if there is none.
    public byte[] decodeMultipart(byte[] form) {
        List<Parameter> found = new ArrayList<>();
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
                found.add(new Parameter(name.group(1), ByteBuffer.wrap(form, start, end - start)));
            }
            position = end + 2;
        }
        addAll(found);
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
    public static String unescape(String name, String value) {
        byte[] bytes = value.getBytes(UTF_8);
        Object decoded = new Parameter(name, unescape(bytes, 0, bytes.length)).decode(UTF_8);
        return new NacosFields(Map.of(name, decoded)).string(name);
    }

    private static @Nullable ByteBuffer unescape(byte[] bytes, int start, int end) {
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
                return null;
            }
        }
        return ByteBuffer.wrap(decoded, 0, length);
    }
}
