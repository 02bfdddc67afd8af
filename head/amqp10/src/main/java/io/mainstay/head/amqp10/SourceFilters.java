package io.mainstay.head.amqp10;

import io.mainstay.head.amqp10.message.FieldValues;
import io.mainstay.head.amqp10.message.StreamFilter;
import io.mainstay.head.amqp10.wire.Amqp10Exception;
import io.mainstay.head.amqp10.wire.StreamOffsetDecoder;
import io.mainstay.messaging.client.ClientErrors.Kind;
import io.mainstay.messaging.client.ClientException;
import io.mainstay.messaging.jms.JmsClient;

import org.apache.qpid.protonj2.types.DescribedType;
import org.apache.qpid.protonj2.types.Symbol;
import org.apache.qpid.protonj2.types.UnknownDescribedType;
import org.apache.qpid.protonj2.types.UnsignedLong;
import org.apache.qpid.protonj2.types.messaging.Source;
import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.LongSupplier;

/// The filters of a consumer's source.
///
/// @param selector a JMS selector, or empty
/// @param streamOffset a value of the consumer argument `x-stream-offset`
record SourceFilters(
        String selector, boolean noLocal, @Nullable Object streamOffset, StreamFilter stream) {

    private static final Set<Object> SELECTOR =
            Set.of(
                    Symbol.valueOf("apache.org:selector-filter:string"),
                    UnsignedLong.valueOf(0x0000468C_00000004L));
    private static final Set<Object> NO_LOCAL =
            Set.of(
                    Symbol.valueOf("apache.org:no-local-filter:list"),
                    UnsignedLong.valueOf(0x0000468C_00000003L));
    private static final Symbol STREAM_OFFSET = Symbol.valueOf(StreamOffsetDecoder.DESCRIPTOR);

    /// Rejects a filter that would not take effect: most clients do not notice if the server's source omits it.
    static SourceFilters of(Source source, LongSupplier nowMs) throws ClientException {
        StreamFilter stream = new StreamFilter(nowMs);
        String selector = "";
        boolean noLocal = false;
        Object offset = null;
        Map<Symbol, Object> filters = source.getFilter() == null ? Map.of() : source.getFilter();
        for (Map.Entry<?, ?> entry : filters.entrySet()) {
            if (!(entry.getKey() instanceof Symbol name)) {
                throw Amqp10Exception.invalidField("The name of a filter must be a symbol");
            }
            DescribedType filter =
                    entry.getValue() instanceof DescribedType described
                            ? described
                            : new UnknownDescribedType(name, entry.getValue());
            Object descriptor = Objects.requireNonNullElse(filter.getDescriptor(), name);
            Object value = filter.getDescribed();
            if (SELECTOR.contains(descriptor)
                    && selector.isEmpty()
                    && value instanceof String text) {
                selector = checkSelector(text);
            } else if (NO_LOCAL.contains(descriptor)
                    && (value == null || value instanceof String || value.equals(List.of()))) {
                noLocal = true;
            } else if (STREAM_OFFSET.equals(descriptor)
                    && offset == null
                    && FieldValues.toField(value) instanceof Object field) {
                offset = field;
            } else if (!stream.add(descriptor, value)) {
                throw new ClientException(
                        Kind.UNSUPPORTED,
                        "Filter '%s' is not supported (allowed: one JMS selector, no-local, %s, stream filters)"
                                .formatted(name, STREAM_OFFSET));
            }
        }
        return new SourceFilters(selector, noLocal, offset, stream);
    }

    private static String checkSelector(String text) throws ClientException {
        if (text.isBlank()) {
            return "";
        }
        try {
            JmsClient.checkSelector(text);
            return text;
        } catch (ClientException invalid) {
            throw Amqp10Exception.invalidField(invalid.getMessage());
        }
    }
}
