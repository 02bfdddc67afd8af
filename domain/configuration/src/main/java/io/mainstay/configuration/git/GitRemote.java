package io.mainstay.configuration.git;

import io.mainstay.common.outbound.OutboundPolicy;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.configuration.api.GitSource;

import org.eclipse.jgit.internal.storage.dfs.DfsBlockCache;
import org.eclipse.jgit.internal.storage.dfs.DfsBlockCacheConfig;
import org.eclipse.jgit.lib.Constants;
import org.eclipse.jgit.lib.NullProgressMonitor;
import org.eclipse.jgit.lib.ObjectId;
import org.eclipse.jgit.lib.ObjectReader;
import org.eclipse.jgit.lib.Ref;
import org.eclipse.jgit.lib.Repository;
import org.eclipse.jgit.revwalk.RevWalk;
import org.eclipse.jgit.transport.FetchConnection;
import org.eclipse.jgit.transport.RefSpec;
import org.eclipse.jgit.transport.TagOpt;
import org.eclipse.jgit.transport.Transport;
import org.eclipse.jgit.transport.TransportHttp;
import org.eclipse.jgit.transport.URIish;
import org.eclipse.jgit.transport.UsernamePasswordCredentialsProvider;
import org.eclipse.jgit.util.SystemReader;

import java.io.IOException;
import java.net.URI;
import java.net.URL;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/// Reads from the Git server. It downloads the latest commits without their history, and
/// stores nothing on disk. All methods block.
final class GitRemote {

    private static final int TIMEOUT_SECONDS = 30;
    private static final int MAX_GROUPS = 200;

    /// Spring Cloud Config's clients get `DEFAULT_GROUP` for these labels.
    private static final List<String> USUAL_DEFAULTS = List.of("main", "master");

    static {
        SystemReader.setInstance(new IsolatedSystemReader());
        // This cache outlives a repository, and would hold 32 MiB.
        DfsBlockCache.reconfigure(new DfsBlockCacheConfig().setBlockLimit(1 << 20));
    }

    /// @param ref the full name of a branch or tag
    /// @param id the commit, or an annotated tag
    /// @param tags those of its documents
    record Tip(String ref, String id, String tags) {}

    private final GitSettings settings;
    private final OutboundPolicy policy;

    GitRemote(GitSettings settings, OutboundPolicy policy) {
        this.settings = settings;
        this.policy = policy;
    }

    /// Returns the source of each group, starting with the default group.
    Map<String, Tip> listGroups() throws IOException {
        Map<String, Tip> labels = listLabels();
        List<String> wanted =
                settings.defaultLabel().isEmpty()
                        ? USUAL_DEFAULTS
                        : List.of(settings.defaultLabel());
        String defaultLabel =
                wanted.stream()
                        .filter(labels::containsKey)
                        .findFirst()
                        .orElseThrow(
                                () ->
                                        new IOException(
                                                "there is no branch or tag "
                                                        + String.join(" or ", wanted)
                                                        + "; see documents.git.default-label"));
        Map<String, Tip> groups = new LinkedHashMap<>();
        Tip defaultTip = Objects.requireNonNull(labels.get(defaultLabel));
        String otherBranches =
                USUAL_DEFAULTS.stream()
                        .filter(label -> labels.containsKey(label) && !label.equals(defaultLabel))
                        .map(label -> "," + GitSource.tagForOtherThan(label))
                        .collect(Collectors.joining());
        groups.put(
                DocumentKey.DEFAULT_GROUP,
                new Tip(defaultTip.ref, defaultTip.id, GitSource.TAG + otherBranches));
        List<Pattern> patterns = settings.labels();
        labels.forEach(
                (label, tip) -> {
                    boolean hasGroup =
                            label.equals(defaultLabel)
                                    ? !USUAL_DEFAULTS.contains(label)
                                    : patterns.stream()
                                            .anyMatch(pattern -> pattern.matcher(label).matches());
                    if (hasGroup) {
                        // A branch that is named like the default group does not replace it.
                        groups.putIfAbsent(label.replace('/', ':'), tip);
                    }
                });
        if (groups.size() > MAX_GROUPS) {
            throw new IOException(
                    "documents.git.labels selects more than " + MAX_GROUPS + " labels");
        }
        return groups;
    }

    /// A branch hides a tag of the same name. The usual defaults are only ever branches, so that the
    /// right to push a tag `main` does not override a protected `master`.
    private Map<String, Tip> listLabels() throws IOException {
        Map<String, Tip> labels = new TreeMap<>();
        try (Repository repository = new BoundedRepository();
                Transport transport = open(repository);
                FetchConnection connection =
                        transport.openFetch(
                                List.of(
                                        new RefSpec("refs/heads/*:refs/heads/*"),
                                        new RefSpec("refs/tags/*:refs/tags/*")))) {
            for (Ref ref : connection.getRefs()) {
                String label = Repository.shortenRefName(ref.getName());
                Tip tip =
                        new Tip(ref.getName(), ObjectId.toString(ref.getObjectId()), GitSource.TAG);
                if (ref.getName().startsWith(Constants.R_HEADS)) {
                    labels.put(label, tip);
                } else if (ref.getName().startsWith(Constants.R_TAGS)
                        && !USUAL_DEFAULTS.contains(label)) {
                    labels.putIfAbsent(label, tip);
                }
            }
        }
        return labels;
    }

    /// Downloads the documents of a tip. Returns empty if it has moved since it was listed.
    Optional<GitTreeReader.Commit> fetch(String group, Tip tip) throws IOException {
        try (Repository repository = new BoundedRepository();
                Transport transport = open(repository);
                RevWalk commits = new RevWalk(repository);
                ObjectReader objects = repository.newObjectReader()) {
            transport.setDepth(1);
            transport.setTagOpt(TagOpt.NO_TAGS);
            Ref fetched =
                    transport
                            .fetch(
                                    NullProgressMonitor.INSTANCE,
                                    List.of(new RefSpec(tip.ref + ":" + tip.ref)))
                            .getAdvertisedRef(tip.ref);
            if (fetched == null || !tip.id.equals(ObjectId.toString(fetched.getObjectId()))) {
                return Optional.empty();
            }
            ObjectId tree = commits.parseCommit(ObjectId.fromString(tip.id)).getTree();
            return Optional.of(new GitTreeReader(settings, group, tip, objects).read(tree));
        }
    }

    private Transport open(Repository repository) throws IOException {
        URL url = URI.create(settings.uri()).toURL();
        TransportHttp transport = (TransportHttp) Transport.open(repository, new URIish(url));
        transport.setHttpConnectionFactory(new GuardedGitConnections(url, policy));
        transport.setTimeout(TIMEOUT_SECONDS);
        if (!settings.username().isEmpty()) {
            transport.setCredentialsProvider(
                    new UsernamePasswordCredentialsProvider(
                            settings.username(), settings.password()));
        }
        return transport;
    }
}
