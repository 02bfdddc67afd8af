package io.mainstay.head.http.access;

import io.mainstay.access.api.Role;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// A user that was just created.
record CreatedUserJson(
        String name,
        Role role,
        List<String> namespaces,
        String home,
        boolean first,
        List<String> closed,
        @Nullable String password,
        long revision) {}
