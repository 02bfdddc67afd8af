package io.mainstay.server.migrate.planner;

import io.mainstay.common.NamespaceName;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.server.migrate.project.MigrationReport.Section;
import io.mainstay.server.migrate.project.ProjectFiles;
import io.mainstay.server.migrate.project.SpringApplication;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Plans the documents of a Spring Cloud Config Server: its files, or a mirror of its Git repository.
final class ConfigServerPlanner {
    private static final String PREFIX = "spring.cloud.config.server.";

    private static final String DEFAULT_LOCATIONS = "classpath:/,classpath:/config,file:./config";

    private ConfigServerPlanner() {}

    /// Returns the keys of the server that were handled.
    ///
    /// @param hasLocalCopy whether `--documents` supplies the documents
    static List<String> plan(PlanDraft draft, SpringApplication server, boolean hasLocalCopy) {
        String source = draft.files.name(server.module());
        if (server.profiles().contains("native")) {
            addSearchLocations(draft, server, hasLocalCopy);
            return List.of(PREFIX + "native.search-locations");
        }
        if (hasLocalCopy) {
            draft.report.add(
                    Section.NOT_MOVED,
                    "Later commits to the Git repository, because --documents replaces its mirror, of",
                    source);
            return List.of();
        }
        if (!server.value(PREFIX + "git.uri").matches("https?://[^{@]+")) {
            draft.report.add(
                    Section.QUESTIONS,
                    "Where are the documents of %s? It has no plain HTTP or HTTPS URL of a Git repository. Pass a copy with --documents DIRECTORY"
                            .formatted(source));
            return List.of();
        }
        List<String> handled = new ArrayList<>();
        for (String name :
                List.of("uri", "username", "password", "default-label", "search-paths")) {
            String key = PREFIX + "git." + name;
            String value = server.value(key);
            if (!value.isEmpty()) {
                draft.set("documents.git." + name, value, source, key);
                handled.add(key);
            }
        }
        draft.report.add(
                Section.MOVES,
                "Documents of %s: the nodes mirror them once the plan is applied"
                        .formatted(server.value(PREFIX + "git.uri")));
        return handled;
    }

    /// Reports how the node gets the key for `{cipher}` values. No plan can name a file, or loosen a
    /// rule for logins.
    static void reportKey(PlanDraft draft, SpringApplication server, boolean requiresLogin) {
        boolean isNeeded =
                server.has("encrypt")
                        || draft.documents.values().stream()
                                .anyMatch(each -> each.content().contains("{cipher}"));
        if (isNeeded && !server.value(PREFIX + "encrypt.enabled").equalsIgnoreCase("false")) {
            draft.report.add(
                    Section.MANUAL,
                    "Write the %s of %s to a file, and start the node with -X spring-config.decrypt-key-file=FILE%s. In the Compose override, mount the file and add the same options to the command"
                            .formatted(
                                    server.has("encrypt.key-store")
                                            ? "private key in the key store, as unencrypted PEM,"
                                            : "encrypt.key",
                                    draft.files.name(server.module()),
                                    requiresLogin
                                            ? ""
                                            : " -X spring-config.decrypt-for-anonymous=true, because its clients have no login"));
        }
    }

    private static void addSearchLocations(
            PlanDraft draft, SpringApplication server, boolean hasLocalCopy) {
        String declared = server.value(PREFIX + "native.search-locations");
        int before = draft.documents.size();
        for (String location : (declared.isEmpty() ? DEFAULT_LOCATIONS : declared).split(",", -1)) {
            Path directory = directoryOf(server, location.strip().replaceFirst("^optional:", ""));
            List<Path> found =
                    directory.startsWith(draft.files.root())
                            ? draft.files.below(directory)
                            : List.of();
            boolean isOwn =
                    directory.equals(server.module())
                            || directory.equals(server.module().resolve("src/main/resources"));
            for (Path file : found) {
                // Beside the server's own files, only those for other applications are documents.
                if (isOwn
                        ? directory
                                .relativize(file)
                                .toString()
                                .matches(
                                        "(?!application|bootstrap|(docker-)?compose)\\w[^/]*\\.(ya?ml|properties)")
                        : !ProjectFiles.lowerName(file).startsWith(".")) {
                    draft.addDocument(
                            key(
                                    DocumentKey.DEFAULT_GROUP,
                                    directory.relativize(file).toString().replace('/', ':')),
                            file);
                }
            }
            if (found.isEmpty() && !declared.isEmpty() && !hasLocalCopy) {
                askForDocuments(draft, location);
            }
        }
        if (declared.isEmpty() && draft.documents.size() == before && !hasLocalCopy) {
            askForDocuments(draft, DEFAULT_LOCATIONS);
        }
    }

    private static Path directoryOf(SpringApplication server, String location) {
        if (location.startsWith("classpath:")) {
            return server.module()
                    .resolve(location.replaceFirst("^classpath:/*", "src/main/resources/"))
                    .normalize();
        }
        String path = location.replaceFirst("^file:(//)?", "");
        return server.launch()
                .mountedAt(path)
                .findFirst()
                .orElse(server.module().resolve(path))
                .normalize();
    }

    private static void askForDocuments(PlanDraft draft, String location) {
        draft.report.add(
                Section.QUESTIONS,
                "Where are the documents of these search locations? Pass them with --documents DIRECTORY",
                location);
    }

    static boolean isClient(SpringApplication application) {
        return !application.value("spring.cloud.config.enabled").equalsIgnoreCase("false")
                && (application.has("spring.cloud.config.uri")
                        || hasOnlyStarter(application)
                        || application.has("spring.cloud.config.discovery")
                        || application.imports().stream()
                                .anyMatch(each -> each.startsWith("configserver:")));
    }

    /// Spring Cloud's bootstrap needs no property. Without it, the starter fails unless the check is off.
    private static boolean hasOnlyStarter(SpringApplication application) {
        return application.hasLibrary("spring-cloud-(starter-config|config-client)")
                && !application.hasLibrary("spring-cloud-config-server")
                && !application
                        .value("spring.cloud.config.import-check.enabled")
                        .equalsIgnoreCase("false");
    }

    /// Makes the node register itself for a client that discovers Config Server.
    static void planRegistration(PlanDraft draft, SpringApplication client) {
        draft.require(
                "spring-config.service",
                client.valueOr("configserver", "spring.cloud.config.discovery.service-id"),
                client.name());
        draft.require("spring-config.advertised-host", "127.0.0.1", client.name());
        if (!client.value("spring.cloud.nacos.discovery.namespace").matches("|public")
                || !client.value("spring.cloud.nacos.discovery.group").matches("|DEFAULT_GROUP")) {
            draft.report.add(
                    Section.MANUAL,
                    "The node registers Config Server only in the default namespace and group. Replace spring.cloud.config.discovery with its URL in",
                    client.name());
        }
    }

    /// Adds the planned documents to the configuration of a client.
    static void loadInto(PlanDraft draft, SpringApplication client) {
        String label = client.value("spring.cloud.config.label");
        String group =
                label.matches("|main|master") ? DocumentKey.DEFAULT_GROUP : label.replace('/', ':');
        String names = "application," + client.valueOr(client.name(), "spring.cloud.config.name");
        String profiles =
                ","
                        + client.valueOr(
                                String.join(",", client.profiles()), "spring.cloud.config.profile");
        boolean isFound = false;
        for (String profile : profiles.split("\\s*,\\s*", -1)) {
            for (String name : names.split("\\s*,\\s*", -1)) {
                for (String extension : List.of(".yaml", ".yml", ".properties")) {
                    isFound |=
                            draft.loadInto(
                                    client,
                                    "configserver:",
                                    key(
                                            group,
                                            name
                                                    + (profile.isEmpty() ? "" : "-" + profile)
                                                    + extension),
                                    extension.equals(".properties"),
                                    !profile.isEmpty());
                }
            }
        }
        if (!isFound) {
            client.addUnreadSource("Config Server's documents");
        }
        if (!isFound && !group.equals(DocumentKey.DEFAULT_GROUP)) {
            draft.report.add(
                    Section.MANUAL,
                    "Add these labels to documents.git.labels, or pass --documents LABEL=DIRECTORY",
                    label);
        }
    }

    private static DocumentKey key(String group, String name) {
        return new DocumentKey(NamespaceName.DEFAULT, group, name);
    }
}
