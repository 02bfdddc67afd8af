package io.mainstay.messaging.api;

import io.mainstay.messaging.message.FieldTable;

import org.jspecify.annotations.Nullable;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;

/// An immutable snapshot of one virtual host. Its exchanges include the default exchange, which has
/// the empty name.
public interface VhostView {

    String name();

    VhostProfile profile();

    default String description() {
        return profile().description();
    }

    /// Distinguishes a virtual host from earlier ones with the same name. It is 0 for the initial
    /// virtual host, and for those created by a version that did not record it.
    long incarnation();

    @Nullable ExchangeView exchange(String name);

    @Nullable QueueView queue(String name);

    /// Sorted by name.
    Collection<ExchangeView> exchanges();

    /// Sorted by name.
    Collection<QueueView> queues();

    /// The internal queues of delayed exchanges, in no particular order. They are not included in
    /// [#queues].
    Collection<QueueView> delayQueues();

    /// Reports the queues, including delay queues, that differ from an earlier view of this virtual
    /// host. The cost grows with the number of changes, not the number of queues. An unchanged
    /// queue may be reported as both removed and added.
    void diffQueues(VhostView before, Consumer<QueueView> removed, Consumer<QueueView> added);

    /// All bindings, except the implicit ones of the default exchange.
    List<BindingView> bindings();

    /// The bindings whose source is the exchange.
    List<BindingView> bindingsFrom(String exchange);

    /// The bindings whose destination is the queue or exchange.
    List<BindingView> bindingsTo(String destination, boolean toExchange);

    List<PolicyView> policies();

    default @Nullable PolicyView policy(String name, boolean operator) {
        return policies().stream()
                .filter(policy -> policy.name().equals(name) && policy.operator() == operator)
                .findFirst()
                .orElse(null);
    }

    /// The configured limits, in enum order. A negative value means no limit.
    Map<VhostLimit, Long> limits();

    /// Returns the limit, or [Long#MAX_VALUE] if there is none.
    default long effectiveLimit(VhostLimit limit) {
        long configured = limits().getOrDefault(limit, -1L);
        return configured < 0 ? Long.MAX_VALUE : configured;
    }

    /// Collects the distinct queues that a message is routed to, following exchange-to-exchange
    /// bindings and alternate exchanges. At a delayed exchange, a message with a positive `x-delay`
    /// header is routed only to the exchange's delay queue. Never throws because of client input.
    ///
    /// @param exchange must exist
    /// @param headers the message's headers, read only if an exchange on the route needs them; a
    ///     [RoutedMessage] also supplies properties
    /// @param into receives the queues that it does not contain yet; it is not cleared
    void route(
            ExchangeView exchange,
            String routingKey,
            Supplier<FieldTable> headers,
            Collection<QueueView> into);

    /// Routes a message with several routing keys, such as those added by CC and BCC. Each exchange
    /// on the route evaluates all keys, and uses its alternate exchange only if none of them
    /// matches.
    void route(
            ExchangeView exchange,
            List<String> routingKeys,
            Supplier<FieldTable> headers,
            Collection<QueueView> into);
}
