package io.mainstay.cli.document;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;

/// Makes the documents of one namespace equal to those of a Nacos namespace, one pass at a time.
///
/// It replaces or deletes only versions that came from Nacos: those whose history names it as their
/// source, and those that it has seen equal. Any other difference is a problem for the operator. The
/// node holds the sources, so a restart needs no local state.
final class NacosNamespaceMirror {

    /// @param tags the tags whose gray versions are copied
    /// @param overwrites whether to replace versions that were written on Mainstay
    /// @param writesToNacos whether to copy Dubbo's metadata back
    record MirrorOptions(List<String> tags, boolean overwrites, boolean writesToNacos) {}

    /// @param documents the number of documents in Nacos
    /// @param problems one message for each document that is not synchronized
    record PassResult(int documents, List<String> problems) {}

    private final NacosConfigApi nacos;
    private final AdminClient node;
    private final String nacosNamespace;
    private final String namespace;
    private final String source;
    private final MirrorOptions options;
    private final Consumer<String> onChange;

    /// The list entries of both servers when each document was last found synchronized.
    private final Map<DocumentName, String> fingerprints = new HashMap<>();

    /// The revisions that were written on Mainstay, but found equal to Nacos's version.
    private final Set<String> adoptedRevisions = new HashSet<>();

    /// @param server the host and port of Nacos
    NacosNamespaceMirror(
            NacosConfigApi nacos,
            String server,
            String nacosNamespace,
            AdminClient node,
            String namespace,
            MirrorOptions options,
            Consumer<String> onChange) {
        this.nacos = nacos;
        this.node = node;
        this.nacosNamespace = nacosNamespace;
        this.namespace = namespace;
        this.source = "nacos://" + server + "/" + nacosNamespace;
        this.options = options;
        this.onChange = onChange;
    }

    /// @param isFull whether to read every document. Nacos's list shows neither new gray versions nor all
    ///     metadata
    PassResult synchronize(boolean isFull) {
        if (isFull) {
            fingerprints.clear();
        }
        Map<DocumentName, String> remote = nacos.list(nacosNamespace);
        Map<DocumentName, Object> local = new LinkedHashMap<>();
        for (Object item : CliJson.list(node.get("/documents" + query()), "items")) {
            local.put(
                    new DocumentName(
                            NacosConfigApi.string(item, "group"),
                            NacosConfigApi.string(item, "name")),
                    item);
        }
        Set<DocumentName> names = new LinkedHashSet<>(remote.keySet());
        names.addAll(local.keySet());
        List<String> problems = new ArrayList<>();
        for (DocumentName name : names) {
            String fingerprint = remote.get(name) + " " + revisionOf(local.get(name));
            boolean isConclusive =
                    !"".equals(remote.get(name))
                            && Objects.equals(CliJson.member(local.get(name), "grayVersions"), 0);
            if (isConclusive && fingerprint.equals(fingerprints.get(name))) {
                continue;
            }
            try {
                synchronizeDocument(name, remote.isEmpty());
                fingerprints.put(name, fingerprint);
            } catch (CliException failure) {
                if (!Set.of(ExitCode.USAGE, ExitCode.CONFLICT, ExitCode.NOT_FOUND, ExitCode.FAILED)
                        .contains(failure.exitCode())) {
                    throw failure;
                }
                problems.add(
                        namespace + "/" + name + " is not synchronized: " + failure.getMessage());
            }
        }
        return new PassResult(remote.size(), problems);
    }

    private void synchronizeDocument(DocumentName name, boolean isNacosEmpty) {
        // Read first, so that the compare-and-set fails if another import copies a newer version.
        Map<String, Object> local = localVersions(name);
        Map<String, CopiedVersion> remote = nacos.versions(nacosNamespace, name, options.tags());
        if (synchronizeDubbo(name, remote.get(CopiedVersion.MAIN), local.get(CopiedVersion.MAIN))) {
            return;
        }
        for (CopiedVersion version : remote.values()) {
            Object current = local.get(version.gray());
            if (version.matches(current)) {
                if (!isFromNacos(current)) {
                    adoptedRevisions.add(revisionOf(current));
                }
            } else if (current == null
                    || isFromNacos(current)
                    || options.overwrites()
                    || (version.gray().equals(CopiedVersion.MAIN) && version.hasSameMd5(current))) {
                copy(name, version, current);
            } else if (!DubboMetadata.isInterface(name)) {
                throw new CliException(
                        ExitCode.CONFLICT,
                        "it was changed on Mainstay"
                                + version
                                + ". Make both equal, or pass --overwrite");
            }
        }
        List<String> deleted =
                local.keySet().stream()
                        .filter(
                                gray ->
                                        !remote.containsKey(gray)
                                                && isFollowed(gray)
                                                && isFromNacos(local.get(gray)))
                        .toList();
        if (deleted.isEmpty()) {
            return;
        }
        if (isNacosEmpty) {
            throw new CliException(
                    ExitCode.CONFLICT,
                    "its namespace is empty in Nacos, which may have lost its database. If that is intended, delete the document on Mainstay");
        }
        delete(name, deleted, local);
    }

    private boolean isFollowed(String gray) {
        return !gray.startsWith(CopiedVersion.TAG_PREFIX)
                || options.tags().contains(gray.substring(CopiedVersion.TAG_PREFIX.length()));
    }

    private void delete(DocumentName name, List<String> versions, Map<String, Object> local) {
        if (!versions.contains(CopiedVersion.MAIN)) {
            for (String gray : versions) {
                node.delete(name.path() + "/gray/" + AdminClient.encodeSegment(gray) + query());
                onChange.accept("ended gray version " + gray + " of " + namespace + "/" + name);
            }
        } else if (local.values().stream().allMatch(this::isFromNacos)) {
            node.delete(
                    name.path()
                            + query()
                            + "&ifRevision="
                            + revisionOf(local.get(CopiedVersion.MAIN)));
            onChange.accept("deleted " + namespace + "/" + name);
        } else {
            throw new CliException(
                    ExitCode.CONFLICT,
                    "it was deleted in Nacos, but has a gray version that was published on Mainstay");
        }
    }

    /// Gives each server what only the other has. Returns false if Dubbo's consumers do not read the
    /// document.
    private boolean synchronizeDubbo(
            DocumentName name, @Nullable CopiedVersion remote, @Nullable Object local) {
        String theirs = remote == null ? "" : remote.content();
        String ours = NacosConfigApi.string(local, "content");
        boolean isMapping = DubboMetadata.isMapping(name, theirs + ours);
        if (!isMapping && !DubboMetadata.isApplication(name, theirs + ours)) {
            return false;
        }
        String forNode = isMapping || ours.isEmpty() ? DubboMetadata.merge(ours, theirs) : ours;
        String forNacos =
                isMapping || theirs.isEmpty() ? DubboMetadata.merge(theirs, ours) : theirs;
        if (!forNode.equals(ours)) {
            copy(name, new CopiedVersion(CopiedVersion.MAIN, forNode, "", Map.of()), local);
        }
        if (!forNacos.equals(theirs) && options.writesToNacos()) {
            nacos.publish(nacosNamespace, name, forNacos, theirs);
            onChange.accept("wrote " + namespace + "/" + name + " to Nacos");
        }
        return true;
    }

    /// Skips the syntax check, because applications already run with this content.
    private void copy(DocumentName name, CopiedVersion version, @Nullable Object replaced) {
        node.put(
                name.path() + query() + "&skipCheck=true&ifRevision=" + revisionOf(replaced),
                version.toBody());
        if (!version.hasSameMd5(localVersions(name).get(version.gray()))) {
            throw new CliException(ExitCode.CONFLICT, "its MD5 differs after it was copied");
        }
        onChange.accept(
                (replaced == null ? "created " : "updated ") + namespace + "/" + name + version);
    }

    private Map<String, Object> localVersions(DocumentName name) {
        Map<String, Object> versions = new HashMap<>();
        try {
            Object details = node.get(name.path() + query());
            Object main = CliJson.member(details, "main");
            if (main != null) {
                versions.put(CopiedVersion.MAIN, main);
            }
            CliJson.list(details, "gray")
                    .forEach(each -> versions.put(NacosConfigApi.string(each, "gray.name"), each));
        } catch (CliException failure) {
            if (failure.exitCode() != ExitCode.NOT_FOUND) {
                throw failure;
            }
        }
        return versions;
    }

    private boolean isFromNacos(@Nullable Object version) {
        return source.equals(CliJson.member(version, "source"))
                || adoptedRevisions.contains(revisionOf(version));
    }

    private static String revisionOf(@Nullable Object version) {
        return Objects.toString(CliJson.member(version, "revision"), "0");
    }

    private String query() {
        return "?namespace="
                + AdminClient.encodeSegment(namespace)
                + "&source="
                + AdminClient.encodeSegment(source);
    }
}
