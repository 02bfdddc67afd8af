package io.mainstay.server.migrate.planner;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// The user's choices for a plan.
///
/// @param composeFiles relative to the directory; empty to select them automatically
/// @param documentSources each as `[[NAMESPACE/]GROUP=]PATH`
/// @param excluded relative to the directory
/// @param serviceRoles the kind of server, or the module, that each Compose service runs
/// @param kept the Compose services, hosts and addresses of the servers that stay
/// @param logins further users, each as `KIND=USER:PASSWORD`
/// @param accepted the names of the risks that the user accepts
public record MigrationOptions(
        Path directory,
        List<String> profiles,
        Map<String, String> variables,
        List<Path> composeFiles,
        List<String> documentSources,
        List<Path> excluded,
        Map<String, String> serviceRoles,
        Set<String> kept,
        List<String> logins,
        Set<String> accepted,
        boolean allowWeakPasswords) {}
