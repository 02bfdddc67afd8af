package io.mainstay.access.api;

import java.util.List;

/// The public view of a user, without secrets.
///
/// @param namespaces the namespaces that the user is restricted to, sorted; empty if unrestricted,
///     as an ADMIN always is
/// @param tags RabbitMQ management tags, if the role does not imply them (see [UserTags]); usually
///     empty
/// @param tokens token labels, sorted
/// @param createdMs Unix time of the command that created the user
/// @param changedMs Unix time of the last change to role, password, namespaces or home
/// @param home see [Principal#home]
public record UserInfo(
        String name,
        Role role,
        List<String> namespaces,
        List<String> tags,
        List<String> tokens,
        long createdMs,
        long changedMs,
        String home) {
    public UserInfo {
        namespaces = List.copyOf(namespaces);
        tags = List.copyOf(tags);
        tokens = List.copyOf(tokens);
    }

    /// Returns whether the user's role can use topics, znodes or transactions, but is bound to other
    /// namespaces than its home. Its unchanged clients then get errors.
    public boolean lacksRightsInHome() {
        return role != Role.CLIENT && role != Role.MONITOR && !principal().canAccess(home);
    }

    public Principal principal() {
        return new Principal(name, role, namespaces, tags, createdMs, home);
    }
}
