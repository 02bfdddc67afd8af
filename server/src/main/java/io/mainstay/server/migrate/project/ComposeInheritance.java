package io.mainstay.server.migrate.project;

import io.mainstay.cli.CliJson;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Function;

/// Resolves the attribute `extends` of Compose services.
final class ComposeInheritance {
    private static final int MAX_DEPTH = 16;

    private final ProjectFiles project;
    private final Function<Path, Object> loader;
    private final Map<Path, Object> loaded = new HashMap<>();

    ComposeInheritance(ProjectFiles project, Function<Path, Object> loader) {
        this.project = project;
        this.loader = loader;
    }

    /// Adds a service's mapping in `file` to it, after the mappings that this one extends.
    ///
    /// @return false if a base was skipped because its file is not beside the project's first file
    boolean merge(ComposeService service, Path file, Map<?, ?> layer) {
        return merge(service, file, layer, 0);
    }

    private boolean merge(ComposeService service, Path file, Map<?, ?> layer, int depth) {
        if (depth > MAX_DEPTH) {
            throw project.invalid(
                    file,
                    0,
                    "'extends' of service '%s' forms a cycle, or has more than %d levels"
                            .formatted(service.name(), MAX_DEPTH));
        }
        Object reference = layer.get("extends");
        boolean isComplete = true;
        if (reference != null) {
            Path baseFile =
                    CliJson.member(reference, "file") instanceof String path
                            ? service.resolve(path)
                            : file;
            String name =
                    String.valueOf(
                            reference instanceof Map<?, ?> map ? map.get("service") : reference);
            isComplete =
                    (baseFile.equals(file)
                                    || (project.contains(baseFile)
                                            && service.directory().equals(baseFile.getParent())))
                            && merge(service, baseFile, find(baseFile, name), depth + 1);
        }
        service.merge(layer);
        return isComplete;
    }

    private Map<?, ?> find(Path file, String name) {
        if (CliJson.member(loaded.computeIfAbsent(file, loader), "services")
                        instanceof Map<?, ?> services
                && services.get(name) instanceof Map<?, ?> base) {
            return base;
        }
        throw project.invalid(file, 0, "'extends' names the missing service '" + name + "'");
    }
}
