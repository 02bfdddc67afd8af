package io.mainstay.server.trace;

import io.opentelemetry.sdk.common.CompletableResultCode;
import io.opentelemetry.sdk.resources.Resource;
import io.opentelemetry.sdk.trace.data.DelegatingSpanData;
import io.opentelemetry.sdk.trace.data.SpanData;
import io.opentelemetry.sdk.trace.export.SpanExporter;

import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.Map;
import java.util.function.Supplier;

/// Sets the `service.instance.id` of spans when they are exported, because a node without `node.id`
/// learns its name only after tracing has started.
record NodeNamingSpanExporter(SpanExporter exporter, Supplier<String> nodeName)
        implements SpanExporter {

    @Override
    public CompletableResultCode export(Collection<SpanData> spans) {
        Resource node = Resource.builder().put("service.instance.id", nodeName.get()).build();
        Map<Resource, Resource> named = new IdentityHashMap<>();
        return exporter.export(
                spans.stream()
                        .map(
                                span ->
                                        withResource(
                                                span,
                                                named.computeIfAbsent(
                                                        span.getResource(),
                                                        own -> own.merge(node))))
                        .toList());
    }

    private static SpanData withResource(SpanData span, Resource resource) {
        return new DelegatingSpanData(span) {
            @Override
            public Resource getResource() {
                return resource;
            }
        };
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
