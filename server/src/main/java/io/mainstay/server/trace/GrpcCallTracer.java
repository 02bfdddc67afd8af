package io.mainstay.server.trace;

import io.grpc.Metadata;
import io.grpc.ServerStreamTracer;
import io.grpc.Status;
import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.StatusCode;
import io.opentelemetry.context.propagation.TextMapGetter;

import org.jspecify.annotations.Nullable;

import java.util.List;

/// Creates spans for gRPC calls, following the OpenTelemetry RPC conventions.
final class GrpcCallTracer extends ServerStreamTracer.Factory {
    private static final ServerStreamTracer NOT_SAMPLED = new ServerStreamTracer() {};

    private final SpanSampler sampler;

    GrpcCallTracer(SpanSampler sampler) {
        this.sampler = sampler;
    }

    @Override
    public ServerStreamTracer newServerStreamTracer(String method, Metadata headers) {
        var parent = sampler.parent(headers, MetadataGetter.GETTER);
        Span span =
                parent == null
                        ? null
                        : sampler.start(
                                sampler.spanBuilder("_OTHER", SpanKind.SERVER, parent)
                                        .setAttribute("rpc.system", "grpc"));
        if (span == null) {
            return NOT_SAMPLED;
        }
        return new ServerStreamTracer() {
            /// Runs only for a known method, so untrusted clients cannot choose span names.
            @Override
            public void serverCallStarted(ServerCallInfo<?, ?> call) {
                span.updateName(method);
            }

            @Override
            public void streamClosed(Status status) {
                span.setAttribute("rpc.grpc.status_code", status.getCode().value());
                switch (status.getCode()) {
                    case UNKNOWN, DEADLINE_EXCEEDED, UNIMPLEMENTED, INTERNAL, UNAVAILABLE ->
                            span.setStatus(StatusCode.ERROR);
                    default -> {}
                }
                span.end();
            }
        };
    }

    private enum MetadataGetter implements TextMapGetter<Metadata> {
        GETTER;

        @Override
        public Iterable<String> keys(Metadata headers) {
            return List.of();
        }

        @Override
        public @Nullable String get(@Nullable Metadata headers, String name) {
            return headers == null
                    ? null
                    : headers.get(Metadata.Key.of(name, Metadata.ASCII_STRING_MARSHALLER));
        }
    }
}
