package io.mainstay.head.config.spring;

import io.mainstay.access.api.Principal;
import io.mainstay.configuration.api.Document;
import io.mainstay.configuration.api.DocumentClient;
import io.mainstay.configuration.api.DocumentContent;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.configuration.api.DocumentReader;
import io.mainstay.configuration.api.GitLayout;
import io.mainstay.configuration.api.GitSource;
import io.mainstay.head.config.ConfigCall;
import io.mainstay.head.config.ConfigRequestException;
import io.mainstay.head.config.ConfigResponse;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;

/// Computes the response to one request from one view of the documents, on a worker thread.
final class SpringConfigCalls {
    private static final String WITH_ORIGINS = "application/vnd.spring-cloud.config-server.v2+json";
    private static final String BINARY = "application/octet-stream";

    /// Git's default branches, which clients often name.
    private static final Set<String> DEFAULT_LABELS = Set.of("main", "master");

    private final DocumentReader reader;
    private final String namespace;
    private final DocumentClient client;
    private final SpringConfigPath path;
    private final @Nullable CipherDecryptor decryptor;
    private final boolean mayDecrypt;
    private final GitLayoutCache layouts;
    private final ExpansionBudget budget = new ExpansionBudget();

    /// The revisions of the documents that were read.
    private final List<Long> revisions = new ArrayList<>();

    private boolean hasSkippedOtherBranch;

    record EnvironmentJson(
            String name,
            List<String> profiles,
            @Nullable String label,
            @Nullable String version,
            @Nullable String state,
            List<PropertySourceJson> propertySources) {}

    record PropertySourceJson(String name, Map<String, Object> source) {}

    private SpringConfigCalls(
            DocumentReader reader,
            String namespace,
            DocumentClient client,
            SpringConfigPath path,
            @Nullable CipherDecryptor decryptor,
            boolean mayDecrypt,
            GitLayoutCache layouts) {
        this.layouts = layouts;
        this.decryptor = decryptor;
        this.mayDecrypt = mayDecrypt;
        this.reader = reader;
        this.namespace = namespace;
        this.client = client;
        this.path = path;
    }

    static void handle(
            ConfigCall call,
            @Nullable CipherDecryptor decryptor,
            boolean decryptsForAnonymous,
            GitLayoutCache layouts,
            @Nullable GitSource git) {
        call.authenticate(
                principal ->
                        handle(
                                call,
                                principal,
                                decryptor,
                                decryptsForAnonymous || hasLoggedIn(principal),
                                layouts,
                                git));
    }

    private static boolean hasLoggedIn(Principal principal) {
        return !principal.name().isEmpty() && principal.networkClient() == null;
    }

    private static void handle(
            ConfigCall call,
            Principal principal,
            @Nullable CipherDecryptor decryptor,
            boolean mayDecrypt,
            GitLayoutCache layouts,
            @Nullable GitSource git) {
        boolean resolves =
                switch (call.parameter("resolvePlaceholders", "").toLowerCase(Locale.ROOT)) {
                    case "", "true", "on", "yes", "1" -> true;
                    case "false", "off", "no", "0" -> false;
                    default ->
                            throw new ConfigRequestException(
                                    400, "resolvePlaceholders must be true or false");
                };
        SpringConfigPath path =
                SpringConfigPath.parse(
                        call.path(), call.request().params().contains("useDefaultLabel"));
        String namespace = call.namespace(principal.home());
        call.authorize(
                principal,
                new DocumentKey(
                        namespace,
                        Objects.requireNonNullElse(path.label(), DocumentKey.DEFAULT_GROUP),
                        path.application()));
        String tag = call.header("X-Mainstay-Tag");
        DocumentClient client =
                new DocumentClient(
                        "spring-config",
                        call.remoteAddress(),
                        path.application(),
                        tag.isEmpty() ? Map.of() : Map.of(DocumentClient.TAG_LABEL, tag));
        String accept = call.header("Accept");
        // Checked before the read, whose view then has the mirrored documents.
        boolean awaitsMirror = git != null && git.namespace().equals(namespace) && !git.isLoaded();
        call.read(
                reader ->
                        call.render(
                                () ->
                                        new SpringConfigCalls(
                                                        reader,
                                                        namespace,
                                                        client,
                                                        path,
                                                        decryptor,
                                                        mayDecrypt,
                                                        layouts)
                                                .respond(accept, resolves, awaitsMirror)));
    }

    private ConfigResponse respond(String accept, boolean resolves, boolean awaitsMirror) {
        if (path.format() == SpringConfigPath.Format.FILE) {
            return file(accept.startsWith(BINARY), resolves, awaitsMirror);
        }
        List<FlatPropertySource> sources = sources();
        if (revisions.isEmpty() && awaitsMirror) {
            throw notMirrored();
        }
        // A client tries its next label after a 404.
        if (revisions.isEmpty()
                && (!reader.isCurrent()
                        || hasSkippedOtherBranch
                        || labels().stream().noneMatch(this::exists))) {
            throw ConfigRequestException.notFound(
                    reader,
                    "No documents for application '%s' in group '%s'"
                            .formatted(path.application(), path.label()));
        }
        if (path.format() == SpringConfigPath.Format.ENVIRONMENT) {
            return environment(sources, accept.contains(WITH_ORIGINS));
        }
        Map<String, Object> merged = MergedProperties.merge(sources);
        if (resolves) {
            LenientPlaceholders placeholders = new LenientPlaceholders(sources, budget);
            merged.replaceAll(
                    (_, value) ->
                            value instanceof String text ? placeholders.resolve(text) : value);
        }
        return switch (path.format()) {
            case JSON -> ConfigResponse.json(MergedProperties.nest(merged, budget));
            case YAML ->
                    ConfigResponse.text(
                            BlockYamlWriter.write(MergedProperties.nest(merged, budget), budget));
            default ->
                    ConfigResponse.text(
                            merged.entrySet().stream()
                                    .map(entry -> entry.getKey() + ": " + entry.getValue())
                                    .collect(Collectors.joining("\n")));
        };
    }

    private static ConfigRequestException notMirrored() {
        return new ConfigRequestException(
                503, "The Git repository is not mirrored yet; see 'mainstay status'");
    }

    /// Returns the labels, highest precedence first.
    private List<String> labels() {
        return SpringConfigPath.names(
                        Objects.requireNonNullElse(path.label(), DocumentKey.DEFAULT_GROUP))
                .reversed();
    }

    /// Whether a label is a default one, or is mirrored.
    private boolean exists(String label) {
        return label.equals(DocumentKey.DEFAULT_GROUP)
                || DEFAULT_LABELS.contains(label)
                || reader.find(new DocumentKey(namespace, label, GitLayout.DOCUMENT)) != null;
    }

    /// Returns the groups that hold the files of a label, in the order of their lookup.
    private List<GroupFiles> groupsOf(String label) {
        return DEFAULT_LABELS.contains(label)
                ? List.of(filesOf(label), filesOf(DocumentKey.DEFAULT_GROUP))
                : List.of(filesOf(label));
    }

    private record GroupFiles(String group, GitLayout layout) {}

    private GroupFiles filesOf(String group) {
        Document layout = reader.find(new DocumentKey(namespace, group, GitLayout.DOCUMENT));
        return new GroupFiles(group, layout == null ? GitLayout.FLAT : layouts.of(layout));
    }

    private List<String> locations(List<GroupFiles> groups) {
        List<String> applications = SpringConfigPath.names(path.application());
        List<String> profiles = SpringConfigPath.names(path.profile());
        return groups.stream()
                .flatMap(
                        each ->
                                each
                                        .layout
                                        .locations(applications, profiles, budget::charge)
                                        .stream())
                .distinct()
                .toList();
    }

    private @Nullable DocumentContent find(String label, List<GroupFiles> groups, String file) {
        budget.charge(file.length());
        for (GroupFiles each : groups) {
            if (each.layout.problems().get(file) instanceof String problem) {
                throw new ConfigRequestException(
                        500,
                        "Cannot use file '%s' of the Git repository: %s"
                                .formatted(file.replace(':', '/'), problem));
            }
            if (each.layout.nameOf(file) instanceof String name
                    && reader.resolve(new DocumentKey(namespace, each.group, name), client)
                            instanceof Document document) {
                if (!each.group.equals(label) && GitSource.isFromOtherBranch(document, label)) {
                    hasSkippedOtherBranch = true;
                    return null;
                }
                revisions.add(document.revision());
                return document.content();
            }
        }
        return null;
    }

    private List<FlatPropertySource> sources() {
        List<FlatPropertySource> sources = new ArrayList<>();
        for (String label : labels()) {
            List<GroupFiles> groups = groupsOf(label);
            sources.addAll(
                    new EnvironmentLoader(file -> find(label, groups, file), budget)
                            .load(
                                    locations(groups),
                                    SpringConfigPath.names("application," + path.application()),
                                    SpringConfigPath.names(path.profile())));
        }
        if (decryptor instanceof CipherDecryptor keys) {
            if (!mayDecrypt && sources.stream().anyMatch(CipherDecryptor::hasEncryptedValue)) {
                throw new ConfigRequestException(
                        403,
                        "The documents have {cipher} values: log in as a user, or set "
                                + CipherDecryptor.ANONYMOUS_SETTING);
            }
            sources.replaceAll(source -> keys.decrypt(source, budget));
        }
        return sources;
    }

    private ConfigResponse environment(List<FlatPropertySource> sources, boolean withOrigins) {
        List<PropertySourceJson> listed = new ArrayList<>();
        Set<String> names = new HashSet<>();
        for (FlatPropertySource source : sources) {
            Map<String, Object> values = new LinkedHashMap<>();
            source.entries()
                    .forEach(
                            (key, entry) ->
                                    values.put(
                                            key,
                                            withOrigins
                                                    ? Map.of(
                                                            "value",
                                                            entry.typedValue(),
                                                            "origin",
                                                            "line " + entry.line())
                                                    : entry.typedValue()));
            // A client takes a name with "-dev" for a source of that profile, so the name omits the
            // namespace and the group. It keeps only one source of each name.
            String name =
                    names.add(source.name()) ? source.name() : source.name() + " #" + listed.size();
            listed.add(new PropertySourceJson(name, values));
        }
        // The sum also changes when an older document is removed.
        String version =
                revisions.isEmpty()
                        ? null
                        : Collections.max(revisions)
                                + "-"
                                + revisions.stream().mapToLong(Long::longValue).sum();
        String label = path.label();
        ConfigResponse json =
                ConfigResponse.json(
                        new EnvironmentJson(
                                path.application(),
                                List.of(path.profile()),
                                label == null ? null : label.replace("(_)", "/"),
                                version,
                                null,
                                listed));
        return withOrigins ? new ConfigResponse(WITH_ORIGINS, json.body()) : json;
    }

    private ConfigResponse file(boolean isBinary, boolean resolves, boolean awaitsMirror) {
        DocumentContent content = findFile(path.file().replace("(_)", ":"), awaitsMirror);
        if (isBinary) {
            return new ConfigResponse(BINARY, content.bytes());
        }
        return ConfigResponse.text(
                resolves
                        ? new LenientPlaceholders(sources(), budget).resolve(content.text())
                        : content.text());
    }

    private DocumentContent findFile(String file, boolean awaitsMirror) {
        List<String> variants =
                SpringConfigPath.names(path.profile() + ",default").stream()
                        .map(
                                profile ->
                                        profile.equals("default")
                                                ? file
                                                : EnvironmentLoader.withProfile(file, profile))
                        .toList();
        for (String label : labels()) {
            List<GroupFiles> groups = groupsOf(label);
            for (String directory : locations(groups)) {
                for (String variant : variants) {
                    if (find(label, groups, directory + variant)
                            instanceof DocumentContent content) {
                        return content;
                    }
                }
            }
        }
        if (awaitsMirror) {
            throw notMirrored();
        }
        throw ConfigRequestException.notFound(
                reader, "Document '%s' does not exist".formatted(file));
    }
}
