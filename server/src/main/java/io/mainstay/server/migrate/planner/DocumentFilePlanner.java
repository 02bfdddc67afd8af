package io.mainstay.server.migrate.planner;

import io.mainstay.cli.CliException;
import io.mainstay.cli.ExitCode;
import io.mainstay.common.NamespaceName;
import io.mainstay.configuration.api.DocumentArchive;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.server.migrate.plan.MigrationPlan.PlannedDocument;
import io.mainstay.server.migrate.project.MigrationReport.Section;
import io.mainstay.server.migrate.project.ProjectFiles;
import io.mainstay.server.migrate.project.SpringApplication;

import org.jspecify.annotations.Nullable;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/// Plans the documents that are kept as files or Nacos exports. A file gets the namespace and group
/// in which an application looks for its name.
final class DocumentFilePlanner {
    private static final String EXTENSIONS = "\\.(ya?ml|properties|json)";
    private static final String METADATA = "\\.meta(data)?\\.yml";
    private static final Pattern SOURCE = Pattern.compile("(?:(?:([\\w.-]+)/)?([^/=]*)=)?(.+)");

    private final PlanDraft draft;
    private final ProjectFiles files;
    private final List<SpringApplication> applications;
    private final List<SpringApplication> readers;

    /// The files that `--documents` has placed.
    private final Set<Path> placed = new HashSet<>();

    DocumentFilePlanner(PlanDraft draft, List<SpringApplication> applications) {
        this.draft = draft;
        this.applications = applications;
        files = draft.files;
        readers =
                applications.stream()
                        .filter(each -> NacosReferences.isUsed(each, "config"))
                        .toList();
    }

    /// Adds a source of `--documents`.
    void addSource(String argument) {
        Matcher source = SOURCE.matcher(argument);
        Path path = source.matches() ? files.root().resolve(source.group(3)).normalize() : null;
        if (path == null || !Files.exists(path)) {
            throw new CliException(
                    ExitCode.USAGE,
                    "--documents is '%s', allowed: [[NAMESPACE/]GROUP=]PATH with an existing path, relative to the project"
                            .formatted(argument));
        }
        String namespace = Objects.requireNonNullElse(source.group(1), NamespaceName.DEFAULT);
        String group = Objects.requireNonNullElse(source.group(2), "");
        if (ProjectFiles.lowerName(path).endsWith(".zip")) {
            if (!group.isEmpty()) {
                throw new CliException(
                        ExitCode.USAGE,
                        "--documents: an export has its own groups; write NAMESPACE/=FILE");
            }
            placed.add(path);
            addExport(path, namespace);
            return;
        }
        for (Path file : filesOf(path)) {
            if (placed.add(file) && ProjectFiles.lowerName(file).matches(METADATA)) {
                reportMetadata(file);
            }
            if (file.equals(path)
                    || !ProjectFiles.lowerName(file).matches("(\\.|readme|license).*")) {
                draft.addDocument(
                        new DocumentKey(
                                namespace,
                                group.isEmpty() ? groupOf(file) : group,
                                String.valueOf(file.getFileName())),
                        file);
            }
        }
    }

    private String groupOf(Path file) {
        return isGroupName(file)
                ? String.valueOf(ProjectFiles.directoryOf(file).getFileName())
                : DocumentKey.DEFAULT_GROUP;
    }

    private void reportMetadata(Path file) {
        draft.report.add(
                Section.NOT_MOVED,
                "Metadata of an unpacked export; types and descriptions move only from a zip file in --documents",
                files.name(file));
    }

    private List<Path> filesOf(Path path) {
        if (!Files.isDirectory(path)) {
            return List.of(path);
        }
        List<Path> listed = files.below(path);
        return listed.isEmpty()
                ? new ProjectFiles(path, List.of(), draft.report).named(".*")
                : listed;
    }

    private void addExport(Path file, String namespace) {
        try {
            DocumentArchive.read(files.bytes(file, DocumentArchive.MAX_ZIP_BYTES), namespace)
                    .forEach(
                            each ->
                                    draft.addDocument(
                                            new PlannedDocument(
                                                    each.key(),
                                                    each.metadata(),
                                                    each.content().text()),
                                            files.name(file)));
        } catch (DocumentArchive.InvalidException e) {
            throw files.invalid(file, 0, String.valueOf(e.getMessage()));
        }
    }

    /// Finds the other documents. Those that the plan already has, as from a dump, take precedence.
    void discover() {
        List<String> namespaces =
                readers.stream()
                        .map(each -> NacosReferences.key(each, "").namespace())
                        .distinct()
                        .toList();
        for (Path export : files.named("nacos.config.*\\.zip")) {
            if (!placed.add(export)) {
                continue;
            }
            if (namespaces.size() == 1) {
                addExport(export, namespaces.getFirst());
            } else {
                draft.report.add(
                        Section.QUESTIONS,
                        "To which namespace do these exports belong? Pass --documents NAMESPACE/=FILE, or --exclude FILE",
                        files.name(export));
            }
        }
        files.named(METADATA).stream().filter(placed::add).forEach(this::reportMetadata);
        if (!readers.isEmpty()
                || applications.stream()
                        .anyMatch(each -> !NacosReferences.ofLibraries(each).isEmpty())) {
            discoverFiles(namespaces);
        }
    }

    private void discoverFiles(List<String> namespaces) {
        Map<DocumentKey, PlannedDocument> earlier = Map.copyOf(draft.documents);
        Set<DocumentKey> wanted = new TreeSet<>();
        for (SpringApplication reader : readers) {
            wanted.addAll(NacosReferences.declared(reader));
            wanted.addAll(NacosReferences.implied(reader));
        }
        applications.forEach(each -> wanted.addAll(NacosReferences.ofLibraries(each)));
        Set<Path> directories = new HashSet<>();
        List<Path> unplaced = new ArrayList<>();
        for (Path file : files.named("[^.].*")) {
            if (placed.contains(file) || files.name(file).matches("(.*/)?src/.*")) {
                continue;
            }
            List<DocumentKey> keys = keysOf(file, wanted, namespaces);
            if (keys.isEmpty()) {
                unplaced.add(file);
            } else if (!isManifest(file)) {
                directories.add(file.getParent());
                keys.forEach(key -> addUnlessPlanned(key, file, earlier.get(key)));
            }
        }
        directories.remove(files.root());
        for (Path file : unplaced) {
            boolean isInDocumentDirectory =
                    directories.contains(file.getParent()) || isGroupName(file);
            if (isInDocumentDirectory
                    && ProjectFiles.lowerName(file).matches(".*" + EXTENSIONS)
                    && !isManifest(file)) {
                placeSibling(file, earlier);
            }
        }
    }

    private List<DocumentKey> keysOf(Path file, Set<DocumentKey> wanted, List<String> namespaces) {
        String name = String.valueOf(file.getFileName());
        String directory = String.valueOf(ProjectFiles.directoryOf(file).getFileName());
        List<DocumentKey> named = wanted.stream().filter(key -> key.name().equals(name)).toList();
        if (!isGroupName(file) && named.stream().noneMatch(key -> key.group().equals(directory))) {
            return named;
        }
        return (named.isEmpty() && namespaces.size() == 1
                        ? namespaces.stream()
                        : named.stream().map(DocumentKey::namespace))
                .map(namespace -> new DocumentKey(namespace, directory, name))
                .toList();
    }

    /// Whether the file's directory is named after a group, as every directory of an unpacked export is.
    private boolean isGroupName(Path file) {
        Path directory = ProjectFiles.directoryOf(file);
        return directory.toString().endsWith("_GROUP")
                || Files.exists(directory.resolveSibling(".metadata.yml"))
                || Files.exists(directory.resolveSibling(".meta.yml"))
                || (directory.getNameCount() > files.root().getNameCount() + 1
                        && Files.isDirectory(directory.resolveSibling(DocumentKey.DEFAULT_GROUP)));
    }

    /// Files for Kubernetes and Compose are often named after an application too.
    private boolean isManifest(Path file) {
        String text = "\n" + files.text(file);
        return text.contains("\napiVersion:")
                || (text.contains("\nservices:") && text.contains(" image:"));
    }

    /// Places the document of another profile like that of the active one.
    private void placeSibling(Path file, Map<DocumentKey, PlannedDocument> earlier) {
        String name = String.valueOf(file.getFileName());
        Set<DocumentKey> keys = new TreeSet<>();
        for (SpringApplication reader : readers) {
            for (DocumentKey key :
                    Stream.concat(
                                    NacosReferences.declared(reader).stream(),
                                    NacosReferences.implied(reader).stream())
                            .toList()) {
                for (String profile : reader.profiles()) {
                    if (key.name()
                            .equals(
                                    name.replaceFirst(
                                            "-\\w+(?=\\.\\w+$)",
                                            Matcher.quoteReplacement("-" + profile)))) {
                        keys.add(new DocumentKey(key.namespace(), key.group(), name));
                    }
                }
            }
        }
        keys.forEach(key -> addUnlessPlanned(key, file, earlier.get(key)));
        if (keys.isEmpty()) {
            draft.report.add(
                    Section.QUESTIONS,
                    "To which group do these files belong? No application names them. Pass --documents [NAMESPACE/]GROUP=PATH, or --exclude PATH",
                    files.name(file));
        }
    }

    private void addUnlessPlanned(DocumentKey key, Path file, @Nullable PlannedDocument earlier) {
        if (earlier == null) {
            draft.addDocument(key, file);
        } else if (!earlier.content()
                .replace("\r", "")
                .strip()
                .equals(files.document(file).strip())) {
            draft.report.add(
                    Section.NOT_MOVED,
                    "Files that differ from the planned document of their name",
                    files.name(file));
        }
    }

    /// Adds the planned documents to the configuration of the applications that read them.
    void loadIntoApplications() {
        for (SpringApplication reader : readers) {
            List<DocumentKey> implied = NacosReferences.implied(reader);
            Set<DocumentKey> seen = new HashSet<>();
            // A document may import further ones.
            while (!seen.containsAll(NacosReferences.declared(reader))) {
                for (DocumentKey key : NacosReferences.declared(reader)) {
                    if (seen.add(key) && !load(reader, key)) {
                        reader.addUnreadSource("nacos:" + key);
                    }
                }
            }
            boolean isFound = implied.isEmpty();
            for (DocumentKey key : implied) {
                isFound |= load(reader, key);
            }
            if (!isFound && reader.has("spring.cloud.nacos.config")) {
                reader.addUnreadSource("nacos:" + implied.getLast());
            }
        }
    }

    /// Reports the missing documents of Sentinel and Seata, which an application's documents may name too.
    void reportMissing() {
        for (SpringApplication application : applications) {
            for (DocumentKey key : NacosReferences.rules(application)) {
                if (!draft.documents.containsKey(key)) {
                    draft.report.add(
                            Section.MANUAL,
                            "Pass --documents if these exist; without them, Sentinel has no rules",
                            "nacos:" + key);
                }
            }
            List<DocumentKey> seata = NacosReferences.ofSeata(application);
            if (!seata.isEmpty() && seata.stream().noneMatch(draft.documents::containsKey)) {
                draft.report.add(
                        Section.MANUAL,
                        "Pass one document of each pair with --documents. Seata's clients look there for their transaction group",
                        "nacos:" + seata.getFirst() + " or " + seata.getLast().name());
            }
        }
    }

    private boolean load(SpringApplication reader, DocumentKey key) {
        String format =
                key.name().matches(".*" + EXTENSIONS)
                        ? key.name()
                        : NacosReferences.extension(reader);
        return draft.loadInto(
                reader,
                "nacos:" + key.name(),
                key,
                format.endsWith("properties"),
                reader.value("spring.cloud.nacos.config.preference").equalsIgnoreCase("remote")
                        || reader.imports().stream()
                                .anyMatch(
                                        each ->
                                                each.startsWith("nacos:" + key.name())
                                                        && each.contains("preference=remote")));
    }
}
