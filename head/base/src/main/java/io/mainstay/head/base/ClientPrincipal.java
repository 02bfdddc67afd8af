package io.mainstay.head.base;

import io.mainstay.access.api.Role;

import java.util.List;

/// The authenticated caller of a request.
///
/// @param name the user name; empty for an anonymous caller
/// @param role the caller's role; each head has one table from roles to permitted calls
/// @param namespaces the sorted namespaces that the caller is restricted to; empty for all
/// @param tags RabbitMQ management tags, see [io.mainstay.access.api.UserTags]; usually empty
public record ClientPrincipal(String name, Role role, List<String> namespaces, List<String> tags) {

    public ClientPrincipal {
        namespaces = List.copyOf(namespaces);
        tags = List.copyOf(tags);
    }

    /// Creates a principal without tags.
    public ClientPrincipal(String name, Role role, List<String> namespaces) {
        this(name, role, namespaces, List.of());
    }

    /// Creates a principal with access to all namespaces.
    public ClientPrincipal(String name, Role role) {
        this(name, role, List.of());
    }

    /// The principal of every caller on a loopback node without users.
    public static final ClientPrincipal ANONYMOUS = new ClientPrincipal("", Role.ADMIN);

    /// Returns whether the caller has any access to the namespace.
    public boolean canAccess(String namespace) {
        return namespaces.isEmpty() || namespaces.contains(namespace);
    }

    /// Returns the name for logs and error messages.
    public String displayName() {
        return name.isEmpty() ? "anonymous" : name;
    }
}
