package io.mainstay.server.trace;

import io.opentelemetry.api.trace.Span;
import io.opentelemetry.api.trace.SpanBuilder;
import io.opentelemetry.api.trace.SpanKind;
import io.opentelemetry.api.trace.Tracer;
import io.opentelemetry.api.trace.propagation.W3CTraceContextPropagator;
import io.opentelemetry.context.Context;
import io.opentelemetry.context.propagation.TextMapGetter;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.ThreadLocalRandom;

/// Decides what is traced, and starts spans. Thread-safe.
///
/// The sampled flag of a `traceparent` header decides. If the header is missing or malformed,
/// random sampling applies, which is off by default. For most messages the cost is one header
/// lookup.
final class SpanSampler {

    private static final String PARENT = "traceparent";

    /// The length of a version 00 header. The lowest bit of its last character is the sampled flag.
    private static final int PARENT_LENGTH = 55;

    private static final W3CTraceContextPropagator W3C = W3CTraceContextPropagator.getInstance();

    private final Tracer tracer;
    private final double ratio;
    private final SpanBudget budget;

    /// @param ratio the sampling ratio for requests without a parent, 0 to 1
    SpanSampler(Tracer tracer, double ratio, SpanBudget budget) {
        this.tracer = tracer;
        this.ratio = ratio;
        this.budget = budget;
    }

    /// Returns the parent context from `carrier`; the root context if it is sampled and has no
    /// parent; `null` if it is not sampled.
    <C> @Nullable Context parent(C carrier, TextMapGetter<C> getter) {
        String parent = getter.get(carrier, PARENT);
        if (parent != null) {
            if (isUnsampled(parent)) {
                return null;
            }
            Context context = W3C.extract(Context.root(), carrier, getter);
            var remote = Span.fromContext(context).getSpanContext();
            if (remote.isValid()) {
                return remote.isSampled() ? context : null;
            }
        }
        // The random source needs no seed, because no stored state depends on it.
        return ratio > 0 && ThreadLocalRandom.current().nextDouble() < ratio
                ? Context.root()
                : null;
    }

    /// Whether the header is version 00 without the sampled flag, the common case at low sampling
    /// rates. Does not parse the rest.
    private static boolean isUnsampled(String parent) {
        return parent.length() == PARENT_LENGTH
                && parent.startsWith("00-")
                && (Character.digit(parent.charAt(PARENT_LENGTH - 1), 16) & 1) == 0;
    }

    SpanBuilder spanBuilder(String name, SpanKind kind, Context parent) {
        return tracer.spanBuilder(name).setParent(parent).setSpanKind(kind);
    }

    /// @return `null` if too many spans are pending
    @Nullable Span start(SpanBuilder builder) {
        return budget.tryAcquire() ? builder.startSpan() : null;
    }

    /// Returns the number of spans that were not started because too many were pending.
    long rejected() {
        return budget.rejected();
    }
}
