package io.mainstay.access.api;

import io.mainstay.common.NamespaceName;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;

import java.util.List;

/// Gives a role to the members of a provider's group, or to a service account.
///
/// @param subject the group or client id, [qualified][SubjectKind]
/// @param namespaces sorted; empty for all
/// @param home empty for the first namespace, or `default`
/// @param vhosts the virtual hosts with all permissions; empty for those named after the namespaces,
///     or without any after the home
@Encoded
public record RoleMapping(
        String subject, Role role, List<String> namespaces, String home, List<String> vhosts) {
    public static final FieldCodec<RoleMapping> CODEC = FieldCodec.of(RoleMapping.class);

    public static final int MAX_MAPPINGS = 2_000;

    public RoleMapping {
        namespaces = List.copyOf(namespaces);
        vhosts = List.copyOf(vhosts);
    }

    public String effectiveHome() {
        if (!home.isEmpty()) {
            return home;
        }
        return namespaces.isEmpty() ? NamespaceName.DEFAULT : namespaces.getFirst();
    }

    public List<String> effectiveVhosts() {
        if (!vhosts.isEmpty()) {
            return vhosts;
        }
        return (namespaces.isEmpty() ? List.of(effectiveHome()) : namespaces)
                .stream().map(Principal::vhostOf).toList();
    }

    /// Returns whether the mapping gives access to this namespace by name.
    public boolean names(String namespace) {
        return home.equals(namespace) || namespaces.contains(namespace);
    }
}
