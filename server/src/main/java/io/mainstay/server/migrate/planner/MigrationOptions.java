package io.mainstay.server.migrate.planner;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// The user's choices for a plan.
///
/// @param composeFiles relative to the directory; empty to select them automatically
/// @param documentSources each as `[[NAMESPACE/]GROUP=]PATH`
/// @param excluded relative to the directory
public record MigrationOptions(
        Path directory,
        List<String> profiles,
        Map<String, String> variables,
        List<Path> composeFiles,
        List<String> documentSources,
        List<Path> excluded,
        boolean allowWeakPasswords) {}
