package io.mainstay.server.trace;

import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SpanExporter;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Collection;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;

/// Wraps the exporter to count sent and lost spans. Logs once when exports start failing, and once
/// when they recover.
final class CountingSpanExporter implements SpanExporter {

    private static final Logger LOG = LoggerFactory.getLogger(CountingSpanExporter.class);

    private final SpanExporter exporter;
    private final String url;
    private final SpanBudget budget;
    private final LongAdder sent = new LongAdder();
    private final LongAdder lost = new LongAdder();
    private final AtomicBoolean failing = new AtomicBoolean();

    CountingSpanExporter(SpanExporter exporter, String url, SpanBudget budget) {
        this.exporter = exporter;
        this.url = url;
        this.budget = budget;
    }

    @Override
    public CompletableResultCode export(Collection<SpanData> spans) {
        int count = spans.size();
        CompletableResultCode result = exporter.export(spans);
        return result.whenComplete(() -> onExportCompleted(count, result));
    }

    private void onExportCompleted(int count, CompletableResultCode result) {
        budget.release(count);
        if (result.isSuccess()) {
            sent.add(count);
            if (failing.compareAndSet(true, false)) {
                LOG.info("Trace collector {} accepts spans again; {} spans were lost", url, lost());
            }
        } else {
            lost.add(count);
            if (failing.compareAndSet(false, true)) {
                LOG.warn(
                        "Cannot export spans to trace collector {}: {}. Spans are dropped until it recovers; nothing else is affected",
                        url,
                        result.getFailureThrowable() == null
                                ? "unknown reason"
                                : result.getFailureThrowable().toString());
            }
        }
    }

    long sent() {
        return sent.sum();
    }

    long lost() {
        return lost.sum();
    }

    @Override
    public CompletableResultCode flush() {
        return exporter.flush();
    }

    @Override
    public CompletableResultCode shutdown() {
        return exporter.shutdown();
    }
}
