package io.mainstay.it.redis;

import static java.nio.charset.StandardCharsets.ISO_8859_1;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;

/// A reply with its wire type.
///
/// @param text the content of a scalar, or the count of an aggregate
record RespValue(char type, String text, List<RespValue> items) {

    static RespValue read(InputStream in) throws IOException {
        StringBuilder line = new StringBuilder();
        for (int next = in.read(); next != '\n'; next = in.read()) {
            if (next < 0) {
                throw new EOFException();
            }
            line.append((char) next);
        }
        char type = line.charAt(0);
        String text = line.substring(1, line.length() - 1);
        int count = "$=*~>%".indexOf(type) < 0 ? -1 : Integer.parseInt(text);
        if (count >= 0 && (type == '$' || type == '=')) {
            return new RespValue(
                    type,
                    '"' + new String(in.readNBytes(count + 2), 0, count, ISO_8859_1) + '"',
                    List.of());
        }
        List<RespValue> items = new ArrayList<>();
        for (int i = 0; i < (type == '%' ? 2 * count : count); i++) {
            items.add(read(in));
        }
        return new RespValue(type, text, items);
    }

    RespValue withText(String other) {
        return new RespValue(type, other, items);
    }

    RespValue withItems(List<RespValue> others) {
        return new RespValue(type, text, others);
    }

    RespValue map(UnaryOperator<RespValue> change) {
        return withItems(items.stream().map(change).toList());
    }

    @Override
    public String toString() {
        return type + text + (items.isEmpty() ? "" : items);
    }
}
