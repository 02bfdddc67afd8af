package io.mainstay.access.api;

import java.util.List;

/// A user whose credentials were verified.
///
/// @param namespaces the namespaces that the user is restricted to, sorted; empty if unrestricted
/// @param tags see [UserTags]; usually empty
public record AuthenticatedUser(
        String user, Role role, List<String> namespaces, List<String> tags) {
    public AuthenticatedUser {
        namespaces = List.copyOf(namespaces);
        tags = List.copyOf(tags);
    }

    /// Creates a user without tags.
    public AuthenticatedUser(String user, Role role, List<String> namespaces) {
        this(user, role, namespaces, List.of());
    }
}
