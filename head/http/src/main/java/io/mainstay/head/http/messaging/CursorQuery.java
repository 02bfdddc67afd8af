package io.mainstay.head.http.messaging;

import io.mainstay.head.http.router.AdminRequest;
import io.mainstay.head.http.router.BadRequestException;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.function.Function;

/// The paging of a list that is too large to read whole. A cursor is the key of a page's first item.
///
/// @param cursor empty for the first page
record CursorQuery(String cursor, int pageSize) {
    private static final int DEFAULT_PAGE_SIZE = 100;
    private static final int MAX_PAGE_SIZE = 500;

    static CursorQuery of(AdminRequest request) throws BadRequestException {
        return new CursorQuery(
                request.query("cursor", ""),
                request.query("pageSize", DEFAULT_PAGE_SIZE, MAX_PAGE_SIZE));
    }

    /// Returns the number of items to read, including the first of the next page.
    int readLimit() {
        return pageSize + 1;
    }

    <T, J> List<J> items(List<T> read, Function<T, J> toJson) {
        return read.stream().limit(pageSize).map(toJson).toList();
    }

    /// Returns null on the last page.
    <T> @Nullable String nextCursor(List<T> read, Function<T, String> key) {
        return read.size() > pageSize ? key.apply(read.get(pageSize)) : null;
    }
}
