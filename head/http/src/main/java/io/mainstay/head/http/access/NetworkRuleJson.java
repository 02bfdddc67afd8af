package io.mainstay.head.http.access;

import io.mainstay.access.api.NetworkRule;
import io.mainstay.access.api.Role;

/// A network whose clients use a listener without credentials.
record NetworkRuleJson(String port, String network, Role role, String namespace) {

    static NetworkRuleJson of(NetworkRule rule) {
        return new NetworkRuleJson(
                rule.protocol().externalName(), rule.network(), rule.role(), rule.namespace());
    }
}
