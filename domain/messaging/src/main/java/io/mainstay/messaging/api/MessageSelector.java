package io.mainstay.messaging.api;

import io.mainstay.common.selector.Selector;
import io.mainstay.messaging.message.MessageHeaders;
import io.mainstay.messaging.message.MessageProperties;
import io.mainstay.messaging.message.StoredMessage;

import java.util.function.Supplier;

/// A JMS message selector, for a consumer or a binding. Immutable.
public final class MessageSelector {
    /// The binding argument with a selector's text. The binding routes only matching messages.
    public static final String BINDING_ARGUMENT = "x-jms-selector";

    /// The binding argument that excludes the messages whose [#ORIGIN_HEADER] has its value.
    public static final String NO_LOCAL_ARGUMENT = "x-no-local";

    /// The string header that identifies a message's publisher to [#NO_LOCAL_ARGUMENT].
    public static final String ORIGIN_HEADER = MessageHeaders.ORIGIN;

    private final Selector selector;

    private MessageSelector(Selector selector) {
        this.selector = selector;
    }

    /// @throws IllegalArgumentException with a message for the client, if the text is invalid
    public static MessageSelector parse(String text) {
        return new MessageSelector(Selector.parseJms(text));
    }

    /// @param redeliveries see [Delivery#redeliveries]
    public boolean matches(StoredMessage message, int redeliveries) {
        return matches(
                message.decodeProperties(),
                () -> JmsDestination.ofRoute(message.exchange(), message.routingKey()),
                redeliveries);
    }

    public boolean matches(
            MessageProperties message, Supplier<JmsDestination> sentTo, int redeliveries) {
        return selector.matches(
                name ->
                        switch (name) {
                            case "JMSXDeliveryCount" -> redeliveries + 1;
                            case "JMSRedelivered" -> redeliveries > 0;
                            case "JMSDestination" ->
                                    sentTo.get().original(message.headers()).qualifiedName();
                            case "JMSReplyTo" ->
                                    message.replyTo() instanceof String replyTo
                                            ? JmsDestination.ofReplyTo(replyTo).qualifiedName()
                                            : null;
                            default -> MessageHeaders.selectorValue(message, name);
                        });
    }

    /// Returns the number of conditions, to which the cost of [#matches] is proportional.
    public int predicates() {
        return selector.predicates();
    }
}
