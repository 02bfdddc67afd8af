package io.mainstay.head.http.access;

import io.mainstay.access.api.AccessLimits;
import io.mainstay.access.api.ClientProtocol;
import io.mainstay.access.api.NetworkRule;
import io.mainstay.access.api.Role;
import io.mainstay.head.http.router.BadRequestException;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/// Parses the fields of a request that opens or closes listeners for networks.
final class NetworkRuleParser {

    private NetworkRuleParser() {}

    static List<ClientProtocol> protocols(List<String> names) throws BadRequestException {
        String allowed =
                Arrays.stream(ClientProtocol.values())
                        .map(ClientProtocol::externalName)
                        .collect(Collectors.joining(", "));
        if (names.isEmpty()) {
            throw new BadRequestException("port", "the list of ports is empty", allowed);
        }
        Set<ClientProtocol> protocols = new LinkedHashSet<>();
        for (String name : names) {
            ClientProtocol protocol = ClientProtocol.of(name);
            if (protocol == null) {
                throw new BadRequestException("port", "unknown port '" + name + "'", allowed);
            }
            protocols.add(protocol);
        }
        return List.copyOf(protocols);
    }

    static List<String> networks(List<String> networks) throws BadRequestException {
        if (networks.isEmpty() || networks.size() > AccessLimits.MAX_NETWORK_RULES) {
            throw new BadRequestException(
                    "networks",
                    "the list has " + networks.size() + " networks",
                    "1 to " + AccessLimits.MAX_NETWORK_RULES);
        }
        try {
            return networks.stream().map(NetworkRule::normalize).distinct().toList();
        } catch (IllegalArgumentException invalid) {
            throw new BadRequestException("networks", String.valueOf(invalid.getMessage()), "");
        }
    }

    /// Returns a rule for each pair of protocol and network.
    static List<NetworkRule> rules(
            List<ClientProtocol> protocols,
            List<String> networks,
            String roleName,
            String namespace)
            throws BadRequestException {
        List<NetworkRule> rules = new ArrayList<>();
        for (ClientProtocol protocol : protocols) {
            Role role = role(protocol, roleName);
            networks.forEach(
                    network -> rules.add(new NetworkRule(protocol, network, role, namespace)));
        }
        if (rules.size() > AccessLimits.MAX_NETWORK_RULES) {
            throw new BadRequestException(
                    "networks",
                    "the request has " + rules.size() + " rules",
                    "at most " + AccessLimits.MAX_NETWORK_RULES);
        }
        return rules;
    }

    private static Role role(ClientProtocol protocol, String name) throws BadRequestException {
        List<Role> allowed = NetworkRule.rolesFor(protocol);
        for (Role role : allowed) {
            if (role.name().equalsIgnoreCase(name)) {
                return role;
            }
        }
        throw new BadRequestException(
                "role",
                name.isEmpty()
                        ? "a network needs a role"
                        : "clients of %s without credentials cannot have the role '%s'"
                                .formatted(protocol.externalName(), name),
                allowed.stream().map(Role::name).collect(Collectors.joining(", ")));
    }
}
