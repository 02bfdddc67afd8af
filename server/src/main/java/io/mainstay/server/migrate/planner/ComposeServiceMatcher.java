package io.mainstay.server.migrate.planner;

import io.mainstay.cli.CliException;
import io.mainstay.server.migrate.project.ApplicationLaunch;
import io.mainstay.server.migrate.project.ComposeProject;
import io.mainstay.server.migrate.project.ComposeService;
import io.mainstay.server.migrate.project.Dockerfile;
import io.mainstay.server.migrate.project.MigrationReport;
import io.mainstay.server.migrate.project.MigrationReport.Section;
import io.mainstay.server.migrate.project.ProjectFiles;

import org.jspecify.annotations.Nullable;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Matches Compose services to the project's modules and to servers, and selects the Compose files.
final class ComposeServiceMatcher {
    private static final Pattern SERVICES = Pattern.compile("(?m)^services:\\h*$");
    private static final Pattern IMAGE = Pattern.compile("(?m)^ +(image|build):");

    private final ProjectFiles files;
    private final ServerModules serverModules;
    private final Set<Path> modules;
    private final MigrationOptions options;
    private final Map<Path, List<ComposeService>> servicesByFile = new HashMap<>();

    ComposeServiceMatcher(
            ProjectFiles files,
            ServerModules serverModules,
            Set<Path> modules,
            MigrationOptions options) {
        this.files = files;
        this.serverModules = serverModules;
        this.modules = modules;
        this.options = options;
    }

    /// Reads the given files. Without any, reads the file that has the most kinds of servers, even if
    /// that is none, its override file, and the files beside it that only add services.
    ComposeProject select(MigrationReport report) {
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
        List<Path> byContent =
                files.named(".*\\.ya?ml").stream().filter(this::hasServices).toList();
        List<Path> all = Stream.concat(candidates.stream(), byContent.stream()).distinct().toList();
        List<Path> chosen =
                options.composeFiles().isEmpty()
                        ? choose(
                                candidates.stream().anyMatch(file -> countServerKinds(file) > 0)
                                        ? candidates
                                        : all)
                        : options.composeFiles().stream()
                                .map(file -> files.root().resolve(file).normalize())
                                .toList();
        ComposeProject compose =
                chosen.isEmpty()
                        ? ComposeProject.NONE
                        : ComposeProject.read(files, chosen, options.variables(), report);
        all.stream()
                .filter(file -> !chosen.contains(file))
                .forEach(file -> reportUnread(file, compose, report));
        for (String name : options.serviceRoles().keySet()) {
            if (compose.services().stream().noneMatch(service -> service.name().equals(name))) {
                report.add(Section.QUESTIONS, "--service names no Compose service", name);
            }
        }
        return compose;
    }

    /// Asks about a file that starts a module or a kind of server that the selected files lack.
    private void reportUnread(Path file, ComposeProject selected, MigrationReport report) {
        if (options.composeFiles().isEmpty() && hasFurtherRoles(file, selected)) {
            report.addRisk(
                    "These Compose files are not read, but start further applications or servers, whose addresses, passwords and settings the plan lacks. Select the files that you use with --compose",
                    files.name(file));
        } else {
            report.add(Section.NOT_MOVED, "Other Compose files (see --compose)", files.name(file));
        }
    }

    private boolean hasFurtherRoles(Path file, ComposeProject selected) {
        List<String> covered = selected.services().stream().flatMap(this::roles).toList();
        try {
            return !servicesOf(file).flatMap(this::roles).allMatch(covered::contains);
        } catch (CliException _) {
            // A template, or a file of another tool that only looks like Compose's.
            return false;
        }
    }

    /// Returns the kinds of servers that a service may run, and the directory of its module.
    private Stream<String> roles(ComposeService service) {
        return Stream.concat(
                possibleServers(service).map(Middleware::optionName),
                Stream.ofNullable(module(service)).map(Path::toString));
    }

    /// Recognizes a Compose file of another name, such as `infra.yml`.
    private boolean hasServices(Path file) {
        if (file.toFile().length() > ProjectFiles.MAX_TEXT_BYTES) {
            return false;
        }
        // Most of these files are not needed, so their encoding must not matter.
        String text =
                new String(
                        files.bytes(file, ProjectFiles.MAX_TEXT_BYTES),
                        StandardCharsets.ISO_8859_1);
        return SERVICES.matcher(text).find() && IMAGE.matcher(text).find();
    }

    /// Returns the services of one file.
    private Stream<ComposeService> servicesOf(Path file) {
        return servicesByFile.computeIfAbsent(file, this::readServices).stream();
    }

    private List<ComposeService> readServices(Path file) {
        MigrationReport discarded = new MigrationReport(Set.of());
        return ComposeProject.read(files, List.of(file), options.variables(), discarded).services();
    }

    private long countServerKinds(Path file) {
        return servicesOf(file).flatMap(this::possibleServers).distinct().count();
    }

    private List<Path> choose(List<Path> candidates) {
        Path best =
                candidates.stream()
                        .min(
                                Comparator.comparing(this::countServerKinds)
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
                    chosen.stream().flatMap(this::servicesOf).map(ComposeService::name).toList();
            if (servicesOf(file).noneMatch(service -> names.contains(service.name()))) {
                chosen.add(file);
            }
        }
        return chosen;
    }

    private Stream<Middleware> possibleServers(ComposeService service) {
        return Stream.concat(
                runningServers(service).stream(),
                Stream.of(Middleware.values()).filter(server -> server.isSuggestedBy(service)));
    }

    /// Returns whether nothing shows what a service runs.
    boolean isUnknown(ComposeService service) {
        return !isKept(service)
                && !options.serviceRoles().containsKey(service.name())
                && module(service) == null
                && imageServers(service).isEmpty();
    }

    boolean isKept(ComposeService service) {
        return options.kept().contains(service.name());
    }

    /// Returns the servers that a service runs; none if it stays.
    List<Middleware> servers(ComposeService service) {
        return isKept(service) ? List.of() : runningServers(service);
    }

    /// Returns the servers that a service runs, also if it stays.
    List<Middleware> runningServers(ComposeService service) {
        List<Middleware> stock = stockServers(service);
        Path module = module(service);
        return !stock.isEmpty() || module == null ? stock : serverModules.kindsOf(module);
    }

    /// Returns the server whose own image a service runs, or builds on.
    List<Middleware> stockServers(ComposeService service) {
        if (options.serviceRoles().get(service.name()) instanceof String role) {
            return module(service) != null
                    ? List.of()
                    : List.of(
                            Middleware.ofOption(
                                    "--service",
                                    role,
                                    ", or the directory of a module with Spring configuration"));
        }
        if (module(service) instanceof Path module && !serverModules.kindsOf(module).isEmpty()) {
            return List.of();
        }
        // A job that sets a server up often uses the server's image.
        if (service.command().stream()
                        .anyMatch(
                                word ->
                                        word.matches(
                                                ".*(redis-cli|etcdctl|kafka-topics|kafka-configs|mqadmin|rabbitmqadmin|connect-distributed)(\\.sh)?"))
                && service.publishedPorts().isEmpty()) {
            return List.of();
        }
        List<Middleware> servers = imageServers(service);
        boolean isConsulTool =
                servers.contains(Middleware.CONSUL)
                        && !service.command().contains("agent")
                        && service.command().stream()
                                .anyMatch(
                                        word -> word.matches("kv|lock|watch|services|connect|acl"));
        return isConsulTool ? List.of() : servers;
    }

    private List<Middleware> imageServers(ComposeService service) {
        List<Middleware> servers = Middleware.ofImage(service.image());
        return servers.isEmpty()
                ? Middleware.ofImage(service.dockerfile(files).baseImage())
                : servers;
    }

    /// Returns the module that a service builds, or whose name it or its image has.
    @Nullable Path module(ComposeService service) {
        if (options.serviceRoles().get(service.name()) instanceof String role) {
            Path declared = files.root().resolve(role).normalize();
            return modules.contains(declared) ? declared : null;
        }
        if (service.dockerfilePath(files) instanceof Path file
                && modules.contains(ProjectFiles.directoryOf(file))) {
            return ProjectFiles.directoryOf(file);
        }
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
        String name = letters(ProjectFiles.lowerName(module));
        String image = letters(service.image());
        return ("/" + image).endsWith("/" + name)
                || (Stream.of(service.name(), service.text("container_name"))
                                .anyMatch(each -> letters(each).equals(name))
                        && (image.isEmpty() || image.contains(name)));
    }

    private static String letters(String name) {
        return name.toLowerCase(Locale.ROOT).replaceAll("[._-]", "");
    }

    /// Returns the different ways in which a module is started.
    List<ApplicationLaunch> launches(ComposeProject compose, Path module, MigrationReport report) {
        List<ApplicationLaunch> launches = new ArrayList<>();
        for (ComposeService service : compose.services()) {
            if (module.equals(module(service))) {
                // An image without a build is usually made from the Dockerfile of its module.
                Dockerfile image =
                        service.buildContext() == null
                                ? Dockerfile.read(files, module.resolve("Dockerfile"), Map.of(), "")
                                : service.dockerfile(files);
                launches.add(ApplicationLaunch.of(service, image, report));
            }
        }
        return launches.isEmpty()
                ? List.of(ApplicationLaunch.ON_HOST)
                : launches.stream().distinct().toList();
    }
}
