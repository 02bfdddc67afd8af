package io.mainstay.head.http.registry;

import io.mainstay.registry.api.ProtectionView;

/// Eviction protection for one service, or for the whole registry.
///
/// @param tripped whether evictions are suspended
/// @param missing number of instances whose heartbeats are missing
record ProtectionScopeJson(
        String namespace,
        String name,
        boolean tripped,
        int expected,
        int missing,
        long sinceMs,
        String explanation) {

    static ProtectionScopeJson of(ProtectionView.Scope scope) {

        return new ProtectionScopeJson(
                scope.namespace(),
                scope.name(),
                scope.tripped(),
                scope.expected(),
                scope.missing(),
                scope.sinceMs(),
                scope.explanation());
    }
}
