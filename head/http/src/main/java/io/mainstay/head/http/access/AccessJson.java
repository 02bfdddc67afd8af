package io.mainstay.head.http.access;

import java.util.List;
import java.util.Map;

/// The access rule of each port, and the clients that connected without credentials.
///
/// @param warnings the reasons why `clients` is incomplete
record AccessJson(
        boolean users,
        Map<String, String> openTo,
        List<String> keptOpen,
        List<NetworkRuleJson> networks,
        List<AnonymousClientJson> clients,
        List<String> warnings) {}
