package io.mainstay.access.view;

import io.mainstay.access.api.Principal;
import io.mainstay.access.api.Role;

import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/// A user as stored, including its hashed secrets.
///
/// @param tags see [io.mainstay.access.api.UserTags]; if not empty, they determined the role
/// @param passwordHash Argon2id in its standard string format, a RabbitMQ hash, or the marker for
///     no password
/// @param namespaces the namespaces that the user is restricted to, sorted; empty if unrestricted
/// @param tokens digest by label, unmodifiable
/// @param home see [Principal#home]
public record UserRecord(
        String name,
        Role role,
        List<String> namespaces,
        List<String> tags,
        String passwordHash,
        SortedMap<String, String> tokens,
        long createdMs,
        long changedMs,
        String home) {

    public UserRecord {
        namespaces = List.copyOf(namespaces);
        tags = List.copyOf(tags);
        tokens = Collections.unmodifiableSortedMap(new TreeMap<>(tokens));
    }

    public UserRecord withTokens(SortedMap<String, String> changedTokens) {
        return new UserRecord(
                name,
                role,
                namespaces,
                tags,
                passwordHash,
                changedTokens,
                createdMs,
                changedMs,
                home);
    }

    public UserRecord withHome(String newHome, long timeMs) {
        return new UserRecord(
                name, role, namespaces, tags, passwordHash, tokens, createdMs, timeMs, newHome);
    }

    public UserRecord withRole(Role newRole, long timeMs) {
        return new UserRecord(
                name, newRole, namespaces, tags, passwordHash, tokens, createdMs, timeMs, home);
    }

    /// Returns whether an earlier release made the user a VIEWER because of its tags. One whose only tag
    /// was `monitoring` is stored without it, like a VIEWER that an admin created.
    public boolean isTaggedViewer() {
        return role == Role.VIEWER && !tags.isEmpty();
    }

    /// Returns the identity that heads see after authentication.
    public Principal principal() {
        return new Principal(name, role, namespaces, tags, createdMs, home);
    }

    /// Omits the hash.
    @Override
    public String toString() {
        return name + " " + role;
    }
}
