package io.mainstay.cli.messaging;

import io.mainstay.cli.CliException;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import java.util.function.Predicate;

/// One item of a list that the node answered with, where it has no call for one.
final class ListItemFinder {

    private ListItemFinder() {}

    /// @param description for the error, if it is not there
    static Object find(@Nullable Object response, String description, Predicate<Object> matches) {
        for (Object item : CliJson.list(response, "items")) {
            if (matches.test(item)) {
                return item;
            }
        }
        throw new CliException(ExitCode.NOT_FOUND, TextTable.text(description) + " not found");
    }
}
