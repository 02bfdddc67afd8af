package io.mainstay.server.migrate.planner;

import io.mainstay.cli.CliException;
import io.mainstay.cli.ExitCode;
import io.mainstay.common.NamespaceName;
import io.mainstay.common.setting.Setting;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.configuration.api.DocumentLimits;
import io.mainstay.configuration.api.DocumentMetadata;
import io.mainstay.configuration.properties.FileTextDecoder;
import io.mainstay.configuration.properties.PropertyFileException;
import io.mainstay.server.config.SettingsCatalog;
import io.mainstay.server.config.StoredSettings;
import io.mainstay.server.migrate.plan.MigrationPlan;
import io.mainstay.server.migrate.plan.MigrationPlan.PlannedDocument;
import io.mainstay.server.migrate.plan.MigrationPlan.PlannedNamespace;
import io.mainstay.server.migrate.plan.MigrationPlan.PlannedRoutes;
import io.mainstay.server.migrate.project.MigrationReport;
import io.mainstay.server.migrate.project.MigrationReport.Section;
import io.mainstay.server.migrate.project.ProjectFiles;
import io.mainstay.server.migrate.project.SpringApplication;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/// Collects the parts of a plan, and turns contradictions between their sources into questions.
final class PlanDraft {
    private static final int MAX_DOCUMENT_BYTES = 16 << 20;

    final ProjectFiles files;
    final MigrationReport report;
    final LoginPlanner logins;
    final Set<Middleware> replaced = EnumSet.noneOf(Middleware.class);
    final SortedMap<String, String> settings = new TreeMap<>();
    final SortedMap<String, PlannedNamespace> namespaces = new TreeMap<>();
    final SortedMap<DocumentKey, PlannedDocument> documents = new TreeMap<>();
    final SortedMap<String, String> consulKeys = new TreeMap<>();
    final List<String> definitions = new ArrayList<>();
    final List<PlannedRoutes> routes = new ArrayList<>();

    /// The route files of all gateways by name, also of those that are blocked.
    final SortedMap<String, String> routeFiles = new TreeMap<>();

    /// The replaced modules that ran outside of Compose.
    final Set<Middleware> hostServers = EnumSet.noneOf(Middleware.class);

    /// The kinds of which several separate servers become one.
    final Set<Middleware> merged = EnumSet.noneOf(Middleware.class);

    /// The user of each port of the machine that the node must leave free.
    final Map<Integer, String> takenHostPorts = new HashMap<>();

    /// The ports that replace those of the plan on that machine, by key.
    final SortedMap<String, Integer> movedHostPorts = new TreeMap<>();

    long redisMaxBytes;
    String redisEviction = "";
    String redisEvents = "";

    private record Claim(Object value, String source) {}

    private final SettingsCatalog catalog = SettingsCatalog.mainstay();
    private final Map<String, Claim> claims = new HashMap<>();
    private long documentBytes;

    PlanDraft(ProjectFiles files, MigrationReport report) {
        this.files = files;
        this.report = report;
        logins = new LoginPlanner(report);
    }

    /// Returns whether the value agrees with earlier sources of the same subject.
    boolean claim(String subject, Object value, String source) {
        Claim first = claims.computeIfAbsent(subject, _ -> new Claim(value, source));
        if (!first.value().equals(value)) {
            report.add(
                    Section.QUESTIONS,
                    "Which is right, %s or %s? Make them agree, or leave a file out with --exclude. They differ in"
                            .formatted(first.source(), source),
                    subject);
        }
        return first.value().equals(value);
    }

    /// Moves the setting `name` of a source to the node setting `key`.
    void set(String key, String value, String source, String name) {

        Setting setting = Objects.requireNonNull(catalog.find(key), key);
        if (setting.validate(value).isPresent()) {
            notMoved(source, "%s (%s allows %s)".formatted(name, key, setting.allowedText()));
        } else if (claim(key, setting.normalize(value), source)) {
            settings.put(key, setting.normalize(value));
            moved(source, name + " as " + key);
        }
    }

    /// Sets a node setting to the value that an application needs, unless that is its default.
    void require(String key, String value, String application) {
        Setting setting = Objects.requireNonNull(catalog.find(key), key);
        if (claim(key, value, application) && !value.equals(setting.defaultValue())) {
            settings.put(key, value);
        }
    }

    /// Returns the settings that a plan file cannot have, and that a node therefore gets at its start.
    SortedMap<String, String> unstorableSettings() {
        SortedMap<String, String> unstorable = new TreeMap<>(settings);
        unstorable.keySet().removeIf(StoredSettings::isStorable);
        return unstorable;
    }

    void moved(String source, String name) {
        report.add(Section.MOVES, "Settings of " + source, name);
    }

    void notMoved(String source, String name) {
        report.add(Section.NOT_MOVED, "Settings of " + source, name);
    }

    /// Reports a setting that does not move, although it affects retention, eviction or access.
    void notMovedRisk(String source, String name) {
        report.addRisk(
                "Settings of %s affect retention, eviction or access, and do not move. Set up an equivalent if you need one"
                        .formatted(source),
                name);
    }

    /// Returns the port of a node that runs on the applications' machine.
    int hostPort(String key) {
        return movedHostPorts.getOrDefault(key, port(key));
    }

    int port(String key) {
        return Integer.parseInt(
                settings.getOrDefault(
                        key, Objects.requireNonNull(catalog.find(key)).defaultValue()));
    }

    void addNamespace(String name) {
        if (!NamespaceName.isValid(name)) {
            report.add(
                    Section.QUESTIONS,
                    "Rename these namespaces; a name has " + NamespaceName.RULE,
                    name);
        } else if (!name.equals(NamespaceName.DEFAULT)) {
            namespaces.putIfAbsent(
                    name,
                    new PlannedNamespace(
                            name,
                            name.equals(NamespaceName.NACOS_DEFAULT) ? NamespaceName.DEFAULT : name,
                            ""));
        }
    }

    void addDocument(PlannedDocument document, String source) {
        DocumentKey key = document.key();
        int bytes = document.content().getBytes(StandardCharsets.UTF_8).length;
        String error =
                bytes > DocumentLimits.MAX_CONTENT_BYTES
                        ? "It has more than " + DocumentLimits.MAX_CONTENT_BYTES + " bytes"
                        : key.validate();
        if (error != null) {
            report.add(
                    Section.QUESTIONS,
                    "Document %s of %s cannot move. %s".formatted(key, source, error));
        } else if (document.content().isBlank()) {
            report.add(Section.NOT_MOVED, "Empty documents of " + source, key.name());
        } else if (claim(key.toString(), document.content(), source)
                && documents.putIfAbsent(key, document) == null) {
            documentBytes += bytes;
            if (documentBytes > MAX_DOCUMENT_BYTES
                    || documents.size() > DocumentLimits.MAX_BATCH_DOCUMENTS) {
                throw new CliException(
                        ExitCode.USAGE,
                        "%s: a plan holds at most %d documents of %d bytes in all; move more with 'mainstay document import'"
                                .formatted(
                                        source,
                                        DocumentLimits.MAX_BATCH_DOCUMENTS,
                                        MAX_DOCUMENT_BYTES));
            }
            addNamespace(key.namespace());
            if (!document.metadata().encryptedDataKey().isEmpty()) {
                report.add(
                        Section.MANUAL,
                        "These documents stay encrypted, so their clients need Nacos's encryption plugin",
                        key.name());
            }
            report.add(
                    Section.MOVES,
                    "Documents of %s, to %s/%s".formatted(source, key.namespace(), key.group()),
                    key.name());
        }
    }

    void addDocument(DocumentKey key, Path file) {
        addDocument(
                new PlannedDocument(key, DocumentMetadata.NONE, files.document(file)),
                files.name(ProjectFiles.directoryOf(file)));
    }

    /// Adds a document of the plan to an application's configuration. Returns whether it exists.
    ///
    /// @see SpringApplication#add
    boolean loadInto(
            SpringApplication application,
            String location,
            DocumentKey key,
            boolean isProperties,
            boolean isProfileSpecific) {
        PlannedDocument document = documents.get(key);
        if (document == null) {
            return false;
        }
        try {
            application.add(
                    location,
                    key.toString(),
                    FileTextDecoder.decode(document.content().getBytes(StandardCharsets.UTF_8)),
                    isProperties,
                    isProfileSpecific);
        } catch (PropertyFileException e) {
            application.addUnreadSource(key.toString());
            report.add(
                    Section.QUESTIONS,
                    "Correct line %d of document %s: %s".formatted(e.line(), key, e.getMessage()));
        }
        return true;
    }

    MigrationPlan build(boolean allowWeakPasswords) {
        SortedMap<String, String> anonymous = logins.anonymousListeners(replaced);
        anonymous.values().forEach(this::addNamespace);
        namespaces.keySet().forEach(name -> report.add(Section.MOVES, "Namespaces", name));
        SortedMap<String, String> storable = new TreeMap<>(settings);
        storable.keySet().removeAll(unstorableSettings().keySet());
        return new MigrationPlan(
                MigrationPlan.VERSION,
                storable,
                allowWeakPasswords,
                logins.users(),
                anonymous,
                List.copyOf(namespaces.values()),
                logins.vhosts(),
                definitions,
                redisMaxBytes,
                redisEviction,
                redisEvents,
                List.copyOf(documents.values()),
                consulKeys,
                routes);
    }
}
