package io.mainstay.access.api;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// The authenticated caller of a request, as of one [revision][AccessControl#revision] of the
/// users. [Authorizer] decides what it may do.
///
/// @param name the user name; empty for an anonymous caller
/// @param namespaces the sorted namespaces that the caller is bound to; empty for all
/// @param tags RabbitMQ management tags, see [UserTags]; usually empty
/// @param createdMs Unix time at which the user was created, which distinguishes it from a later
///     user of the same name; [#NOT_STORED] if the caller did not log in as a stored user or with a stored login
/// @param home the namespace of requests that name none. The caller may have no rights in it, and
///     its requests are then denied.
/// @param networkClient set if a [NetworkRule] has admitted the caller
/// @param external set if an identity provider has confirmed the caller
public record Principal(
        String name,
        Role role,
        List<String> namespaces,
        List<String> tags,
        long createdMs,
        String home,
        @Nullable NetworkClient networkClient,
        @Nullable ExternalIdentity external) {

    public static final long NOT_STORED = -1;

    /// The principal of every caller on a loopback node without users.
    public static final Principal ANONYMOUS = new Principal("", Role.ADMIN);

    /// The principal of a caller without credentials on an open admin port, once users exist. ACLs
    /// apply to it, and it reads no secrets.
    public static final Principal UNAUTHENTICATED = new Principal("", Role.OPERATOR);

    public Principal {
        namespaces = List.copyOf(namespaces);
        tags = List.copyOf(tags);
    }

    public Principal(
            String name,
            Role role,
            List<String> namespaces,
            List<String> tags,
            long createdMs,
            String home) {
        this(name, role, namespaces, tags, createdMs, home, null, null);
    }

    /// Creates a principal whose home is `default`.
    public Principal(
            String name, Role role, List<String> namespaces, List<String> tags, long createdMs) {
        this(name, role, namespaces, tags, createdMs, Resource.DEFAULT_NAMESPACE);
    }

    /// Creates a principal that is not a stored user.
    public Principal(String name, Role role, List<String> namespaces, List<String> tags) {
        this(name, role, namespaces, tags, NOT_STORED);
    }

    /// Creates a principal without tags that is not a stored user.
    public Principal(String name, Role role, List<String> namespaces) {
        this(name, role, namespaces, List.of());
    }

    /// Creates an unbound principal without tags that is not a stored user.
    public Principal(String name, Role role) {
        this(name, role, List.of());
    }

    public Principal withHome(String newHome) {
        return new Principal(
                name, role, namespaces, tags, createdMs, newHome, networkClient, external);
    }

    /// Returns whether the caller is restricted to some namespaces.
    public boolean isBound() {
        return !namespaces.isEmpty();
    }

    /// Returns whether the caller is unbound, or bound to this namespace.
    public boolean canAccess(String namespace) {
        return namespaces.isEmpty() || namespaces.contains(namespace);
    }

    /// Returns whether a network rule or a role mapping opens a virtual host to the caller, who has no
    /// stored permissions. The role still limits what it does there.
    public boolean hasOpenVhost(String vhost) {
        return external != null
                ? external.vhosts().contains(vhost)
                : networkClient != null && vhost.equals(vhostOf(home));
    }

    /// Returns whether a role mapping gives the caller all permissions for the messages of a virtual host.
    public boolean hasMappedPermissions(String vhost) {
        return external != null
                && (role == Role.OPERATOR || role == Role.SERVICE || role == Role.CLIENT)
                && hasOpenVhost(vhost);
    }

    /// Returns the virtual host that is named after a namespace.
    public static String vhostOf(String namespace) {
        return namespace.equals(Resource.DEFAULT_NAMESPACE) ? "/" : namespace;
    }

    /// Returns the name for logs and error messages.
    public String displayName() {
        return name.isEmpty() ? "anonymous" : name;
    }
}
