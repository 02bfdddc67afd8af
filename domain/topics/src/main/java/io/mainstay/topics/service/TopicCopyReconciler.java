package io.mainstay.topics.service;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.common.QualifiedName;
import io.mainstay.messaging.api.TopicRecordAccess.Entry;
import io.mainstay.messaging.api.TopicRecordAccess.Header;
import io.mainstay.messaging.api.TopicRecordAccess.ReadResult;
import io.mainstay.topics.api.TopicCopy;
import io.mainstay.topics.api.TopicSetting;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.api.TopicsView;
import io.mainstay.topics.stream.TopicStreamAdapter;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;

/// Keeps the [TopicCopy] records in step with the topics.
///
/// It removes those of deleted topics. It also reads all retry and dead letter topics once, because
/// 0.4.0 recorded no sources; each of their records names its own in a header. Thread-safe.
final class TopicCopyReconciler {

    private static final Logger LOG = LoggerFactory.getLogger(TopicCopyReconciler.class);

    private static final int READ_BYTES = 1 << 20;
    private static final int MAX_REMOVALS = 1_000;
    private static final String ROCKETMQ_SOURCE = "RETRY_TOPIC";
    private static final String SHARE_GROUP_SOURCE = "__dlq.errors.topic";

    private final AclService acls;
    private final TopicStore store;
    private final TopicStreamAdapter reader;
    private final Executor workers;
    private final BooleanSupplier isActive;
    private final AtomicBoolean isScanning = new AtomicBoolean();

    /// The next offset to scan, by partition id; [Long#MAX_VALUE] once it is done. Guarded by `isScanning`.
    private final Map<Long, Long> positions = new HashMap<>();

    /// @param isActive whether this node leads `meta`, and the cluster records copies
    TopicCopyReconciler(
            AclService acls,
            TopicStore store,
            TopicStreamAdapter reader,
            Executor workers,
            BooleanSupplier isActive) {
        this.workers = workers;
        this.acls = acls;
        this.store = store;
        this.reader = reader;
        this.isActive = isActive;
    }

    /// Call it periodically. A step that fails is repeated.
    void tick() {
        if (!isActive.getAsBoolean()) {
            return;
        }
        removeUnused();
        if (!acls.isScanned() && isScanning.compareAndSet(false, true)) {
            Queue<Partition> pending = new ArrayDeque<>();
            for (TopicView topic : store.topics().all()) {
                for (int i = 0; holdsCopies(topic) && i < topic.partitions(); i++) {
                    pending.add(new Partition(topic, i));
                }
            }
            if (pending.isEmpty()) {
                isScanning.set(false);
            } else {
                scan(pending, true);
            }
        }
    }

    /// A deleted topic's sources stay as long as an existing topic holds copies of its records.
    private void removeUnused() {
        // Read before the topics, which then include each that the copies name.
        Set<TopicCopy> copies = acls.current().copies();
        TopicsView topics = store.topics();
        Map<String, List<TopicCopy>> unused = new HashMap<>();
        Queue<TopicCopy> used = new ArrayDeque<>();
        for (TopicCopy copy : copies) {
            if (topics.topic(copy.number()) == null) {
                unused.computeIfAbsent(copy.topic(), _ -> new ArrayList<>()).add(copy);
            } else {
                used.add(copy);
            }
        }
        while (!unused.isEmpty() && used.poll() instanceof TopicCopy copy) {
            String source =
                    QualifiedName.of(QualifiedName.namespaceOf(copy.topic()), copy.source());
            used.addAll(unused.getOrDefault(source, List.of()));
            unused.remove(source);
        }
        if (!unused.isEmpty()) {
            var _ =
                    acls.removeCopies(
                            unused.values().stream()
                                    .flatMap(List::stream)
                                    .limit(MAX_REMOVALS)
                                    .toList());
        }
    }

    private static boolean holdsCopies(TopicView topic) {
        return !TopicCopy.groupOf(topic.name()).isEmpty()
                || topic.setting(TopicSetting.DEAD_LETTER_ENABLE).equals("true");
    }

    private record Partition(TopicView topic, int index) {}

    /// Reads one piece after the other. An unavailable partition does not delay the others.
    private void scan(Queue<Partition> pending, boolean isComplete) {
        while (!pending.isEmpty() && positionOf(pending.element()) == Long.MAX_VALUE) {
            pending.remove();
        }
        Partition partition = pending.peek();
        if (partition == null) {
            var _ =
                    (isComplete ? acls.completeScan() : CompletableFuture.allOf())
                            .whenComplete((_, _) -> isScanning.set(false));
            return;
        }
        CompletableFuture<ReadResult> read = new CompletableFuture<>();
        reader.readDespiteAcls(
                partition.topic(),
                partition.index(),
                positionOf(partition),
                READ_BYTES,
                read::complete);
        var _ =
                read.thenCompose(result -> record(partition, result))
                        .whenCompleteAsync(
                                (isRecorded, _) -> {
                                    boolean hasFailed = !Boolean.TRUE.equals(isRecorded);
                                    if (hasFailed) {
                                        pending.remove();
                                    }
                                    scan(pending, isComplete && !hasFailed);
                                },
                                workers);
    }

    private long positionOf(Partition partition) {
        return positions.getOrDefault(partition.topic().partitionId(partition.index()), 0L);
    }

    private CompletableFuture<Boolean> record(Partition partition, ReadResult result) {
        TopicView topic = partition.topic();
        if (!result.error().isEmpty()) {
            LOG.warn(
                    "Cannot find the sources of topic '{}' in namespace '{}', will retry: {}",
                    topic.name(),
                    topic.namespace(),
                    result.error());
            return CompletableFuture.completedFuture(false);
        }
        Set<String> sources = new HashSet<>();
        result.records().forEach(entry -> addSources(entry, sources));
        sources.removeIf(
                source ->
                        store.topics().in(topic.namespace()).topic(source) == null
                                && !acls.current().in(topic.namespace()).isProtected(source));
        long next =
                result.nextOffset() > positionOf(partition) ? result.nextOffset() : Long.MAX_VALUE;
        return acls.addSources(topic, sources)
                .thenApply(
                        outcome -> {
                            if (outcome.isApplied()) {
                                positions.put(topic.partitionId(partition.index()), next);
                            }
                            return outcome.isApplied();
                        });
    }

    private static void addSources(Entry entry, Set<String> sources) {
        for (Header header : entry.headers()) {
            byte[] value = header.value();
            if (value != null && header.name().equals(ROCKETMQ_SOURCE)) {
                sources.add(TopicCopy.storedName(new String(value, UTF_8)));
            } else if (value != null && header.name().equals(SHARE_GROUP_SOURCE)) {
                sources.add(new String(value, UTF_8));
            }
        }
    }
}
