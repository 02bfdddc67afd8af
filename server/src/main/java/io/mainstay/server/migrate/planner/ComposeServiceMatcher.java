package io.mainstay.server.migrate.planner;

import io.mainstay.server.migrate.project.BuildModules;
import io.mainstay.server.migrate.project.ComposeProject;
import io.mainstay.server.migrate.project.ComposeService;
import io.mainstay.server.migrate.project.ComposeVariables;
import io.mainstay.server.migrate.project.MigrationReport;
import io.mainstay.server.migrate.project.MigrationReport.Section;
import io.mainstay.server.migrate.project.ProjectFiles;
import io.mainstay.server.migrate.project.ShellWords;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Matches Compose services to the project's modules and to servers, and selects the Compose files.
final class ComposeServiceMatcher {
    private static final Pattern BASE_IMAGE =
            Pattern.compile("(?im)^\\h*from\\h+(?:--\\S+\\h+)?(\\S+?)(?:[:@][^/\\s]*)?(?:\\s|$)");
    private static final Pattern PROPERTY_ARGUMENT =
            Pattern.compile("(?:-D|--)([\\w.\\[\\]-]+)=(.*)");

    private final ProjectFiles files;
    private final BuildModules builds;
    private final Set<Path> modules;

    ComposeServiceMatcher(ProjectFiles files, BuildModules builds, Set<Path> modules) {
        this.files = files;
        this.builds = builds;
        this.modules = modules;
    }

    /// Reads the given files. Without any, reads the file that has the most kinds of servers, its
    /// override file, and the files beside it that only add services.
    ComposeProject select(MigrationOptions options, MigrationReport report) {
        List<Path> chosen =
                options.composeFiles().stream()
                        .map(file -> files.root().resolve(file).normalize())
                        .toList();
        List<Path> candidates = files.named("(.*docker-)?compose([._-].*)?\\.ya?ml");
        if (candidates.isEmpty()) {
            // JHipster's file with the application and its servers.
            candidates =
                    files.named("app\\.yml").stream()
                            .filter(
                                    file ->
                                            ProjectFiles.directoryOf(file)
                                                    .endsWith("src/main/docker"))
                            .toList();
        }
        if (chosen.isEmpty()) {
            chosen = choose(candidates, options.variables());
        }
        for (Path file : candidates) {
            if (!chosen.contains(file)) {
                report.add(
                        Section.NOT_MOVED, "Other Compose files (see --compose)", files.name(file));
            }
        }
        return chosen.isEmpty()
                ? ComposeProject.NONE
                : ComposeProject.read(files, chosen, options.variables(), report);
    }

    private List<Path> choose(List<Path> candidates, Map<String, String> variables) {
        Map<Path, List<ComposeService>> services = new HashMap<>();
        candidates.forEach(
                file ->
                        services.put(
                                file,
                                ComposeProject.read(
                                                files,
                                                List.of(file),
                                                variables,
                                                new MigrationReport())
                                        .services()));
        Function<Path, Stream<ComposeService>> servicesOf =
                file -> services.getOrDefault(file, List.of()).stream();
        Function<Path, Long> kinds =
                file ->
                        servicesOf
                                .apply(file)
                                .flatMap(service -> servers(service).stream())
                                .distinct()
                                .count();
        Path best =
                candidates.stream()
                        .filter(file -> kinds.apply(file) > 0)
                        .min(
                                Comparator.comparing(kinds)
                                        .reversed()
                                        .thenComparing(Path::getNameCount)
                                        .thenComparing(file -> file.toString().length()))
                        .orElse(null);
        if (best == null) {
            return List.of();
        }
        String stem = ProjectFiles.lowerName(best).replaceFirst("(\\.override)?\\.ya?ml$", "");
        List<Path> siblings =
                candidates.stream()
                        .filter(file -> Objects.equals(file.getParent(), best.getParent()))
                        .toList();
        List<Path> chosen = new ArrayList<>();
        for (String suffix : List.of(".y", ".override.y")) {
            siblings.stream()
                    .filter(file -> ProjectFiles.lowerName(file).startsWith(stem + suffix))
                    .findFirst()
                    .ifPresent(chosen::add);
        }
        for (Path file : siblings) {
            List<String> names =
                    chosen.stream().flatMap(servicesOf).map(ComposeService::name).toList();
            if (servicesOf.apply(file).noneMatch(service -> names.contains(service.name()))) {
                chosen.add(file);
            }
        }
        return chosen;
    }

    /// Returns the servers that a service runs; none if it stays.
    List<Middleware> servers(ComposeService service) {
        List<Middleware> stock = stockServers(service);
        Path module = module(service);
        return !stock.isEmpty() || module == null
                ? stock
                : Middleware.ofDependencies(builds.dependencies(module));
    }

    /// Returns the server whose own image a service runs, or builds on.
    List<Middleware> stockServers(ComposeService service) {
        // A job that sets a server up often uses the server's image.
        if (service.command().stream()
                        .anyMatch(
                                word ->
                                        word.matches(
                                                ".*(redis-cli|etcdctl|kafka-topics|kafka-configs|mqadmin|rabbitmqadmin|connect-distributed)(\\.sh)?"))
                && service.publishedPorts().isEmpty()) {
            return List.of();
        }
        String image = service.image();
        if (service.buildContext() instanceof Path context && Middleware.ofImage(image).isEmpty()) {
            for (String name : List.of("dockerfile", "Dockerfile")) {
                if (files.contains(context.resolve(name))) {
                    image =
                            BASE_IMAGE
                                    .matcher(files.text(context.resolve(name)))
                                    .results()
                                    .map(match -> match.group(1))
                                    .reduce(image, (_, later) -> later);
                }
            }
        }
        List<Middleware> servers = Middleware.ofImage(image);
        boolean isConsulTool =
                servers.contains(Middleware.CONSUL)
                        && !service.command().contains("agent")
                        && service.command().stream()
                                .anyMatch(
                                        word -> word.matches("kv|lock|watch|services|connect|acl"));
        return isConsulTool ? List.of() : servers;
    }

    /// Returns the module that a service builds, or whose name it or its image has.
    @Nullable Path module(ComposeService service) {
        if (service.buildContext() instanceof Path context && modules.contains(context)) {
            return context;
        }
        if (service.name().equals("app")) {
            // JHipster names the image after the application, not after its directory.
            for (Path module : modules) {
                if (service.directory().equals(module.resolve("src/main/docker"))) {
                    return module;
                }
            }
        }
        List<Path> named =
                modules.stream().filter(module -> isNamedAfter(service, module)).toList();
        return named.size() == 1 ? named.getFirst() : null;
    }

    private static boolean isNamedAfter(ComposeService service, Path module) {
        String name = ProjectFiles.lowerName(module);
        String image = service.image();
        return ("/" + image).endsWith("/" + name)
                || (service.name().equals(name) && (image.isEmpty() || image.contains(name)));
    }

    /// Returns the variables and the property arguments that Compose gives to a module.
    Map<String, String> variables(ComposeProject compose, Path module) {
        Map<String, String> variables = new TreeMap<>();
        for (ComposeService service : compose.services().reversed()) {
            if (!module.equals(module(service))) {
                continue;
            }
            List<String> arguments = new ArrayList<>();
            service.environment()
                    .forEach(
                            (name, value) -> {
                                variables.put(name, value);
                                if (name.matches(".*(OPTS|OPTIONS|ARGS|PARAMS)")) {
                                    arguments.addAll(ShellWords.split(value));
                                }
                            });
            arguments.addAll(service.command());
            arguments.stream()
                    .map(PROPERTY_ARGUMENT::matcher)
                    .filter(Matcher::matches)
                    .forEach(match -> variables.put(match.group(1), match.group(2)));
        }
        variables.replaceAll((_, value) -> ComposeVariables.withPlaceholders(value));
        // A variable that is only passed through has no value, unless Spring binds its name.
        variables
                .entrySet()
                .removeIf(
                        each ->
                                each.getValue().equals("${" + each.getKey() + "}")
                                        && !each.getKey().startsWith("SPRING_"));
        return variables;
    }
}
