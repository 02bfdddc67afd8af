package io.mainstay.configuration.git;

import io.mainstay.common.Utf8Validator;
import io.mainstay.configuration.api.DocumentContent;
import io.mainstay.configuration.api.DocumentDraft;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.configuration.api.DocumentLimits;
import io.mainstay.configuration.api.DocumentMetadata;
import io.mainstay.configuration.api.DocumentTypes;

import org.eclipse.jgit.lib.Constants;
import org.eclipse.jgit.lib.FileMode;
import org.eclipse.jgit.lib.ObjectReader;
import org.eclipse.jgit.treewalk.TreeWalk;
import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Converts the files of one commit to the documents of a group.
///
/// A YAML or properties file that cannot be a document fails the whole commit, because applications
/// would start without its values. Other such files, such as images, are skipped.
final class GitTreeReader {

    /// A few Git objects can describe a tree of any size.
    private static final int MAX_ENTRIES = DocumentLimits.MAX_BATCH_DOCUMENTS;

    private static final Pattern CONFIGURATION = Pattern.compile("\\.(ya?ml|properties)$");

    private final String namespace;
    private final List<Pattern> searchPaths;
    private final String group;
    private final String tags;
    private final TreeWalk files;
    private final Map<DocumentKey, DocumentDraft> drafts = new LinkedHashMap<>();
    private long totalBytes;

    GitTreeReader(GitSettings settings, String group, String tags, TreeWalk files) {
        this.tags = tags;
        this.namespace = settings.namespace();
        this.searchPaths = settings.searchPaths();
        this.group = group;
        this.files = files;
    }

    List<DocumentDraft> read() throws IOException {
        for (int entries = 1; files.next(); entries++) {
            if (entries > MAX_ENTRIES) {
                throw new IOException("more than " + MAX_ENTRIES + " files and directories");
            }
            if (files.getPathLength() > DocumentLimits.MAX_FIELD_CHARS) {
                throw new IOException(
                        "a path exceeds " + DocumentLimits.MAX_FIELD_CHARS + " bytes");
            }
            if (files.getNameString().startsWith(".")) {
                continue;
            }
            String path = files.getPathString();
            if (files.isSubtree()) {
                files.enterSubtree();
            } else if (add(path) instanceof String problem && isConfiguration(path)) {
                throw new IOException(path + ": " + problem);
            }
        }
        return List.copyOf(drafts.values());
    }

    /// Whether a client could load the file by the name of its application, or import it.
    private boolean isConfiguration(String path) {
        String name = nameOf(path);
        return CONFIGURATION.matcher(name).find()
                && !name.contains(" ")
                && (!name.contains(":")
                        || new DocumentKey(namespace, group, name).validate() == null);
    }

    /// Adds the current file, or returns why it cannot be a document.
    private @Nullable String add(String path) throws IOException {
        DocumentKey key = new DocumentKey(namespace, group, nameOf(path));
        if (key.validate() instanceof String invalid) {
            return invalid;
        }
        if (drafts.get(key) instanceof DocumentDraft other) {
            return "has the same document name as " + other.metadata().description();
        }
        if ((files.getRawMode(0) & FileMode.TYPE_MASK) != FileMode.TYPE_FILE) {
            return "links and submodules are not supported";
        }
        ObjectReader objects = files.getObjectReader();
        long size = objects.getObjectSize(files.getObjectId(0), Constants.OBJ_BLOB);
        if (size > DocumentLimits.MAX_CONTENT_BYTES) {
            return "has %d bytes, allowed: %d".formatted(size, DocumentLimits.MAX_CONTENT_BYTES);
        }
        totalBytes += size;
        if (totalBytes > DocumentLimits.MAX_BATCH_BYTES) {
            throw new IOException("the files exceed " + DocumentLimits.MAX_BATCH_BYTES + " bytes");
        }
        byte[] bytes =
                objects.open(files.getObjectId(0)).getBytes(DocumentLimits.MAX_CONTENT_BYTES);
        DocumentContent content = DocumentContent.wrap(bytes);
        if (Utf8Validator.validate(bytes) instanceof String invalid) {
            return invalid;
        }
        drafts.put(
                key,
                DocumentDraft.of(
                        key,
                        content,
                        new DocumentMetadata(DocumentTypes.fromName(path), path, "", tags, "")));
        return null;
    }

    /// Removes the longest search path.
    private String nameOf(String path) {
        int start =
                searchPaths.stream()
                        .map(pattern -> pattern.matcher(path))
                        .filter(Matcher::lookingAt)
                        .mapToInt(Matcher::end)
                        .max()
                        .orElse(0);
        return path.substring(start).replace('/', ':');
    }
}
