package io.mainstay.gateway.http;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;

/// The header fields of one message, in their order.
///
/// ```
/// bytes   …Host: shop.example␍␊Accept: */*␍␊…X-Added1…
/// places  nameFrom, nameTo, valueFrom, valueTo | nameFrom, …
/// ```
/// What came is never copied into objects unless somebody asks for it, since most fields only pass
/// through. What is added later goes to the end of the same array. A character is one byte (ISO
/// 8859-1), so every byte goes out as it came in. Names are compared without regard to case.
///
/// Not thread-safe. Whoever adds has checked name and value: see [#isValidName] and
/// [#isValidValue].
public final class HeaderFields {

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

    /// Fields over bytes that the caller gives away.
    ///
    /// @param end where there is room, if the array is longer
    public HeaderFields(byte[] bytes, int end) {
        this.bytes = bytes;
        this.end = end;
        this.positions = NO_POSITIONS;
    }

    /// Another set with the same fields.
    public HeaderFields copy() {
        HeaderFields copy = new HeaderFields(Arrays.copyOf(bytes, end), end);
        copy.positions = Arrays.copyOf(positions, count * STRIDE);
        copy.count = count;
        return copy;
    }

    /// Notes a field that is in the bytes already.
    public void addRange(int nameFrom, int nameTo, int valueFrom, int valueTo) {
        int at = count * STRIDE;
        if (at == positions.length) {
            positions = Arrays.copyOf(positions, Math.max(INITIAL_CAPACITY * STRIDE, positions.length * 2));
        }
        positions[at] = nameFrom;
        positions[at + 1] = nameTo;
        positions[at + 2] = valueFrom;
        positions[at + 3] = valueTo;
        count++;
    }

    /// Forgets the field that was noted last.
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

    /// Whether the field of that index has that name.
    ///
    /// @param name in lower case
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

    /// Index of the first field of that name from `from` on; -1 if there is none.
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

    /// The first value of that name.
    public @Nullable String first(String name) {
        int index = find(name, 0);
        return index < 0 ? null : value(index);
    }

    /// All values of that name, as they were sent.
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

    /// All values of a field that is a list: parts between commas, without quotes and blanks.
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

    /// Adds a field behind all others.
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

    /// One field of that name in the place of all there were.
    public void set(String name, String value) {
        remove(name);
        add(name, value);
    }

    /// Whether there was one.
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

    public void forEach(BiConsumer<String, String> field) {
        for (int i = 0; i < count; i++) {
            field.accept(name(i), value(i));
        }
    }

    /// Takes bytes of the fields one after the other.
    public interface Sink {
        void write(byte[] bytes, int from, int length);
    }

    /// Writes one field as `Name: value`, without the end of the line.
    public void write(int index, Sink sink) {
        int at = index * STRIDE;
        sink.write(bytes, positions[at], positions[at + 1] - positions[at]);
        sink.write(COLON, 0, COLON.length);
        sink.write(bytes, positions[at + 2], positions[at + 3] - positions[at + 2]);
    }

    private static final byte[] COLON = {':', ' '};

    /// Bytes that the fields take on the wire.
    public int wireBytes() {
        int sum = 0;
        for (int i = 0; i < count * STRIDE; i += STRIDE) {
            sum += positions[i + 1] - positions[i] + positions[i + 3] - positions[i + 2] + 4;
        }
        return sum;
    }

    /// Whether text may be the name of a field: a token of RFC 9110.
    public static boolean isValidName(String text) {
        for (int i = 0; i < text.length(); i++) {
            if (!isTokenChar(text.charAt(i))) {
                return false;
            }
        }
        return !text.isEmpty();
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

    /// Whether text may be a value: no control characters but tabs, and each character one byte.
    public static boolean isValidValue(String text) {
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if ((c < ' ' && c != '\t') || c == 127 || c > 255) {
                return false;
            }
        }
        return true;
    }

    /// Text of a file or a person as it goes over the wire: its UTF-8 bytes, one character each.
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
