package io.mainstay.head.http.messaging;

import io.mainstay.messaging.api.PolicyView;

import org.jspecify.annotations.Nullable;

import java.util.Map;

/// A policy.
///
/// @param operator an operator policy caps the values that other policies and arguments set
record PolicySummaryJson(
        String vhost,
        String name,
        String pattern,
        String applyTo,
        int priority,
        Map<String, @Nullable Object> definition,
        boolean operator) {

    static PolicySummaryJson of(PolicyView policy) {

        return new PolicySummaryJson(
                policy.vhost(),
                policy.name(),
                policy.pattern(),
                policy.applyTo(),
                policy.priority(),
                AdminFieldTableJson.toJson(policy.definition()),
                policy.operator());
    }
}
