package io.mainstay.transactions.api;

import java.util.List;

/// Addresses that messages to a topic go to. Immutable.
///
/// @param version how often it was changed
/// @param subscribers in the order in which they came, at most [MessageTopics#MAX_SUBSCRIBERS]
public record MessageTopic(String name, long version, List<Subscriber> subscribers) {

    public MessageTopic {
        subscribers = List.copyOf(subscribers);
    }

    /// @param address one that a branch of a transaction can have
    /// @param remark for people, may be empty
    public record Subscriber(String address, String remark) {}
}
