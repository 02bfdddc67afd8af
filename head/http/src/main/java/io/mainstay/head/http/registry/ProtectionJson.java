package io.mainstay.head.http.registry;

import java.util.List;

/// The state of eviction protection (self-preservation).
record ProtectionJson(
        boolean enabled, ProtectionScopeJson global, List<ProtectionScopeJson> services) {}
