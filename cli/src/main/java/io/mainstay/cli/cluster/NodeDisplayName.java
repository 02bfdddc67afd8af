package io.mainstay.cli.cluster;

import io.mainstay.cli.CliJson;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

/// Shows nodes by name, also where the user or the admin API gave a number.
final class NodeDisplayName {

    private NodeDisplayName() {}

    /// Returns the `name` field of a response, or else what the user typed.
    static String of(@Nullable Object response, String typed) {
        return TextTable.text(
                CliJson.member(response, "name") instanceof String name && !name.isEmpty()
                        ? name
                        : typed);
    }

    /// Returns the name of the node with that number in a response of `GET /cluster`; the number
    /// if the name is missing or not unique.
    static String inCluster(@Nullable Object cluster, @Nullable Object number) {
        String digits = String.valueOf(number);
        String name =
                CliJson.list(cluster, "nodes").stream()
                        .filter(node -> digits.equals(String.valueOf(CliJson.member(node, "node"))))
                        .map(node -> of(node, digits))
                        .findFirst()
                        .orElse(digits);
        long same =
                CliJson.list(cluster, "nodes").stream()
                        .filter(node -> of(node, "").equals(name))
                        .count();
        return same == 1 ? name : digits;
    }
}
