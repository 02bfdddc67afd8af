package io.mainstay.head.amqp10.message;

import io.mainstay.head.amqp10.wire.Capabilities;
import io.mainstay.messaging.api.JmsDestination;

import org.apache.qpid.protonj2.types.Symbol;
import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

/// The type of a JMS destination, as a terminus capability and as a message annotation.
public enum JmsNodeType {
    QUEUE(0, "queue", JmsDestination.Kind.QUEUE),
    TOPIC(1, "topic", JmsDestination.Kind.TOPIC),
    TEMPORARY_QUEUE(2, "temporary-queue", JmsDestination.Kind.TEMP_QUEUE),
    TEMPORARY_TOPIC(3, "temporary-topic", JmsDestination.Kind.TEMP_TOPIC);

    static final String TO_ANNOTATION = "x-opt-jms-dest";
    static final String REPLY_TO_ANNOTATION = "x-opt-jms-reply-to";

    private static final List<JmsNodeType> ALL = List.of(values());

    private final byte annotation;
    private final String capability;
    private final JmsDestination.Kind kind;

    JmsNodeType(int annotation, String capability, JmsDestination.Kind kind) {
        this.annotation = (byte) annotation;
        this.capability = capability;
        this.kind = kind;
    }

    public static @Nullable JmsNodeType ofCapabilities(Symbol @Nullable [] capabilities) {
        return find(type -> Capabilities.contains(capabilities, type.capability()));
    }

    static @Nullable JmsNodeType ofAnnotation(@Nullable Object value) {
        return value instanceof Byte number ? find(type -> type.annotation == number) : null;
    }

    static byte annotationOf(JmsDestination destination) {
        return Objects.requireNonNull(find(type -> type.kind == destination.kind())).annotation;
    }

    private static @Nullable JmsNodeType find(Predicate<JmsNodeType> condition) {
        for (JmsNodeType type : ALL) {
            if (condition.test(type)) {
                return type;
            }
        }
        return null;
    }

    public Symbol capability() {
        return Symbol.valueOf(capability);
    }

    /// The address of a temporary destination is the name of its queue, so it needs no type.
    public JmsDestination destination(String address) {
        JmsDestination named = JmsDestination.ofQueue(address);
        return named.isTemporary() ? named : new JmsDestination(kind, address);
    }
}
