package io.mainstay.cli;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Option;

/// The `--namespace` option. If an [AdminCommand] has this mixin, its client adds the namespace to
/// every request, so the command builds its paths without it.
public final class NamespaceOption {

    @Option(
            names = "--namespace",
            paramLabel = "NAMESPACE",
            description = "The namespace (default: your user's home).")
    private @Nullable String namespace;

    /// Returns the selected namespace; null for the user's home.
    public @Nullable String selected() {
        return namespace;
    }
}
