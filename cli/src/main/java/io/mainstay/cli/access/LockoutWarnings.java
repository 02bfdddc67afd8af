package io.mainstay.cli.access;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.StatusCommand;
import io.mainstay.cli.TextTable;
import io.mainstay.common.outbound.IpNetwork;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;
import java.util.function.Predicate;

/// Builds the warnings about unauthenticated clients that are rejected once their listener requires
/// credentials.
public final class LockoutWarnings {

    static final String ACCESS_PATH = "/access";
    private static final int MAX_NAMES = 20;

    /// Begins the audience of a listener that requires credentials outside its open networks.
    private static final String USERS = "users";

    private LockoutWarnings() {}

    /// Returns the warning for closing these listeners; empty if no client is affected.
    ///
    /// @param networks those whose rules are removed; empty to close the listeners to all
    static String forClosing(AdminClient client, Collection<String> ports, List<String> networks) {
        Object response = client.get(ACCESS_PATH);
        Predicate<Object> isOfPorts =
                one ->
                        ports.contains(CliJson.member(one, "listener"))
                                || ports.contains(CliJson.member(one, "port"));
        if (networks.isEmpty()) {
            return warning(response, ports, isOfPorts);
        }
        List<IpNetwork> removed;
        try {
            removed = networks.stream().map(IpNetwork::parse).toList();
        } catch (IllegalArgumentException invalid) {
            throw new CliException(ExitCode.USAGE, String.valueOf(invalid.getMessage()));
        }
        return warning(
                response,
                ports,
                isOfPorts.and(
                        one ->
                                requiresUsers(
                                                CliJson.member(
                                                        CliJson.member(response, "openTo"),
                                                        "" + CliJson.member(one, "port")))
                                        && CliJson.list(one, "networks").stream()
                                                .allMatch(
                                                        network ->
                                                                removed.contains(
                                                                        IpNetwork.parse(
                                                                                "" + network)))));
    }

    private static boolean requiresUsers(@Nullable Object audience) {
        return String.valueOf(audience).startsWith(USERS);
    }

    /// The effect of a new user on clients without credentials.
    ///
    /// @param ports the listeners that will require credentials
    /// @param warning empty if no client is affected
    /// @param openNetworks the network rules, which stay in effect; empty if there are none
    /// @param withoutLogin the listeners that are configured without logins
    public record Lockout(
            List<String> ports, String warning, String openNetworks, List<String> withoutLogin) {
        public static final Lockout NONE = new Lockout(List.of(), "", "", List.of());
    }

    /// Returns the effect of adding a user whose role is not CLIENT. That closes all listeners except
    /// those opened explicitly.
    public static Lockout forNewUser(AdminClient client) {
        Object response = client.get(ACCESS_PATH);
        List<String> closing = new ArrayList<>();
        List<String> withoutLogin = new ArrayList<>();
        if (CliJson.member(response, "openTo") instanceof Map<?, ?> openTo) {
            openTo.forEach(
                    (port, audience) -> {
                        if (StatusCommand.NO_LOGIN.equals(audience)) {
                            withoutLogin.add(TextTable.text(port));
                        } else if (!requiresUsers(audience)
                                && !CliJson.list(response, "keptOpen").contains(port)) {
                            closing.add("" + port);
                        }
                    });
        }
        Predicate<Object> isRejected =
                one ->
                        closing.contains(CliJson.member(one, "port"))
                                && CliJson.list(one, "networks").isEmpty();
        return new Lockout(
                closing,
                warning(response, closing, isRejected),
                openNetworks(response),
                withoutLogin);
    }

    private static String openNetworks(@Nullable Object response) {
        Map<String, StringJoiner> portsByNetwork = new LinkedHashMap<>();
        for (Object rule : CliJson.list(response, "networks")) {
            portsByNetwork
                    .computeIfAbsent(
                            TextTable.text(CliJson.member(rule, "network")),
                            _ -> new StringJoiner(", "))
                    .add(TextTable.text(CliJson.member(rule, "port")));
        }
        StringJoiner all = new StringJoiner("; ");
        portsByNetwork.forEach((network, ports) -> all.add(network + " on " + ports));
        return all.toString();
    }

    private static String warning(
            @Nullable Object response, Collection<String> ports, Predicate<Object> isRejected) {
        String names = clientNames(response, isRejected);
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

    /// Lists the unauthenticated clients by protocol, as in
    /// `eureka: ORDERS (3), CART (1); redis: 127.0.0.1 (2)`.
    static String clientNames(@Nullable Object response, Predicate<Object> isIncluded) {
        Map<Object, List<String>> byProtocol = new LinkedHashMap<>();
        for (Object one : CliJson.list(response, "clients")) {
            Object port = CliJson.member(one, "port");
            if (port == null || !isIncluded.test(one)) {
                continue;
            }
            Object protocol = String.valueOf(CliJson.member(one, "protocol"));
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
