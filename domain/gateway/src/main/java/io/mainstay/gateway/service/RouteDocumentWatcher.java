package io.mainstay.gateway.service;

import io.mainstay.common.HealthChecks;
import io.mainstay.common.NamespaceName;
import io.mainstay.common.Result;
import io.mainstay.configuration.api.Document;
import io.mainstay.configuration.api.DocumentClient;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.configuration.api.DocumentListener;
import io.mainstay.configuration.api.DocumentReader;
import io.mainstay.configuration.api.Documents;
import io.mainstay.gateway.api.Gateway;
import io.mainstay.gateway.api.PlanVersion;
import io.mainstay.gateway.api.RouteChange;
import io.mainstay.gateway.file.RouteFileReader;
import io.mainstay.gateway.file.RouteFileReader.ReadResult;
import io.mainstay.gateway.plan.Clause;
import io.mainstay.platform.Threads;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;

/// Imports the routes from a configuration document whenever its main version changes. Thread-safe.
///
/// Every node does so. A node reads the revision of the routes before the document and imports with
/// compare-and-set, so a slow node cannot undo a later import.
///
/// Unlike a route file, a document does not see the node's environment, which its author may not read.
/// Errors are reported by line only, because their messages quote the content.
final class RouteDocumentWatcher implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(RouteDocumentWatcher.class);

    /// Matches no gray rule.
    private static final DocumentClient CLIENT =
            new DocumentClient("gateway", "", "mainstay-gateway", Map.of());

    /// The filters that can send a namespace's data to a client.
    private static final Set<String> DATA_FILTERS = Set.of("RequestScript", "StaticFiles");

    private final DocumentKey key;
    private final boolean mayReadData;
    private final Documents documents;
    private final Gateway gateway;
    private final Threads threads;
    private final DocumentListener listener;
    private final AtomicBoolean isDue = new AtomicBoolean(true);
    private final AtomicBoolean isRunning = new AtomicBoolean();

    /// Empty while the routes follow the document.
    private volatile String problem = "";

    RouteDocumentWatcher(
            DocumentKey key,
            boolean mayReadData,
            Documents documents,
            Gateway gateway,
            Threads threads) {
        this.key = key;
        this.mayReadData = mayReadData;
        this.documents = documents;
        this.gateway = gateway;
        this.threads = threads;
        listener = documents.openListener(CLIENT, _ -> isDue.set(true));
        listener.listen(key, "");
    }

    /// Parses `[[namespace/]group/]name`. The result may be invalid.
    static DocumentKey parseKey(String text) {
        String[] parts = text.split("/", 3);
        return new DocumentKey(
                parts.length == 3 ? parts[0] : NamespaceName.DEFAULT,
                parts.length > 1 ? parts[parts.length - 2] : DocumentKey.DEFAULT_GROUP,
                parts[parts.length - 1]);
    }

    void registerCheck(HealthChecks checks) {
        checks.addNodeCheck(
                "route-document-rejected",
                "The gateway keeps its previous routes, because it cannot use gateway.document",
                "Check the content with 'mainstay route import FILE --dry-run', and publish a corrected version.",
                () -> {
                    String current = problem;
                    return current.isEmpty() ? List.of() : List.of(key + " " + current);
                });
    }

    /// Starts an import if one is due. Does not block.
    void tick() {
        if (isDue.get() && !isRunning.getAndSet(true)) {
            isDue.set(false);
            threads.startVirtual(
                    "route-document",
                    () -> {
                        try {
                            importDocument();
                        } finally {
                            isRunning.set(false);
                        }
                    });
        }
    }

    private void importDocument() {
        List<PlanVersion> versions = gateway.versions();
        CompletableFuture<Optional<DocumentReader>> read = new CompletableFuture<>();
        documents.read(
                Runnable::run,
                reader -> read.complete(Optional.of(reader)),
                _ -> read.complete(Optional.empty()));
        Optional<DocumentReader> reader = read.join().filter(DocumentReader::isCurrent);
        if (reader.isEmpty()) {
            isDue.set(true);
            return;
        }
        Document document = reader.get().find(key);
        if (document == null) {
            report("does not exist");
            return;
        }
        String digest = RouteFileWatcher.digest(document.content().bytes());
        if (digest.equals(RouteFileWatcher.lastDigest(versions))) {
            onImported(document);
        } else {
            replaceRoutes(document, digest, versions.getLast().revision());
        }
    }

    private void replaceRoutes(Document document, String digest, long expectedRevision) {
        ReadResult result = RouteFileReader.read(key.name(), document.content().bytes(), Map.of());
        if (!result.problems().isEmpty()) {
            int line = result.problems().getFirst().line();
            report(
                    "is invalid at revision "
                            + document.revision()
                            + (line == 0 ? "" : ", line " + line));
            return;
        }
        if (!mayReadData
                && FilterLevels.filtersOf(result.plan())
                        .map(Clause::name)
                        .anyMatch(DATA_FILTERS::contains)) {
            report("has RequestScript or StaticFiles, which need gateway.document-reads-data");
            return;
        }
        var change =
                new Gateway.ChangeInfo(
                        document.author().user(),
                        "document %s, revision %d".formatted(key, document.revision()),
                        digest);
        switch (gateway.replace(result.plan(), expectedRevision, change).join()) {
            case Result.Applied<RouteChange> _ -> {
                LOG.info("Imported {} routes from {}", result.routesInFile(), change.description());
                onImported(document);
            }
            case Result.Rejected(var reason, var _)
                    when reason.kind() == Result.Kind.INVALID
                            || reason.kind() == Result.Kind.LIMIT ->
                    report(
                            "was rejected at revision %d: %s"
                                    .formatted(document.revision(), reason.code()));
            case Result.Rejected<RouteChange> _, Result.Unknown<RouteChange> _ -> isDue.set(true);
        }
    }

    private void onImported(Document document) {
        problem = "";
        if (listener.listen(key, document.md5()) != DocumentListener.Status.UNCHANGED) {
            isDue.set(true);
        }
    }

    private void report(String newProblem) {
        if (!newProblem.equals(problem)) {
            LOG.error("Route document {} {}; the routes are unchanged", key, newProblem);
        }
        problem = newProblem;
    }

    @Override
    public void close() {
        listener.close();
    }
}
