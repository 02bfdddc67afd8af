package io.mainstay.cli.access;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliException;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/// Sentences about clients that come without credentials and are refused once their port is closed.
public final class LockoutWarnings {

    static final String ACCESS_PATH = "/access";
    private static final int MAX_NAMES = 20;
    private static final String USERS = "users";

    private LockoutWarnings() {}

    /// What closing these ports does to clients; empty if it does nothing to any.
    static String forClosing(AdminClient client, Collection<String> ports) {
        return warning(client.get(ACCESS_PATH), ports);
    }

    /// What a new user who is not a CLIENT does to clients: the whole node is closed, but for what was opened by name.
    public static String forNewUser(AdminClient client) {
        Object response;
        try {
            response = client.get(ACCESS_PATH);
        } catch (CliException failure) {
            if (failure.exitCode() == ExitCode.NOT_FOUND) {
                // An older node: its first user closes everything.
                return "";
            }
            throw failure;
        }
        List<String> closing = new ArrayList<>();
        if (CliJson.member(response, "openTo") instanceof Map<?, ?> openTo) {
            openTo.forEach(
                    (port, audience) -> {
                        if (!USERS.equals(audience) && !CliJson.list(response, "keptOpen").contains(port)) {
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

    /// Those who came in at the ports, as `ORDERS (3), CART (1)`.
    static String clientNames(@Nullable Object response, Predicate<Object> ports) {
        List<String> names = new ArrayList<>();
        int omitted = 0;
        for (Object one : CliJson.list(response, "clients")) {
            Object port = CliJson.member(one, "port");
            if (port == null || !ports.test(port)) {
                continue;
            }
            if (names.size() < MAX_NAMES) {
                // Strangers choose these names.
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
