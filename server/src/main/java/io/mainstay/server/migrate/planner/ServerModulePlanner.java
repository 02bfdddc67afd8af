package io.mainstay.server.migrate.planner;

import io.mainstay.configuration.properties.PropertyEntry;
import io.mainstay.gateway.file.SpringEnvironment;
import io.mainstay.server.migrate.project.MigrationReport.Section;
import io.mainstay.server.migrate.project.SpringApplication;

import java.util.ArrayList;
import java.util.List;

/// Plans the replacement of a module that is itself a Eureka, Config or Nacos server.
final class ServerModulePlanner {
    private ServerModulePlanner() {}

    static void plan(
            PlanDraft draft,
            SpringApplication server,
            List<String> dependencies,
            boolean hasLocalDocuments) {
        String source = draft.files.name(server.module());
        List<Middleware> kinds = Middleware.ofDependencies(dependencies);
        List<String> handled =
                new ArrayList<>(
                        List.of(
                                "spring.application.name",
                                "spring.profiles.active",
                                "spring.config.import",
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
        for (Middleware kind : kinds) {
            draft.replaced.add(kind);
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
        reportRemaining(draft, server, handled.stream().map(ServerModulePlanner::relaxed).toList());
    }

    /// Returns the spelling that a key shares with its environment variable.
    private static String relaxed(String name) {
        return SpringEnvironment.normalize(name).replace(".", "");
    }

    private static void reportRemaining(
            PlanDraft draft, SpringApplication server, List<String> handled) {
        String source = draft.files.name(server.module());
        for (List<PropertyEntry> document : server.environment().activeDocuments()) {
            for (PropertyEntry entry : document) {
                String key = entry.key().replaceFirst("\\[\\d+]$", "");
                if (!handled.contains(relaxed(key))) {
                    draft.notMoved(source, key);
                }
            }
        }
        for (String name : server.variables().keySet()) {
            if (name.matches("(?i)(spring|eureka|nacos|server|encrypt)[._].*")
                    && !handled.contains(relaxed(name))) {
                draft.notMoved(source, name);
            }
        }
    }
}
