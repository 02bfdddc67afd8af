package io.mainstay.access.api;

import io.mainstay.common.outbound.IpNetwork;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/// All [NetworkRule]s of the cluster, at most one for each protocol and network. Immutable.
public final class NetworkRules {

    public static final NetworkRules NONE = new NetworkRules(List.of());

    private record Entry(NetworkRule rule, IpNetwork network) {}

    /// By protocol, and then with the longest prefix first.
    private final List<Entry> entries;

    /// @throws IllegalArgumentException with a user-facing message, if a network is invalid
    public NetworkRules(Collection<NetworkRule> rules) {
        this.entries =
                rules.stream()
                        .map(rule -> new Entry(rule, IpNetwork.parse(rule.network())))
                        .sorted(
                                Comparator.<Entry>comparingInt(
                                                entry -> entry.rule().protocol().number())
                                        .thenComparingInt(entry -> -entry.network().bits())
                                        .thenComparing(entry -> entry.rule().network()))
                        .toList();
    }

    public List<NetworkRule> all() {
        return entries.stream().map(Entry::rule).toList();
    }

    /// Adds rules, which replace those for the same protocol and network.
    ///
    /// @throws IllegalArgumentException with a user-facing message, if a network is invalid
    public NetworkRules with(Collection<NetworkRule> added) {
        List<NetworkRule> rules = new ArrayList<>(all());
        for (NetworkRule rule : added) {
            rules.removeIf(
                    old ->
                            old.protocol() == rule.protocol()
                                    && old.network().equals(rule.network()));
            rules.add(rule);
        }
        return new NetworkRules(rules);
    }

    /// @param networks empty to remove all rules of the protocols
    public NetworkRules without(Collection<ClientProtocol> protocols, Collection<String> networks) {
        List<NetworkRule> rules = new ArrayList<>(all());
        rules.removeIf(
                rule ->
                        protocols.contains(rule.protocol())
                                && (networks.isEmpty() || networks.contains(rule.network())));
        return new NetworkRules(rules);
    }

    /// Returns the principal that the most specific rule gives to a client, or `null`.
    public @Nullable Principal admit(NetworkClient client) {
        for (Entry entry : entries) {
            NetworkRule rule = entry.rule();
            if (rule.protocol() == client.protocol()
                    && entry.network().contains(client.address())) {
                return new Principal(
                        NetworkClient.NAME,
                        rule.role(),
                        List.of(rule.namespace()),
                        List.of(),
                        Principal.NOT_STORED,
                        rule.namespace(),
                        client,
                        null);
            }
        }
        return null;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof NetworkRules rules && entries.equals(rules.entries);
    }

    @Override
    public int hashCode() {
        return entries.hashCode();
    }
}
