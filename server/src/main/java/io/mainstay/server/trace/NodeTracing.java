package io.mainstay.server.trace;

import io.grpc.ServerStreamTracer;
import io.mainstay.messaging.api.MessageSpanFactory;
import io.opentelemetry.api.common.AttributeKey;
import io.opentelemetry.exporter.otlp.http.trace.OtlpHttpSpanExporter;
import io.opentelemetry.sdk.common.export.RetryPolicy;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.SdkTracerProvider;
import io.opentelemetry.sdk.trace.SpanLimits;
import io.opentelemetry.sdk.trace.export.BatchSpanProcessor;
import io.opentelemetry.sdk.trace.samplers.Sampler;
import io.vertx.core.spi.VertxMetricsFactory;

import java.net.URI;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.logging.Level;
import java.util.logging.Logger;

/// Exports the node's traces to a collector by OTLP over HTTP.
///
/// [SpanSampler] makes the sampling decision when a message or request arrives. Finished spans wait
/// in a queue for a dedicated export thread. No other thread ever waits for the collector: if it is
/// slow or down, spans are dropped and counted.
public final class NodeTracing implements AutoCloseable {

    private static final String NAME = "io.mainstay";
    private static final Duration EXPORT_DELAY = Duration.ofSeconds(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration RETRY_BACKOFF = Duration.ofMillis(500);
    private static final int BATCH_SPANS = 512;

    /// Limits attribute values, which may come from untrusted clients.
    private static final int MAX_ATTRIBUTE_LENGTH = 1_024;

    private static final long CLOSE_TIMEOUT_SECONDS = 2;

    /// The OTLP exporter logs every failure, whereas [CountingSpanExporter] logs once. The field
    /// keeps a strong reference, because the JDK forgets the level of an unreferenced logger.
    private static final Logger EXPORTERS_LOG = Logger.getLogger("io.opentelemetry.exporter");

    static {
        EXPORTERS_LOG.setLevel(Level.OFF);
    }

    private final SdkTracerProvider provider;
    private final SpanSampler sampler;
    private final CountingSpanExporter exporter;

    private NodeTracing(
            SdkTracerProvider provider, SpanSampler sampler, CountingSpanExporter exporter) {
        this.provider = provider;
        this.sampler = sampler;
        this.exporter = exporter;
    }

    /// Starts tracing. Does not contact the collector before the first span.
    ///
    /// @param endpoint the collector's http or https URL; the default path is `/v1/traces`
    /// @param ratio the sampling ratio for messages and requests without a `traceparent`, 0 to 1
    /// @param maxSpans the limit of spans that are open or waiting for export
    /// @param node the node's name
    public static NodeTracing start(
            String endpoint, double ratio, int maxSpans, Supplier<String> node, String version) {
        SpanBudget budget = new SpanBudget(maxSpans);
        String url = url(endpoint);
        CountingSpanExporter exporter =
                new CountingSpanExporter(
                        OtlpHttpSpanExporter.builder()
                                .setEndpoint(url)
                                .setTimeout(TIMEOUT)
                                .setConnectTimeout(TIMEOUT)
                                .setRetryPolicy(
                                        RetryPolicy.builder()
                                                .setMaxAttempts(3)
                                                .setInitialBackoff(RETRY_BACKOFF)
                                                .build())
                                .build(),
                        url,
                        budget);
        SdkTracerProvider provider =
                SdkTracerProvider.builder()
                        .setResource(
                                Resource.getDefault().toBuilder()
                                        .put(AttributeKey.stringKey("service.name"), "mainstay")
                                        .put(AttributeKey.stringKey("service.version"), version)
                                        .build())
                        // Every span that gets here is already sampled.
                        .setSampler(Sampler.alwaysOn())
                        .setSpanLimits(
                                SpanLimits.builder()
                                        .setMaxAttributeValueLength(MAX_ATTRIBUTE_LENGTH)
                                        .build())
                        .addSpanProcessor(
                                BatchSpanProcessor.builder(
                                                new NodeNamingSpanExporter(exporter, node))
                                        .setScheduleDelay(EXPORT_DELAY)
                                        .setExporterTimeout(TIMEOUT)
                                        // The span budget is the effective limit, so that no span
                                        // is dropped uncounted.
                                        .setMaxQueueSize(Math.max(maxSpans, BATCH_SPANS))
                                        .setMaxExportBatchSize(BATCH_SPANS)
                                        .build())
                        .build();
        return new NodeTracing(
                provider, new SpanSampler(provider.get(NAME, version), ratio, budget), exporter);
    }

    static String url(String endpoint) {
        String path = URI.create(endpoint).getPath();
        if (path == null || path.isEmpty()) {
            return endpoint + "/v1/traces";
        }
        return path.equals("/") ? endpoint + "v1/traces" : endpoint;
    }

    public MessageSpanFactory messageTracer() {
        return new MessageTracer(sampler);
    }

    /// Returns the tracer for gRPC calls with one request.
    public ServerStreamTracer.Factory grpcTracer() {
        return new GrpcCallTracer(sampler);
    }

    /// Returns the tracer for the event loops of the HTTP heads.
    public VertxMetricsFactory requestTracer() {
        return new HttpRequestTracer(sampler);
    }

    /// Returns the number of spans that the collector has accepted.
    public long sent() {
        return exporter.sent();
    }

    /// Returns the number of spans that were not started because too many were pending, plus those
    /// whose export failed.
    public long lost() {
        return sampler.rejected() + exporter.lost();
    }

    /// Flushes the pending spans, for at most 2 seconds.
    @Override
    public void close() {
        provider.shutdown().join(CLOSE_TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }
}
