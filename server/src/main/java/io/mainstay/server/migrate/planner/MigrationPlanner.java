package io.mainstay.server.migrate.planner;

import io.mainstay.cli.TextTable;
import io.mainstay.server.config.ConfigException;
import io.mainstay.server.config.ConfigLoader;
import io.mainstay.server.migrate.plan.MigrationPlan;
import io.mainstay.server.migrate.project.ApplicationLaunch;
import io.mainstay.server.migrate.project.BuildModules;
import io.mainstay.server.migrate.project.ComposeProject;
import io.mainstay.server.migrate.project.ComposeService;
import io.mainstay.server.migrate.project.MigrationReport;
import io.mainstay.server.migrate.project.MigrationReport.Section;
import io.mainstay.server.migrate.project.ProjectFiles;
import io.mainstay.server.migrate.project.SpringApplication;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Derives the plan of a project. Documents are planned before clients and routes, because an
/// application's addresses, passwords and routes are often in those documents.
public final class MigrationPlanner {
    /// @param routeFiles the route file of each gateway, by name
    /// @param override `null` if no Compose service is replaced
    /// @param startSettings the settings of a node on the applications' machine that are not in the plan
    public record Migration(
            MigrationPlan plan,
            MigrationReport report,
            Map<String, String> routeFiles,
            Map<String, String> startSettings,
            @Nullable ComposeOverride override) {}

    private final MigrationOptions options;
    private final MigrationReport report;
    private final ProjectFiles files;
    private final PlanDraft draft;
    private final BuildModules builds;
    private final ServerModules modules;
    private final ComposeServiceMatcher matcher;
    private final ComposeProject compose;
    private final List<SpringApplication> applications = new ArrayList<>();
    private final List<SpringApplication> serverModules = new ArrayList<>();

    private MigrationPlanner(MigrationOptions options) {
        this.options = options;
        report = new MigrationReport(options.accepted());
        files = new ProjectFiles(options.directory(), options.excluded(), report);
        draft = new PlanDraft(files, report);
        builds = new BuildModules(files, options.profiles());
        modules = new ServerModules(files, builds);
        Map<Path, List<Path>> ownFiles = SpringApplication.find(files);
        matcher = new ComposeServiceMatcher(files, modules, ownFiles.keySet(), options);
        compose = matcher.select(report);
        ownFiles.forEach(this::readApplication);
    }

    /// @throws CliException if a file is invalid or too large
    public static Migration plan(MigrationOptions options) {
        return new MigrationPlanner(options).plan();
    }

    private void readApplication(Path module, List<Path> ownFiles) {
        List<Middleware> servers = modules.kindsOf(module);
        Map<String, String> variables = new TreeMap<>(options.variables());
        // The profile of Config Server selects its backend.
        if (!options.profiles().isEmpty()
                && (!servers.contains(Middleware.CONFIG_SERVER)
                        || options.profiles().contains("native"))) {
            variables.put("spring.profiles.active", String.join(",", options.profiles()));
        }
        List<ComposeService> services = services(service -> module.equals(matcher.module(service)));
        if (!servers.isEmpty()
                && !services.isEmpty()
                && services.stream().allMatch(matcher::isKept)) {
            report.add(Section.STAYS, "Servers, with --keep", files.name(module));
            return;
        }
        List<ApplicationLaunch> launches = matcher.launches(compose, module, report);
        // The instances of a server are the nodes of one cluster.
        for (ApplicationLaunch launch : servers.isEmpty() ? launches : launches.subList(0, 1)) {
            (servers.isEmpty() ? applications : serverModules)
                    .add(
                            new SpringApplication(
                                    module,
                                    ownFiles,
                                    launch.with(variables),
                                    files,
                                    builds,
                                    report));
        }
    }

    private Migration plan() {
        planDocuments();
        List<MiddlewareClient> clients = planServers();
        configServers().forEach(server -> BusPlanner.plan(draft, server, applications, clients));
        planRegistrations(clients);
        HostPortPlanner.moveUnusedListeners(draft);
        List<ComposeService> replaced = services(service -> !matcher.servers(service).isEmpty());
        HostPortPlanner.plan(draft, applications, services(service -> !replaced.contains(service)));
        RoutePlanner.plan(
                draft,
                builds,
                applications,
                new GatewayAddressChecker(draft, compose, replaced, serverModules, applications));
        ComposeOverride override = planCompose(replaced, clients);
        for (SpringApplication application : applications) {
            report.add(
                    Section.STAYS,
                    "Applications, read with the profile "
                            + String.join(",", application.profiles()),
                    application.name());
            application
                    .unreadSources()
                    .forEach(
                            source ->
                                    report.add(
                                            Section.MANUAL,
                                            source.equals(ConsulPlanner.UNREAD_KEYS)
                                                    ? "Copy these to the node if they exist; the plan lacks their addresses, logins and routes"
                                                    : "Pass --documents if these exist; the plan lacks their addresses, logins and routes",
                                            source));
        }
        MigrationPlan plan = draft.build(options.allowWeakPasswords());
        check(plan);
        Map<String, String> startSettings = draft.unstorableSettings();
        startSettings.forEach(
                (key, value) ->
                        report.add(
                                Section.MANUAL,
                                "With --apply, set these yourself on each node, and restart it. The commands of --out have them",
                                key + "=" + value));
        draft.movedHostPorts.forEach((key, port) -> startSettings.put(key, "" + port));
        return new Migration(plan, report, draft.routeFiles, startSettings, override);
    }

    private void planDocuments() {
        DocumentFilePlanner documentFiles = new DocumentFilePlanner(draft, applications);
        options.documentSources().forEach(documentFiles::addSource);
        NacosDumpPlanner.plan(draft);
        documentFiles.discover();
        documentFiles.loadIntoApplications();
        ConsulPlanner.plan(draft, compose, applications);
        // A Eureka server may get its port and its login from Config Server.
        serverModules.sort(Comparator.comparing(ConfigServerPlanner::isClient));
        for (SpringApplication server : serverModules) {
            if (ConfigServerPlanner.isClient(server)) {
                ConfigServerPlanner.loadInto(draft, server);
            }
            ServerModulePlanner.plan(
                    draft,
                    server,
                    modules.kindsOf(server.module()),
                    builds.dependencies(server.module()),
                    !options.documentSources().isEmpty());
        }
        applications.stream()
                .filter(ConfigServerPlanner::isClient)
                .forEach(client -> ConfigServerPlanner.loadInto(draft, client));
        documentFiles.reportMissing();
    }

    /// Returns the clients of the replaced servers.
    private List<MiddlewareClient> planServers() {
        List<MiddlewareClient> found = new ArrayList<>();
        applications.forEach(application -> found.addAll(ClientFinder.find(application, draft)));
        List<MiddlewareClient> configured = List.copyOf(found);
        applications.forEach(
                application ->
                        found.addAll(StarterClientFinder.find(application, configured, draft)));
        List<MiddlewareClient> clients =
                new ServerInventory(draft, compose, matcher, options.kept()).select(found);
        for (Middleware server : Middleware.values()) {
            List<ComposeService> all =
                    services(service -> matcher.stockServers(service).contains(server));
            List<ComposeService> moving =
                    all.stream().filter(service -> !matcher.isKept(service)).toList();
            if (all.isEmpty() || !moving.isEmpty()) {
                ServerSettingsCollector.plan(draft, server, moving);
            }
        }
        compose.services().forEach(service -> draft.replaced.addAll(matcher.servers(service)));
        for (MiddlewareClient client : clients) {
            draft.replaced.add(client.server());
            draft.logins.addClient(client);
            if (!client.server().hasVhosts()) {
                draft.addNamespace(client.scope());
            }
        }
        draft.logins.addGivenLogins(options.logins(), draft.replaced);
        for (Middleware server : draft.replaced) {
            AddressPlanner.plan(
                    draft,
                    server,
                    clients.stream().filter(client -> client.server() == server).toList(),
                    compose,
                    services(service -> matcher.servers(service).contains(server)));
            if (server != Middleware.EUREKA && server != Middleware.CONFIG_SERVER) {
                report.add(
                        Section.NOT_MOVED,
                        "Data in running servers; the guide for each shows how to copy it",
                        server.title);
            }
        }
        return clients;
    }

    /// Makes the node register itself for the clients that find a replaced server in a registry.
    private void planRegistrations(List<MiddlewareClient> clients) {
        for (SpringApplication application : applications) {
            for (MiddlewareClient client : clients) {
                if (!client.isDiscovering() || !client.application().equals(application.name())) {
                    continue;
                }
                if (client.server() == Middleware.SEATA) {
                    SeataRegistryPlanner.plan(draft, application);
                } else {
                    ConfigServerPlanner.planRegistration(draft, application);
                }
            }
        }
    }

    private @Nullable ComposeOverride planCompose(
            List<ComposeService> replaced, List<MiddlewareClient> clients) {
        String names =
                compose.files().stream().map(files::name).collect(Collectors.joining(" and "));
        for (ComposeService service : compose.services()) {
            if (replaced.contains(service)) {
                report.add(Section.MOVES, "Services of " + names, service.name());
            } else {
                report.add(
                        Section.STAYS,
                        "Services that are applications, databases or other servers",
                        service.name());
                reportUnreadService(service, replaced);
            }
        }
        return replaced.isEmpty()
                ? null
                : new ComposeOverride(
                        draft,
                        compose,
                        replaced,
                        services(service -> matcher.servers(service).contains(Middleware.KAFKA)),
                        clients,
                        Set.copyOf(
                                services(
                                        service ->
                                                matcher.module(service) != null
                                                        || ConsulPlanner.isLoader(service))));
    }

    private boolean runsJava(ComposeService service) {
        return service.environment().keySet().stream()
                        .anyMatch(name -> name.matches("(?i)(spring|eureka)[._].*"))
                || service.dockerfile(files)
                        .baseImage()
                        .matches(".*(jdk|jre|java|temurin|corretto|maven|gradle).*");
    }

    private void reportUnreadService(ComposeService service, List<ComposeService> replaced) {
        if (matcher.isUnknown(service)
                && runsJava(service)
                && applications.stream()
                        .anyMatch(application -> !application.launch().isInContainer())) {
            report.add(
                    Section.QUESTIONS,
                    "Which module does each of these services run? Their variables may override its addresses and passwords. Pass --service NAME=DIRECTORY, or --keep NAME if it is not in the project",
                    service.name());
            return;
        }
        if (matcher.module(service) != null || ConsulPlanner.isLoader(service)) {
            return;
        }
        for (String name : service.environment().keySet()) {
            if (name.matches("(?i)(spring|eureka|nacos|redis|rabbit|rocketmq|kafka).*")) {
                report.add(
                        Section.MANUAL,
                        "Check the addresses and logins of service %s, which matches no module"
                                .formatted(service.name()),
                        name);
            }
        }
        Set<String> words = service.words();
        if (replaced.stream()
                .flatMap(each -> compose.hostNames(each).stream())
                .anyMatch(words::contains)) {
            report.add(
                    Section.MANUAL,
                    "Check that these services work with the node. They refer to a replaced server, but their requests and logins are not read",
                    service.name());
        }
    }

    private List<SpringApplication> configServers() {
        return serverModules.stream()
                .filter(each -> modules.kindsOf(each.module()).contains(Middleware.CONFIG_SERVER))
                .toList();
    }

    private List<ComposeService> services(Predicate<ComposeService> filter) {
        return compose.services().stream().filter(filter).toList();
    }

    private void check(MigrationPlan plan) {
        for (String user : plan.usersWithWeakPasswords()) {
            if (plan.allowWeakPasswords()) {
                report.add(
                        Section.MANUAL,
                        "Change these users' weak passwords; 'mainstay doctor' names them until then",
                        user);
            } else {
                report.add(
                        Section.QUESTIONS,
                        "Keep the weak passwords of these users? Change them in the project, or pass --allow-weak-passwords",
                        user);
            }
        }
        report.unusedAcceptances()
                .forEach(
                        name ->
                                report.add(
                                        Section.QUESTIONS,
                                        "--accept names no question of this plan",
                                        name));
        if (draft.replaced.contains(Middleware.CONFIG_SERVER)
                && configServers().isEmpty()
                && plan.documents().isEmpty()
                && !plan.settings().containsKey("documents.git.uri")) {
            report.addRisk(
                    "The node would serve no configuration in place of Config Server. Pass its files with --documents DIRECTORY, or --keep it",
                    "no-documents");
        }
        if (report.lines(Section.QUESTIONS).isEmpty()
                && draft.replaced.isEmpty()
                && plan.documents().isEmpty()
                && plan.routes().isEmpty()) {
            report.add(
                    Section.QUESTIONS,
                    "Is this the project's directory? It uses no server that Mainstay replaces");
        }
        try {
            ConfigLoader.resolve(null, draft.settings, Map.of());
        } catch (ConfigException invalid) {
            report.add(
                    Section.QUESTIONS,
                    "A node would reject the settings: "
                            + TextTable.printableMessage(invalid.getMessage()));
        }
    }
}
