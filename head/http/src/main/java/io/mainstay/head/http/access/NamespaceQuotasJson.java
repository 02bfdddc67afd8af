package io.mainstay.head.http.access;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;

/// A namespace that was created, or `default`.
///
/// @param users the users whose home it is; `null` unless the caller may list users
/// @param quotas the limits that are set
/// @param usage the number of resources by kind; `null` in a list
record NamespaceQuotasJson(
        String name,
        @Nullable List<String> users,
        Map<String, Long> quotas,
        @Nullable Map<String, Long> usage) {}
