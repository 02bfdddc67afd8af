package io.mainstay.server.modules;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.table.Table;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// A minimal replicated resource. The guide to new resources refers to it.
@Encoded
public record Bookmark(
        String name, String url, @Nullable Long rank, boolean pinned, List<String> tags)
        implements Table.Row {

    public static final Table<Bookmark> TABLE =
            Table.of(
                    1_000,
                    "bookmark",
                    new Bookmark("wiki", "https://wiki.example", 1L, true, List.of("docs")));

    public Bookmark {
        if (!url.startsWith("https://")) {
            throw new IllegalArgumentException("url must start with https://");
        }
    }
}
