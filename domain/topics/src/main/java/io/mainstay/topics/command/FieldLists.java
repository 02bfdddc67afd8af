package io.mainstay.topics.command;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Function;

/// Encodes a list as its size followed by its items.
public final class FieldLists {
    private FieldLists() {}

    public static <T> void write(
            FieldWriter out, Collection<T> items, BiConsumer<FieldWriter, T> item) {
        out.number(items.size());
        items.forEach(each -> item.accept(out, each));
    }

    public static <T> List<T> read(FieldReader in, Function<FieldReader, T> item) {
        List<T> items = new ArrayList<>();
        for (int left = in.count(1); left > 0; left--) {
            items.add(item.apply(in));
        }
        return items;
    }

    public static List<Integer> readInts(FieldReader in) {
        return read(in, _ -> (int) in.number());
    }
}
