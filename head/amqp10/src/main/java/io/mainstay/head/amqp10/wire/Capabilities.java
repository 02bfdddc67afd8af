package io.mainstay.head.amqp10.wire;

import org.apache.qpid.protonj2.types.Symbol;
import org.jspecify.annotations.Nullable;

import java.util.Arrays;

/// The capabilities that this server offers or interprets.
public final class Capabilities {

    public static final Symbol ANONYMOUS_RELAY = Symbol.valueOf("ANONYMOUS-RELAY");
    public static final Symbol LINK_PAIR = Symbol.valueOf("LINK_PAIR_V1_0");
    public static final Symbol DELAYED_DELIVERY = Symbol.valueOf("DELAYED_DELIVERY");
    public static final Symbol SHARED_SUBSCRIPTIONS = Symbol.valueOf("SHARED-SUBS");
    public static final Symbol SOLE_CONNECTION = Symbol.valueOf("sole-connection-for-container");

    /// Marks the source of a subscription that has several consumers.
    public static final Symbol SHARED = Symbol.valueOf("shared");

    /// Marks a subscription whose name is not scoped by the container id.
    public static final Symbol GLOBAL = Symbol.valueOf("global");

    private Capabilities() {}

    public static boolean contains(Symbol @Nullable [] capabilities, Symbol wanted) {
        return capabilities != null && Arrays.asList(capabilities).contains(wanted);
    }
}
