package io.mainstay.server.migrate.planner;

import io.mainstay.configuration.properties.PropertyEntry;
import io.mainstay.gateway.file.SpringEnvironment;
import io.mainstay.server.migrate.project.MigrationReport.Section;
import io.mainstay.server.migrate.project.SpringApplication;

import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;

/// Plans the replacement of a module that is itself a Eureka, Config or Nacos server.
final class ServerModulePlanner {
    /// The relaxed keys that affect access, or the values that Config Server serves.
    private static final Pattern RISKY =
            Pattern.compile(
                    "((spring)?security|serverssl|encrypt|springcloudconfigserver(overrides|gitrepos|composite|jdbc|vault|redis|svn|aws)).*");

    private ServerModulePlanner() {}

    static void plan(
            PlanDraft draft,
            SpringApplication server,
            List<Middleware> kinds,
            List<String> dependencies,
            boolean hasLocalDocuments) {
        String source = draft.files.name(server.module());

        List<String> handled =
                new ArrayList<>(
                        List.of(
                                "spring.application.name",
                                "spring.profiles.active",
                                "spring.config.import",
                                "spring.cloud.bus.enabled",
                                "spring.cloud.bus.destination",
                                "spring.config.activate.on-profile"));
        if (kinds.contains(Middleware.CONFIG_SERVER)) {
            handled.addAll(ConfigServerPlanner.plan(draft, server, hasLocalDocuments));
        }
        String portKey =
                server.has("nacos.server.main.port") ? "nacos.server.main.port" : "server.port";
        if (!server.value(portKey).matches("0?")) {
            draft.set(kinds.getFirst().portKey(), server.value(portKey), source, portKey);
            handled.add(portKey);
        }
        String password = server.value("spring.security.user.password", "security.user.password");
        if (kinds.contains(Middleware.CONFIG_SERVER)) {
            ConfigServerPlanner.reportKey(
                    draft,
                    server,
                    !password.isEmpty()
                            || dependencies.stream().anyMatch(id -> id.contains("security")));
        }
        for (Middleware kind : kinds) {
            draft.replaced.add(kind);
            if (!server.launch().isInContainer()) {
                draft.hostServers.add(kind);
            }
            draft.report.add(
                    Section.MOVES,
                    "Modules that no longer run, with any code of their own",
                    source);
            if (kind == Middleware.NACOS
                    ? server.value("nacos.core.auth.enabled").equalsIgnoreCase("true")
                    : dependencies.stream().anyMatch(id -> id.contains("security"))) {
                draft.logins.requireLogin(kind);
            }
            if (!password.isEmpty()) {
                draft.logins.addUser(
                        kind,
                        server.valueOr("user", "spring.security.user.name", "security.user.name"),
                        password,
                        List.of(),
                        source);
                handled.addAll(
                        List.of(
                                "spring.security.user.name",
                                "spring.security.user.password",
                                "security.user.name",
                                "security.user.password"));
            }
        }
        reportRemaining(draft, server, handled.stream().map(SpringEnvironment::relaxed).toList());
    }

    private static void reportKey(
            PlanDraft draft, String source, String key, List<String> handled) {
        String name = SpringEnvironment.relaxed(key);
        if (handled.contains(name) || name.matches("encryptkey(store.*)?")) {
            return;
        }
        if (RISKY.matcher(name).matches()) {
            draft.notMovedRisk(source, key);
        } else {
            draft.notMoved(source, key);
        }
    }

    private static void reportRemaining(
            PlanDraft draft, SpringApplication server, List<String> handled) {
        String source = draft.files.name(server.module());
        for (List<PropertyEntry> document : server.environment().activeDocuments()) {
            for (PropertyEntry entry : document) {
                reportKey(draft, source, entry.key().replaceFirst("\\[\\d+]$", ""), handled);
            }
        }
        for (String name : server.variables().keySet()) {
            if (name.matches("(?i)(spring|eureka|nacos|server|encrypt)[._].*")) {
                reportKey(draft, source, name, handled);
            }
        }
    }
}
