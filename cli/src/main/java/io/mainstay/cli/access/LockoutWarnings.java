package io.mainstay.cli.access;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// Builds the warnings about unauthenticated clients that are rejected once their listener requires
/// credentials.
public final class LockoutWarnings {

    static final String ACCESS_PATH = "/access";
    private static final int MAX_NAMES = 20;
    private static final String USERS = "users";

    private LockoutWarnings() {}

    /// Returns the warning for closing these listeners; empty if no client is affected.
    static String forClosing(AdminClient client, Collection<String> ports) {
        return warning(client.get(ACCESS_PATH), ports);
    }

    /// Returns the warning for adding a user whose role is not CLIENT. That closes all listeners
    /// except those opened explicitly.
    public static String forNewUser(AdminClient client) {
        Object response;
        try {
            response = client.get(ACCESS_PATH);
        } catch (CliException failure) {
            if (failure.exitCode() == ExitCode.NOT_FOUND) {
                // An older node has no such endpoint: its first user closes all listeners.
                return "";
            }
            throw failure;
        }
        List<String> closing = new ArrayList<>();
        if (CliJson.member(response, "openTo") instanceof Map<?, ?> openTo) {
            openTo.forEach(
                    (port, audience) -> {
                        if (!USERS.equals(audience)
                                && !CliJson.list(response, "keptOpen").contains(port)) {
                            closing.add("" + port);
                        }
                    });
        }
        return warning(response, closing);
    }

    private static String warning(@Nullable Object response, Collection<String> ports) {
        String names = clientNames(response, ports::contains);
        return names.isEmpty()
                ? ""
                : "This turns on authentication for "
                        + String.join(", ", ports)
                        + ". These clients will be rejected until they send credentials: "
                        + names
                        + ".";
    }

    /// Lists the unauthenticated clients of the listeners, as in `ORDERS (3), CART (1)`.
    static String clientNames(@Nullable Object response, Predicate<Object> ports) {
        List<String> names = new ArrayList<>();
        int omitted = 0;
        for (Object one : CliJson.list(response, "clients")) {
            Object port = CliJson.member(one, "port");
            if (port == null || !ports.test(port)) {
                continue;
            }
            if (names.size() < MAX_NAMES) {
                // Untrusted clients choose these names.
                names.add(
                        "%s (%s)"
                                .formatted(
                                        TextTable.text(CliJson.member(one, "name")),
                                        CliJson.member(one, "count")));
            } else {
                omitted++;
            }
        }
        return String.join(", ", names) + (omitted > 0 ? " and " + omitted + " more" : "");
    }
}
