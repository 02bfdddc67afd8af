package io.mainstay.gateway.http;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.function.BiConsumer;

/// The headers of one HTTP message, in order.
///
/// ```
/// bytes      …Host: shop.example␍␊Accept: */*␍␊…X-Added1…
/// positions  nameFrom, nameTo, valueFrom, valueTo | nameFrom, …
/// ```
/// Received headers are copied into strings only on demand, since most are only forwarded. Added
/// headers are appended to the same array. Each character is one byte (ISO 8859-1), so all bytes
/// are forwarded unchanged. Names are case-insensitive.
///
/// Not thread-safe. The caller must validate a name and value before adding them: see
/// [#isValidName] and [#isValidValue].
public final class HeaderFields {

    private static final Set<String> RESERVED =
            Set.of(
                    "connection",
                    "content-length",
                    "expect",
                    "host",
                    "keep-alive",
                    "proxy-connection",
                    "te",
                    "trailer",
                    "transfer-encoding",
                    "upgrade");

    private static final int STRIDE = 4;
    private static final int INITIAL_CAPACITY = 16;
    private static final byte[] NO_BYTES = new byte[0];
    private static final int[] NO_POSITIONS = new int[0];

    private byte[] bytes;
    private int end;
    private int[] positions;
    private int count;

    public HeaderFields() {
        this(NO_BYTES, 0);
    }

    /// Wraps a byte array and takes ownership of it.
    ///
    /// @param end the position where free space begins, if the array is longer
    public HeaderFields(byte[] bytes, int end) {
        this.bytes = bytes;
        this.end = end;
        this.positions = NO_POSITIONS;
    }

    /// Returns an independent copy.
    public HeaderFields copy() {
        HeaderFields copy = new HeaderFields(Arrays.copyOf(bytes, end), end);
        copy.positions = Arrays.copyOf(positions, count * STRIDE);
        copy.count = count;
        return copy;
    }

    /// Adds a header whose name and value are already in the byte array.
    public void addRange(int nameFrom, int nameTo, int valueFrom, int valueTo) {
        int at = count * STRIDE;
        if (at == positions.length) {
            positions =
                    Arrays.copyOf(
                            positions, Math.max(INITIAL_CAPACITY * STRIDE, positions.length * 2));
        }
        positions[at] = nameFrom;
        positions[at + 1] = nameTo;
        positions[at + 2] = valueFrom;
        positions[at + 3] = valueTo;
        count++;
    }

    /// Removes the most recently added header.
    public void removeLast() {
        count--;
    }

    public int size() {
        return count;
    }

    public String name(int index) {
        int at = index * STRIDE;
        return text(positions[at], positions[at + 1]);
    }

    public String value(int index) {
        int at = index * STRIDE;
        return text(positions[at + 2], positions[at + 3]);
    }

    private String text(int from, int to) {
        return new String(bytes, from, to - from, StandardCharsets.ISO_8859_1);
    }

    /// Returns whether the header at the index has the given name.
    ///
    /// @param name the name in lower case
    public boolean isNamed(int index, String name) {
        int at = index * STRIDE;
        int from = positions[at];
        int length = positions[at + 1] - from;
        if (length != name.length()) {
            return false;
        }
        for (int i = 0; i < length; i++) {
            if (lower(bytes[from + i]) != lower((byte) name.charAt(i))) {
                return false;
            }
        }
        return true;
    }

    private static int lower(byte c) {
        return c >= 'A' && c <= 'Z' ? c + ('a' - 'A') : c;
    }

    /// Returns the index of the first header with this name at or after `from`, or -1.
    public int find(String name, int from) {
        for (int i = from; i < count; i++) {
            if (isNamed(i, name)) {
                return i;
            }
        }
        return -1;
    }

    public boolean has(String name) {
        return find(name, 0) >= 0;
    }

    /// Returns the first value of the header, or `null`.
    public @Nullable String first(String name) {
        int index = find(name, 0);
        return index < 0 ? null : value(index);
    }

    /// Returns all values of the header, as received.
    public List<String> all(String name) {
        int index = find(name, 0);
        if (index < 0) {
            return List.of();
        }
        List<String> values = new ArrayList<>(2);
        while (index >= 0) {
            values.add(value(index));
            index = find(name, index + 1);
        }
        return values;
    }

    /// Returns the elements of a comma-separated list header, without quotes and surrounding
    /// whitespace.
    public List<String> listValues(String name) {
        List<String> parts = new ArrayList<>();
        for (String value : all(name)) {
            split(value, parts);
        }
        return parts;
    }

    private static void split(String value, List<String> parts) {
        StringBuilder part = new StringBuilder();
        boolean quoted = false;
        for (int i = 0; i <= value.length(); i++) {
            char c = i == value.length() ? ',' : value.charAt(i);
            if (c == '"' && i < value.length()) {
                quoted = !quoted;
            } else if (c == ',' && (!quoted || i == value.length())) {
                String text = part.toString().strip();
                if (!text.isEmpty()) {
                    parts.add(text);
                }
                part.setLength(0);
            } else {
                part.append(c);
            }
        }
    }

    /// Appends a header.
    public void add(String name, String value) {
        int from = end;
        int needed = name.length() + value.length();
        if (bytes.length - end < needed) {
            bytes = Arrays.copyOf(bytes, Math.max(end + needed, bytes.length + 256));
        }
        put(name);
        int middle = end;
        put(value);
        addRange(from, middle, middle, end);
    }

    private void put(String text) {
        for (int i = 0; i < text.length(); i++) {
            bytes[end++] = (byte) text.charAt(i);
        }
    }

    /// Replaces all headers of this name with one value.
    public void set(String name, String value) {
        remove(name);
        add(name, value);
    }

    /// Removes all headers of this name, and returns whether there were any.
    public boolean remove(String name) {
        int kept = 0;
        for (int i = 0; i < count; i++) {
            if (!isNamed(i, name)) {
                if (kept != i) {
                    System.arraycopy(positions, i * STRIDE, positions, kept * STRIDE, STRIDE);
                }
                kept++;
            }
        }
        boolean removed = kept != count;
        count = kept;
        return removed;
    }

    /// Also removes the names with `_` for `-` or the reverse, which CGI, WSGI and PHP read as the same header.
    public void removeWithAliases(String name) {
        int kept = 0;
        for (int i = 0; i < count; i++) {
            String other = name(i);
            if (other.length() != name.length()
                    || !other.replace('_', '-').equalsIgnoreCase(name.replace('_', '-'))) {
                System.arraycopy(positions, i * STRIDE, positions, kept++ * STRIDE, STRIDE);
            }
        }
        count = kept;
    }

    public void forEach(BiConsumer<String, String> field) {
        for (int i = 0; i < count; i++) {
            field.accept(name(i), value(i));
        }
    }

    /// Receives the bytes of the headers in order.
    public interface Sink {
        void write(byte[] bytes, int from, int length);
    }

    /// Writes one header as `Name: value`, without the line terminator.
    public void write(int index, Sink sink) {
        int at = index * STRIDE;
        sink.write(bytes, positions[at], positions[at + 1] - positions[at]);
        sink.write(COLON, 0, COLON.length);
        sink.write(bytes, positions[at + 2], positions[at + 3] - positions[at + 2]);
    }

    private static final byte[] COLON = {':', ' '};

    /// Returns the size of the headers on the wire.
    public int wireBytes() {
        int sum = 0;
        for (int i = 0; i < count * STRIDE; i += STRIDE) {
            sum += positions[i + 1] - positions[i] + positions[i + 3] - positions[i + 2] + 4;
        }
        return sum;
    }

    /// Returns whether the string is a valid header name, that is, an RFC 9110 token.
    public static boolean isValidName(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (!isTokenChar(text.charAt(i))) {
                return false;
            }
        }
        return !text.isEmpty();
    }

    /// Returns whether custom logic may set or remove a header. It may not change those that address
    /// or frame a message, or the receiver would find another end of it than the gateway.
    public static boolean isEditable(String name) {
        return isValidName(name)
                && !RESERVED.contains(name.toLowerCase(Locale.ROOT).replace('_', '-'));
    }

    public static boolean isTokenChar(int c) {
        return c < 128 && c >= 0 && TOKEN[c];
    }

    private static final boolean[] TOKEN = new boolean[128];

    static {
        for (char c = '0'; c <= 'z'; c++) {
            TOKEN[c] = Character.isLetterOrDigit(c);
        }
        for (char c : "!#$%&'*+-.^_`|~".toCharArray()) {
            TOKEN[c] = true;
        }
    }

    /// Returns whether the string is a valid header value: one byte per character, and no control
    /// characters except tabs.
    public static boolean isValidValue(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if ((c < ' ' && c != '\t') || c == 127 || c > 255) {
                return false;
            }
        }
        return true;
    }

    /// Converts a configured string to its wire form, with one character per UTF-8 byte.
    public static String toWireString(String text) {
        return new String(text.getBytes(StandardCharsets.UTF_8), StandardCharsets.ISO_8859_1);
    }

    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        forEach((name, value) -> text.append(name).append(": ").append(value).append('\n'));
        return text.toString();
    }
}
