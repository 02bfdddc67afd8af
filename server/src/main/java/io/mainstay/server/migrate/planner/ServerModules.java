package io.mainstay.server.migrate.planner;

import io.mainstay.server.migrate.project.BuildModules;
import io.mainstay.server.migrate.project.ProjectFiles;

import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/// Determines which modules are themselves a Eureka, Config or Nacos server.
///
/// A server's library does not suffice: ordinary applications often have that of Eureka by mistake, or
/// from their parent.
final class ServerModules {
    private final ProjectFiles files;
    private final BuildModules builds;
    private final Map<Path, List<Middleware>> kinds = new HashMap<>();

    ServerModules(ProjectFiles files, BuildModules builds) {
        this.files = files;
        this.builds = builds;
    }

    /// Returns the servers that a module runs; none for an ordinary application.
    List<Middleware> kindsOf(Path module) {
        return kinds.computeIfAbsent(
                module,
                _ ->
                        Middleware.ofDependencies(builds.dependencies(module)).stream()
                                .filter(kind -> isEnabled(module, kind))
                                .toList());
    }

    private boolean isEnabled(Path module, Middleware kind) {
        return kind == Middleware.NACOS
                || !hasAnnotation(module, "Spring(Boot|Cloud)Application")
                || hasAnnotation(
                        module,
                        kind == Middleware.EUREKA ? "EnableEurekaServer" : "EnableConfigServer");
    }

    private boolean hasAnnotation(Path module, String nameRegex) {
        Pattern annotation = Pattern.compile("(?m)^[^/*\\n]*@([\\w.]+\\.)?" + nameRegex + "\\b");
        return files.sources(module).stream()
                .anyMatch(source -> annotation.matcher(files.text(source)).find());
    }
}
