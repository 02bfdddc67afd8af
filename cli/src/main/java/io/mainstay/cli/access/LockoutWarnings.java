package io.mainstay.cli.access;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.StringJoiner;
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

    /// The effect of a new user on clients without credentials.
    ///
    /// @param ports the listeners that will require credentials
    /// @param warning empty if no client is affected
    public record Lockout(List<String> ports, String warning) {
        public static final Lockout NONE = new Lockout(List.of(), "");
    }

    /// Returns the effect of adding a user whose role is not CLIENT. That closes all listeners except
    /// those opened explicitly.
    public static Lockout forNewUser(AdminClient client) {
        Object response;
        try {
            response = client.get(ACCESS_PATH);
        } catch (CliException failure) {
            if (failure.exitCode() == ExitCode.NOT_FOUND) {
                // An older node has no such endpoint: its first user closes all listeners.
                return Lockout.NONE;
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
        return new Lockout(closing, warning(response, closing));
    }

    private static String warning(@Nullable Object response, Collection<String> ports) {
        String names = clientNames(response, ports::contains);
        List<?> gaps = CliJson.list(response, "warnings");
        if (ports.isEmpty() || (names.isEmpty() && gaps.isEmpty())) {
            return "";
        }
        StringJoiner warning = new StringJoiner(" ");
        warning.add("This turns on authentication for " + String.join(", ", ports) + ".");
        if (!names.isEmpty()) {
            warning.add(
                    "These clients will be rejected until they send credentials: " + names + ".");
        }
        if (!gaps.isEmpty()) {
            warning.add("Clients that are not listed may be affected:");
            gaps.forEach(gap -> warning.add(TextTable.text(gap)));
        }
        return warning.toString();
    }

    /// Lists the unauthenticated clients of the listeners by protocol, as in
    /// `eureka: ORDERS (3), CART (1); redis: 127.0.0.1 (2)`.
    static String clientNames(@Nullable Object response, Predicate<Object> ports) {
        Map<Object, List<String>> byProtocol = new LinkedHashMap<>();
        for (Object one : CliJson.list(response, "clients")) {
            Object port = CliJson.member(one, "port");
            if (port == null || !ports.test(port)) {
                continue;
            }
            // A node before 0.4.0 names only the port.
            Object protocol = Objects.requireNonNullElse(CliJson.member(one, "protocol"), port);
            // Untrusted clients choose these names.
            String name = TextTable.text(CliJson.member(one, "name"));
            byProtocol
                    .computeIfAbsent(protocol, _ -> new ArrayList<>())
                    .add("%s (%s)".formatted(name, CliJson.member(one, "count")));
        }
        StringJoiner all = new StringJoiner("; ");
        byProtocol.forEach((protocol, names) -> all.add(protocol + ": " + abbreviate(names)));
        return all.toString();
    }

    private static String abbreviate(List<String> names) {
        return names.size() <= MAX_NAMES
                ? String.join(", ", names)
                : String.join(", ", names.subList(0, MAX_NAMES))
                        + " and "
                        + (names.size() - MAX_NAMES)
                        + " more";
    }
}
