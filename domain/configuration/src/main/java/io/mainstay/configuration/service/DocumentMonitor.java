package io.mainstay.configuration.service;

import io.mainstay.common.HealthChecks;
import io.mainstay.common.MetricRegistry;
import io.mainstay.common.MetricRegistry.Metric;
import io.mainstay.common.NamespaceName;
import io.mainstay.configuration.view.DocumentView;

import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/// The metrics and the health check of documents. Thread-safe.
final class DocumentMonitor {
    private static final int WARNING_PERCENT = 90;

    private final Supplier<DocumentView> views;
    private final DocumentListenerTable listeners;
    private final LongSupplier maxBytes;
    private final LongAdder reads = new LongAdder();
    private final LongAdder staleReads = new LongAdder();
    private final LongAdder writes = new LongAdder();
    private final LongAdder failedWrites = new LongAdder();

    DocumentMonitor(
            Supplier<DocumentView> views, DocumentListenerTable listeners, LongSupplier maxBytes) {
        this.views = views;
        this.listeners = listeners;
        this.maxBytes = maxBytes;
    }

    void onRead(boolean isCurrent) {
        reads.increment();
        if (!isCurrent) {
            staleReads.increment();
        }
    }

    void onWrite(boolean succeeded) {
        writes.increment();
        if (!succeeded) {
            failedWrites.increment();
        }
    }

    void registerCheck(HealthChecks checks) {
        checks.addNodeCheck(
                "documents-near-limit",
                "Documents are near their size limit, above which writes that add data are rejected",
                "Delete unused documents ('mainstay document list' lists them), or raise documents.max-bytes and the heap.",
                () -> {
                    long percent = 100 * views.get().bytes() / maxBytes.getAsLong();
                    return percent < WARNING_PERCENT ? List.of() : List.of(percent + " % used");
                });
    }

    void registerMetrics(MetricRegistry meters) {
        meters.gauges(
                Metric.of("mainstay.documents.stored", "Configuration documents"),
                this::collectCounts);
        meters.gauge(
                Metric.of(
                                "mainstay.documents.size",
                                "Estimated heap of the current versions of documents")
                        .withUnit("bytes"),
                () -> views.get().bytes());
        meters.gauge(
                Metric.of(
                                "mainstay.documents.limit",
                                "Max estimated heap of the current versions of documents")
                        .withUnit("bytes"),
                maxBytes::getAsLong);
        meters.gauge(
                Metric.of(
                                "mainstay.documents.history.size",
                                "Estimated heap of the past versions of documents")
                        .withUnit("bytes"),
                () -> views.get().historyBytes());
        meters.gauge(
                Metric.of(
                        "mainstay.documents.listeners",
                        "Listeners on this node, counted once per document and client"),
                listeners::size);
        meters.counter(
                Metric.of(
                        "mainstay.documents.notifications",
                        "Change notifications for listeners on this node"),
                listeners::notifications);
        meters.counter(
                Metric.of("mainstay.documents.reads", "Reads of documents on this node"),
                reads::sum);
        meters.counter(
                Metric.of(
                        "mainstay.documents.stale.reads",
                        "Reads of documents that no majority confirmed"),
                staleReads::sum);
        meters.counter(
                Metric.of("mainstay.documents.writes", "Writes of documents through this node"),
                writes::sum);
        meters.counter(
                Metric.of(
                        "mainstay.documents.failed.writes",
                        "Writes of documents that were rejected or have an unknown result"),
                failedWrites::sum);
    }

    private void collectCounts(BiConsumer<Map<String, String>, Number> series) {
        Map<String, Integer> counts = views.get().counts();
        counts.putIfAbsent(NamespaceName.DEFAULT, 0);
        counts.forEach(
                (namespace, count) ->
                        series.accept(Map.of(MetricRegistry.NAMESPACE_LABEL, namespace), count));
    }
}
