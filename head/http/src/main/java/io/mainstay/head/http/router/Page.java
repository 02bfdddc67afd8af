package io.mainstay.head.http.router;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// A list, or one page of it; created by [ListPager]. The numbers are absent unless the request
/// selected a page.
///
/// @param total the number of items in the whole list
/// @param found the number of items that match the `name` filter
public record Page<T extends Record>(
        @Nullable Integer total,
        @Nullable Integer found,
        @Nullable Integer page,
        @Nullable Integer pages,
        List<T> items) {

    /// Returns this page with a `total`, for a list that always reports one.
    public Page<T> withTotal(int count) {
        return new Page<>(count, found, page, pages, items);
    }
}
