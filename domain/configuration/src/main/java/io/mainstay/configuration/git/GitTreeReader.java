package io.mainstay.configuration.git;

import io.mainstay.common.Utf8Validator;
import io.mainstay.configuration.api.DocumentContent;
import io.mainstay.configuration.api.DocumentDraft;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.configuration.api.DocumentLimits;
import io.mainstay.configuration.api.DocumentMetadata;
import io.mainstay.configuration.api.DocumentTypes;
import io.mainstay.configuration.api.GitLayout;
import io.mainstay.configuration.api.SearchPath;

import org.eclipse.jgit.lib.Constants;
import org.eclipse.jgit.lib.ObjectId;
import org.eclipse.jgit.lib.ObjectReader;
import org.eclipse.jgit.lib.Repository;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;

/// Converts the files of one commit to the documents of a group, and their [GitLayout].
///
/// A document is named by its file's path. The search path is left out, unless two files would then have
/// the same name. A file that cannot be a document is recorded in the layout, so that only the requests
/// that need it fail.
final class GitTreeReader {

    private static final Pattern CONFIGURATION = Pattern.compile("[^ ]*\\.(ya?ml|properties)");

    /// @param kept the documents of unusable files, which stay as they are
    /// @param problems those of the files that applications load
    record Commit(List<DocumentDraft> drafts, Set<DocumentKey> kept, List<String> problems) {}

    private final GitSettings settings;
    private final List<SearchPath> searchPaths;
    private final String group;
    private final GitRemote.Tip tip;
    private final ObjectReader objects;

    private final Map<DocumentKey, DocumentDraft> drafts = new LinkedHashMap<>();
    private long totalBytes;

    GitTreeReader(GitSettings settings, String group, GitRemote.Tip tip, ObjectReader objects) {
        this.settings = settings;
        this.searchPaths = settings.searchPaths().stream().map(SearchPath::ofAny).toList();
        this.group = group;
        this.tip = tip;
        this.objects = objects;
    }

    Commit read(ObjectId tree) throws IOException {
        Map<String, @Nullable ObjectId> files =
                new GitFileLister(objects, tree, this::isListed).list();
        List<String> paths = files.keySet().stream().map(GitTreeReader::withColons).toList();
        Map<String, String> shortened = shorten(paths);
        Map<String, String> problems = new HashMap<>();
        Set<DocumentKey> kept = new HashSet<>();
        List<String> reported = new ArrayList<>();
        for (var file : files.entrySet()) {
            String path = withColons(file.getKey());
            DocumentKey key = keyOf(shortened.getOrDefault(path, path));
            if (add(key, file.getKey(), file.getValue()) instanceof String problem) {
                problems.put(path, problem);
                kept.add(key);
                if (isConfiguration(path)) {
                    reported.add(file.getKey() + ": " + problem);
                }
            }
        }
        // It also shows that a label exists, whatever applications have files in it.
        if (!searchPaths.isEmpty()
                || !problems.isEmpty()
                || !group.equals(DocumentKey.DEFAULT_GROUP)) {
            addLayout(paths, shortened, problems);
        }
        return new Commit(List.copyOf(drafts.values()), kept, reported);
    }

    private boolean isListed(String name) {
        return !name.startsWith(".")
                || searchPaths.stream().anyMatch(pattern -> pattern.names().contains(name));
    }

    private static String withColons(String path) {
        return path.replace('/', ':');
    }

    private DocumentKey keyOf(String name) {
        return new DocumentKey(settings.namespace(), group, name);
    }

    /// Whether a client could load the file by the name of its application.
    private boolean isConfiguration(String path) {
        int name = path.lastIndexOf(':') + 1;
        return CONFIGURATION.matcher(path.substring(name)).matches()
                && (name == 0 || isSearched(path.substring(0, name)));
    }

    private boolean isSearched(String directory) {
        return searchPaths.stream().anyMatch(pattern -> pattern.matches(directory));
    }

    /// Returns the directories that contain a path and match a pattern, the innermost last.
    private static List<String> matchingParents(String path, List<SearchPath> patterns) {
        List<String> parents = new ArrayList<>();
        for (int colon = path.indexOf(':'); colon >= 0; colon = path.indexOf(':', colon + 1)) {
            parents.add(path.substring(0, colon + 1));
        }
        parents.removeIf(directory -> patterns.stream().noneMatch(each -> each.matches(directory)));
        return parents;
    }

    /// Returns the names that differ from their paths, by path.
    private Map<String, String> shorten(List<String> paths) {
        Map<String, String> names = new HashMap<>();
        Map<String, Integer> uses = new HashMap<>();
        for (String path : paths) {
            uses.merge(path, 1, Integer::sum);
            List<String> parents = matchingParents(path, searchPaths);
            if (!parents.isEmpty()) {
                String name = path.substring(parents.getLast().length());
                names.put(path, name);
                uses.merge(name, 1, Integer::sum);
            }
        }
        names.values().removeIf(name -> uses.getOrDefault(name, 0) > 1);
        return names;
    }

    /// Adds a file, or returns why it cannot be a document.
    private @Nullable String add(DocumentKey key, String path, @Nullable ObjectId blob)
            throws IOException {
        if (blob == null) {
            return "is a link to no file of the repository";
        }
        if (key.validate() instanceof String invalid) {
            return invalid;
        }
        if (drafts.get(key) instanceof DocumentDraft other) {
            return "has the same document name as " + other.metadata().description();
        }
        long size = objects.getObjectSize(blob, Constants.OBJ_BLOB);
        if (size > DocumentLimits.MAX_CONTENT_BYTES) {
            return "has %d bytes, allowed: %d".formatted(size, DocumentLimits.MAX_CONTENT_BYTES);
        }
        totalBytes += size;
        if (totalBytes > DocumentLimits.MAX_BATCH_BYTES) {
            throw new IOException("the files exceed " + DocumentLimits.MAX_BATCH_BYTES + " bytes");
        }
        byte[] bytes = objects.open(blob).getBytes(DocumentLimits.MAX_CONTENT_BYTES);
        if (Utf8Validator.validate(bytes) instanceof String invalid) {
            return invalid;
        }
        put(key, path, DocumentContent.wrap(bytes));
        return null;
    }

    private void addLayout(
            List<String> paths, Map<String, String> shortened, Map<String, String> problems) {
        // A label may have slashes, and an application may be named `organization/repository`.
        String label = Repository.shortenRefName(tip.ref());
        List<SearchPath> patterns = new ArrayList<>();
        for (String text : settings.searchPaths()) {
            patterns.add(SearchPath.of(text, "*", "*", label));
            patterns.add(SearchPath.of(text, "*/*", "*", label));
        }
        // Config Server sorts directories as paths, without their final separator.
        List<String> directories =
                paths.stream()
                        .flatMap(path -> matchingParents(path, patterns).stream())
                        .distinct()
                        .sorted(
                                Comparator.comparing(
                                        each ->
                                                each.substring(0, each.length() - 1)
                                                        .replace(':', '/')))
                        .toList();
        Map<String, String> pathsByName = new HashMap<>();
        shortened.forEach((path, name) -> pathsByName.put(name, path));
        GitLayout layout =
                new GitLayout(label, settings.searchPaths(), directories, pathsByName, problems);
        put(keyOf(GitLayout.DOCUMENT), GitLayout.DOCUMENT, layout.toContent());
    }

    private void put(DocumentKey key, String path, DocumentContent content) {
        drafts.put(
                key,
                DocumentDraft.of(
                        key,
                        content,
                        new DocumentMetadata(
                                DocumentTypes.fromName(path), path, "", tip.tags(), "")));
    }
}
