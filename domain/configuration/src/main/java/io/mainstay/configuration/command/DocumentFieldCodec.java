package io.mainstay.configuration.command;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.configuration.api.DocumentAuthor;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.configuration.api.DocumentMetadata;
import io.mainstay.configuration.api.GrayRule;
import io.mainstay.configuration.api.NamespaceTitle;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Function;

/// Encodes the values that commands, snapshots and calls between nodes share.
public final class DocumentFieldCodec {
    private DocumentFieldCodec() {}

    public static void writeKey(FieldWriter out, DocumentKey key) {
        out.text(key.namespace()).text(key.group()).text(key.name());
    }

    public static DocumentKey readKey(FieldReader in) {
        return new DocumentKey(in.text(), in.text(), in.text());
    }

    public static void writeMetadata(FieldWriter out, DocumentMetadata metadata) {
        out.text(metadata.type()).text(metadata.description()).text(metadata.application());
        out.text(metadata.tags()).text(metadata.encryptedDataKey());
    }

    public static DocumentMetadata readMetadata(FieldReader in) {
        return new DocumentMetadata(in.text(), in.text(), in.text(), in.text(), in.text());
    }

    public static void writeAuthor(FieldWriter out, DocumentAuthor author) {
        out.text(author.user()).text(author.address());
    }

    public static DocumentAuthor readAuthor(FieldReader in) {
        return new DocumentAuthor(in.text(), in.text());
    }

    public static void writeTitle(FieldWriter out, NamespaceTitle title) {
        out.text(title.namespace()).text(title.title()).text(title.description());
    }

    public static NamespaceTitle readTitle(FieldReader in) {
        return new NamespaceTitle(in.text(), in.text(), in.text());
    }

    public static void writeGray(FieldWriter out, @Nullable GrayRule rule) {
        out.flag(rule != null);
        if (rule != null) {
            out.text(rule.name());
            writeList(out, rule.addresses(), FieldWriter::text);
            writeMap(out, rule.labels(), FieldWriter::text);
        }
    }

    public static @Nullable GrayRule readGray(FieldReader in) {
        return in.flag()
                ? new GrayRule(
                        in.text(), readList(in, FieldReader::text), readMap(in, FieldReader::text))
                : null;
    }

    public static <T> void writeList(
            FieldWriter out, Collection<T> items, BiConsumer<FieldWriter, T> writer) {
        out.number(items.size());
        items.forEach(item -> writer.accept(out, item));
    }

    public static <T> List<T> readList(FieldReader in, Function<FieldReader, T> reader) {
        List<T> items = new ArrayList<>();
        for (int left = in.count(1); left > 0; left--) {
            items.add(reader.apply(in));
        }
        return List.copyOf(items);
    }

    public static <T> void writeMap(
            FieldWriter out, Map<String, T> map, BiConsumer<FieldWriter, T> writer) {
        out.number(map.size());
        new TreeMap<>(map).forEach((name, value) -> writer.accept(out.text(name), value));
    }

    public static <T> Map<String, T> readMap(FieldReader in, Function<FieldReader, T> reader) {
        Map<String, T> map = new TreeMap<>();
        for (int left = in.count(2); left > 0; left--) {
            map.put(in.text(), reader.apply(in));
        }
        return map;
    }
}
