package io.mainstay.configuration.git;

import io.mainstay.common.HealthChecks;
import io.mainstay.common.NodeServices;
import io.mainstay.common.Result;
import io.mainstay.common.outbound.OutboundPolicy;
import io.mainstay.configuration.api.Document;
import io.mainstay.configuration.api.DocumentAuthor;
import io.mainstay.configuration.api.DocumentDraft;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.configuration.api.DocumentReader;
import io.mainstay.configuration.api.DocumentWrite;
import io.mainstay.configuration.api.Documents;
import io.mainstay.configuration.api.GitLayout;
import io.mainstay.configuration.api.GitSource;
import io.mainstay.configuration.api.Precondition;
import io.mainstay.configuration.git.GitRemote.Tip;
import io.mainstay.platform.Platform;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/// Polls a Git repository, and updates the documents of each label that has moved. Thread-safe; one
/// poll runs at a time, on a virtual thread.
///
/// Every node with the setting does so. A node reads the documents before it fetches, and writes with
/// compare-and-set, so a slow node cannot overwrite a later commit.
public final class GitMirror implements GitSource, AutoCloseable {

    public static final Duration TICK = Duration.ofSeconds(1);

    private static final Logger LOG = LoggerFactory.getLogger(GitMirror.class);
    private static final int MAX_PROBLEM_CHARS = 500;
    private static final int MAX_FILE_PROBLEMS = 10;

    private final GitSettings settings;
    private final Documents documents;
    private final Platform platform;
    private final NodeServices services;
    private final AtomicBoolean isRequested = new AtomicBoolean(true);
    private final AtomicBoolean isRunning = new AtomicBoolean();

    /// The tip that each group was last updated to. Owned by the running poll.
    private final Map<String, Tip> mirrored = new HashMap<>();

    /// The layouts of those tips, if they have one. Also owned by it.
    private final Map<String, DocumentDraft> layouts = new HashMap<>();

    /// The unusable files of those tips. Also owned by it.
    private final Map<String, List<String>> fileProblems = new HashMap<>();

    /// The groups that existed when those of deleted labels were last removed. Also owned by it.
    private Set<String> retained = Set.of();

    private volatile long polledAtNanos;
    private volatile List<String> problems = List.of();
    private volatile boolean isLoaded;
    private volatile boolean isClosed;

    /// Ends a poll that has met a concurrent change. It is repeated at the next tick.
    private static final class RetryException extends Exception {}

    public GitMirror(
            GitSettings settings, Documents documents, Platform platform, NodeServices services) {
        this.settings = settings;
        this.documents = documents;
        this.platform = platform;
        this.services = services;
    }

    public void registerCheck(HealthChecks checks) {
        checks.addNodeCheck(
                "git-mirror-failed",
                "Documents may be behind their Git repository",
                "Correct the repository or the settings documents.git. The node retries at every poll.",
                () -> problems);
    }

    @Override
    public String namespace() {
        return settings.namespace();
    }

    @Override
    public String webhookSecret() {
        return settings.webhookSecret();
    }

    @Override
    public boolean isLoaded() {
        return isLoaded;
    }

    @Override
    public List<String> problems() {
        return problems;
    }

    @Override
    public void requestPoll() {
        isRequested.set(true);
    }

    /// Starts a poll if one is due. Does not block.
    public void tick() {
        // The policy is registered after the domains have started.
        OutboundPolicy policy = services.find(OutboundPolicy.class).orElse(null);
        long now = platform.clock().nanoTime();
        boolean isDue =
                isRequested.get() || (now - polledAtNanos) / 1_000_000 >= settings.pollIntervalMs();
        if (isDue && policy != null && !isClosed && !isRunning.getAndSet(true)) {
            isRequested.set(false);
            polledAtNanos = now;
            platform.threads().startVirtual("git-mirror", () -> poll(policy));
        }
    }

    private void poll(OutboundPolicy policy) {
        try {
            report(mirror(new GitRemote(settings, policy)));
        } catch (RetryException concurrent) {
            requestPoll();
        } catch (IOException | RuntimeException e) {
            report(List.of(describe(e)));
        } finally {
            isRunning.set(false);
        }
    }

    /// Returns the problems of single groups, which do not hold up the others.
    private List<String> mirror(GitRemote remote) throws IOException, RetryException {
        DocumentReader before = readCurrent();
        isLoaded =
                isLoaded
                        || !removals(before, key -> key.group().equals(DocumentKey.DEFAULT_GROUP))
                                .isEmpty();
        Map<String, Tip> groups = remote.listGroups();
        mirrored.entrySet().retainAll(groups.entrySet());
        // Without its layout, a group would serve one application's files to the others.
        mirrored.keySet()
                .removeIf(
                        group ->
                                layouts.get(group) instanceof DocumentDraft layout
                                        && !isStored(layout, before));
        layouts.keySet().retainAll(mirrored.keySet());
        fileProblems.keySet().retainAll(mirrored.keySet());
        if (!retained.equals(groups.keySet())) {
            DocumentAuthor author = new DocumentAuthor("git", settings.uri());
            for (List<Documents.Removal> label :
                    removals(before, key -> !groups.containsKey(key.group())).stream()
                            .collect(Collectors.groupingBy(each -> each.key().group()))
                            .values()) {
                write(done -> documents.replace(List.of(), label, author, done));
            }
            retained = Set.copyOf(groups.keySet());
        }
        List<String> failed = new ArrayList<>();
        for (Map.Entry<String, Tip> group : groups.entrySet()) {
            try {
                if (!mirrored.containsKey(group.getKey())) {
                    update(remote, group.getKey(), group.getValue(), before);
                }
                failed.addAll(fileProblems.getOrDefault(group.getKey(), List.of()));
            } catch (IOException e) {
                failed.add(group.getValue().ref() + ": " + describe(e));
            }
        }
        return failed;
    }

    private static boolean isStored(DocumentDraft draft, DocumentReader reader) {
        return reader.find(draft.key()) instanceof Document stored
                && stored.content().equals(draft.content());
    }

    private void update(GitRemote remote, String group, Tip tip, DocumentReader before)
            throws IOException, RetryException {
        if (isClosed || !documents.importPermit().tryAcquire()) {
            throw new RetryException();
        }
        try {
            GitTreeReader.Commit commit = remote.fetch(group, tip).orElseThrow(RetryException::new);
            replaceGroup(group, commit, tip, before);
            fileProblems.put(
                    group,
                    commit.problems().stream()
                            .limit(MAX_FILE_PROBLEMS)
                            .map(problem -> printable(tip.ref() + ": " + problem))
                            .toList());
            commit.drafts().stream()
                    .filter(draft -> draft.key().name().equals(GitLayout.DOCUMENT))
                    .forEach(layout -> layouts.put(group, layout));
            mirrored.put(group, tip);
            isLoaded = isLoaded || group.equals(DocumentKey.DEFAULT_GROUP);
        } finally {
            documents.importPermit().release();
        }
    }

    private void replaceGroup(
            String group, GitTreeReader.Commit commit, Tip tip, DocumentReader before)
            throws IOException, RetryException {
        DocumentAuthor author = new DocumentAuthor("git", settings.uri() + "#" + tip.id());
        List<DocumentDraft> changed = new ArrayList<>();
        for (DocumentDraft draft : commit.drafts()) {
            Document current = before.find(draft.key());
            if (current == null) {
                changed.add(draft.withPrecondition(Precondition.ABSENT));
            } else if (!current.content().equals(draft.content())
                    || !current.metadata().equals(draft.metadata())) {
                changed.add(draft.withPrecondition(new Precondition.Revision(current.revision())));
            }
        }
        Set<DocumentKey> present = new HashSet<>(commit.kept());
        commit.drafts().forEach(draft -> present.add(draft.key()));
        List<Documents.Removal> deleted =
                removals(before, key -> key.group().equals(group) && !present.contains(key));
        if (!changed.isEmpty() || !deleted.isEmpty()) {
            write(done -> documents.replace(changed, deleted, author, done));
            LOG.info(
                    "Published {} and removed {} documents of group {} from {}",
                    changed.size(),
                    deleted.size(),
                    group,
                    author.address());
        }
    }

    private List<Documents.Removal> removals(
            DocumentReader before, Predicate<DocumentKey> isDeleted) {
        List<Documents.Removal> removals = new ArrayList<>();
        for (Document document : before.list(namespace())) {
            if (document.gray() == null
                    && GitSource.isMirrored(document)
                    && isDeleted.test(document.key())) {
                removals.add(
                        new Documents.Removal(
                                document.key(), new Precondition.Revision(document.revision())));
            }
        }
        return removals;
    }

    private DocumentReader readCurrent() throws RetryException {
        CompletableFuture<Optional<DocumentReader>> read = new CompletableFuture<>();
        documents.read(
                Runnable::run,
                reader -> read.complete(Optional.of(reader)),
                _ -> read.complete(Optional.empty()));
        return read.join().filter(DocumentReader::isCurrent).orElseThrow(RetryException::new);
    }

    private void write(Consumer<Consumer<Result<DocumentWrite>>> command)
            throws IOException, RetryException {
        if (isClosed) {
            throw new RetryException();
        }
        CompletableFuture<Result<DocumentWrite>> done = new CompletableFuture<>();
        command.accept(done::complete);
        Result<DocumentWrite> result = done.join();
        if (result.isRejectedAs(Result.Kind.CONFLICT) || result instanceof Result.Unknown) {
            throw new RetryException();
        }
        if (!result.isApplied()) {
            throw new IOException(result.message());
        }
    }

    /// JGit's own message often omits the cause.
    private static String describe(Exception error) {
        String text = Objects.requireNonNullElse(error.getMessage(), error.toString());
        for (Throwable cause = error.getCause(); cause != null; cause = cause.getCause()) {
            if (cause.getMessage() instanceof String message && !text.contains(message)) {
                text += ": " + message;
            }
        }
        // JGit enforces its timeout with an interrupt.
        return printable(text.replace("Closed by interrupt", "Read timed out"));
    }

    /// File names and the server's text are untrusted.
    private static String printable(String text) {
        return text.substring(0, Math.min(text.length(), MAX_PROBLEM_CHARS))
                .replaceAll("\\p{Cntrl}", " ");
    }

    private void report(List<String> current) {
        if (!current.isEmpty() && !current.equals(problems)) {
            LOG.error(
                    "Cannot mirror Git repository {}: {}",
                    settings.uri(),
                    String.join("; ", current));
        }
        problems = current;
    }

    @Override
    public void close() {
        isClosed = true;
    }
}
