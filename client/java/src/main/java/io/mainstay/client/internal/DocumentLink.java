package io.mainstay.client.internal;

import io.mainstay.client.ClientOptions;
import io.mainstay.client.DocumentName;
import io.mainstay.client.RefusedException;
import io.mainstay.configuration.v1.ChangedDocument;
import io.mainstay.configuration.v1.WatchRequest;
import io.mainstay.configuration.v1.WatchResponse;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;

/// Keeps one `Watch` call open for all documents that were read, and moves to the next node when a
/// call fails or its node is partitioned.
///
/// A partitioned node's state is used only after every address was tried, and only if it is not older
/// than the client's. Confined to the event loop.
public final class DocumentLink implements DocumentTransport.Listener {
    private static final Logger LOG = LoggerFactory.getLogger(DocumentLink.class);
    private static final int WAIT_MS = 10_000;
    private static final int FIRST_BACKOFF_MS = 50;
    private static final int MAX_DOCUMENTS = 500;
    private static final ChangedDocument ABSENT = ChangedDocument.getDefaultInstance();

    private record PendingRead(
            List<DocumentName> names,
            CompletableFuture<Map<DocumentName, String>> result,
            Runnable cancelTimeout) {}

    private final ClientOptions options;
    private final Map<String, String> labels;
    private final Loop loop;
    private final DocumentTransport transport;
    private final Runnable onChange;
    private final ReconnectBackoff backoff;
    private final Map<DocumentName, ChangedDocument> watched = new LinkedHashMap<>();

    /// The watched documents for which no node has responded yet.
    private final Set<DocumentName> unknown = new HashSet<>();

    private final List<PendingRead> reads = new ArrayList<>();
    private Runnable cancelRetry = () -> {};
    private int addressIndex;
    private int failures;
    private String lastFailure = "no response";
    private String clusterId = "";
    private long revision;

    /// Whether a caller has given up, so that the first contents are a change for it.
    private boolean hasFailedRead;

    public DocumentLink(
            ClientOptions options,
            Map<String, String> labels,
            Loop loop,
            DocumentTransport transport,
            Runnable onChange) {
        this.options = options;
        this.labels = labels;
        this.loop = loop;
        this.transport = transport;
        this.onChange = onChange;
        this.backoff =
                new ReconnectBackoff(loop, FIRST_BACKOFF_MS, options.maxBackOff().toMillis());
        this.addressIndex = (int) (loop.random() * options.addresses().size());
    }

    public void read(
            List<DocumentName> names,
            long timeoutMs,
            CompletableFuture<Map<DocumentName, String>> result) {
        List<DocumentName> added =
                names.stream().distinct().filter(name -> !watched.containsKey(name)).toList();
        if (watched.size() + added.size() > MAX_DOCUMENTS) {
            result.completeExceptionally(
                    new RefusedException(
                            "At most %d documents can be watched.".formatted(MAX_DOCUMENTS)));
            return;
        }
        added.forEach(name -> watched.put(name, ABSENT));
        unknown.addAll(added);
        if (names.stream().noneMatch(unknown::contains)) {
            result.complete(contents(names));
            return;
        }
        reads.add(
                new PendingRead(
                        names,
                        result,
                        loop.schedule(
                                timeoutMs,
                                () -> {
                                    hasFailedRead = true;
                                    reads.removeIf(read -> read.result == result);
                                    result.completeExceptionally(
                                            new TimeoutException(
                                                    "Cannot read documents from %s within %d ms: %s"
                                                            .formatted(
                                                                    options.addresses(),
                                                                    timeoutMs,
                                                                    lastFailure)));
                                })));
        if (!added.isEmpty()) {
            send();
        }
    }

    private Map<DocumentName, String> contents(List<DocumentName> names) {
        Map<DocumentName, String> contents = new LinkedHashMap<>();
        for (DocumentName name : names) {
            ChangedDocument document = watched.getOrDefault(name, ABSENT);
            if (!document.getMd5().isEmpty()) {
                contents.put(name, document.getContent());
            }
        }
        return contents;
    }

    private void send() {
        cancelRetry.run();
        WatchRequest.Builder request =
                WatchRequest.newBuilder()
                        .setNamespace(options.namespace())
                        .setApplication(options.description())
                        .putAllLabels(labels)
                        .setWaitMs(unknown.isEmpty() && failures == 0 ? WAIT_MS : 0);
        watched.forEach(
                (name, document) ->
                        request.addDocumentsBuilder()
                                .setGroup(name.group())
                                .setName(name.name())
                                .setMd5(document.getMd5()));
        transport.watch(options.addresses().get(addressIndex), request.build(), this);
    }

    @Override
    public void onResponse(WatchResponse response) {
        if (!response.getStale()) {
            failures = 0;
            backoff.reset();
            apply(response);
            send();
            return;
        }
        boolean isOlder =
                response.getClusterId().equals(clusterId) && response.getRevision() < revision;
        if (!isOlder && failures >= options.addresses().size()) {
            apply(response);
        }
        onFailure(false, "The node cannot reach a majority of its cluster.");
    }

    private void apply(WatchResponse response) {
        clusterId = response.getClusterId();
        revision = response.getRevision();
        boolean isChanged = hasFailedRead;
        for (ChangedDocument document : response.getChangesList()) {
            DocumentName name = new DocumentName(document.getGroup(), document.getName());
            watched.replace(name, document);
            isChanged |= !unknown.contains(name);
        }
        unknown.clear();
        hasFailedRead = false;
        finishReads(read -> read.result.complete(contents(read.names)));
        if (isChanged) {
            onChange.run();
        }
    }

    @Override
    public void onFailure(boolean rejected, String reason) {
        if (failures++ < options.addresses().size()) {
            LOG.warn(
                    "Cannot watch documents at {}: {}",
                    options.addresses().get(addressIndex),
                    reason);
        }
        lastFailure = reason;
        // One node may be behind, and not know a new user.
        if (rejected && failures >= options.addresses().size()) {
            failReads(reason);
        }
        transport.close();
        addressIndex = (addressIndex + 1) % options.addresses().size();
        cancelRetry.run();
        cancelRetry = loop.schedule(backoff.nextMs(), this::send);
    }

    private void failReads(String reason) {
        hasFailedRead |= !reads.isEmpty();
        finishReads(read -> read.result.completeExceptionally(new RefusedException(reason)));
    }

    private void finishReads(Consumer<PendingRead> finish) {
        for (PendingRead read : reads) {
            read.cancelTimeout.run();
            finish.accept(read);
        }
        reads.clear();
    }

    public void close() {
        cancelRetry.run();
        transport.close();
        failReads("The client is closed.");
    }
}
