package io.mainstay.messaging.message;

import org.jspecify.annotations.Nullable;

import java.math.BigDecimal;

/// Reads the `x-delay` header: the number of milliseconds that a message waits at a delayed
/// exchange. The value is negated when the message is routed, so that a later delayed exchange does
/// not delay it again.
public final class DelayHeader {

    public static final String NAME = "x-delay";

    private DelayHeader() {}

    /// Returns the delay, or 0 if the header is absent, not positive or not a number. A fraction is
    /// truncated; a string must contain an integer.
    public static long delayMs(FieldTable headers) {
        return Math.max(0, toLong(headers.get(NAME)));
    }

    private static long toLong(@Nullable Object value) {
        return switch (value) {
            case Byte n -> n;
            case Short n -> n;
            case Integer n -> n;
            case Long n -> n;
            case Float n -> n.longValue();
            case Double n -> n.longValue();
            case BigDecimal n -> (long) n.doubleValue();
            case FieldValue.UnsignedByte(int n) -> n;
            case FieldValue.UnsignedShort(int n) -> n;
            case FieldValue.UnsignedInt(long n) -> n;
            case String text -> toLong(text);
            case null, default -> 0;
        };
    }

    private static long toLong(String text) {
        try {
            return Long.parseLong(text);
        } catch (NumberFormatException notANumber) {
            return 0;
        }
    }

    /// Returns the headers with the delay negated, for a message whose delay has elapsed. A signed
    /// integer keeps its type.
    public static FieldTable negated(FieldTable headers) {
        Object value = headers.get(NAME);
        return switch (value) {
            case Byte n -> headers.with(NAME, (byte) -n);
            case Short n -> headers.with(NAME, (short) -n);
            case Integer n -> headers.with(NAME, -n);
            case null -> headers;
            default -> headers.with(NAME, -toLong(value));
        };
    }
}
