package io.mainstay.head.http;

import io.mainstay.access.api.Role;

import java.util.List;

/// The identity of the caller.
record SessionJson(
        String user,
        Role role,
        List<String> namespaces,
        String home,
        boolean users,
        boolean session) {}
