package io.mainstay.cli;

import org.jspecify.annotations.Nullable;

import java.util.function.Predicate;

/// Finds one item in a list response, for resources that the admin API cannot fetch by name.
public final class ListItemFinder {

    private ListItemFinder() {}

    /// @param description names the item in the not-found error
    public static Object find(
            @Nullable Object response, String description, Predicate<Object> matches) {
        for (Object item : CliJson.list(response, "items")) {
            if (matches.test(item)) {
                return item;
            }
        }
        throw new CliException(ExitCode.NOT_FOUND, TextTable.text(description) + " not found");
    }
}
