package io.mainstay.transactions.api;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;

import java.util.List;

/// A topic for transactional messages, with the addresses that receive them. Immutable.
///
/// @param version the number of changes so far
/// @param subscribers in order of subscription; at most [MessageTopics#MAX_SUBSCRIBERS]
@Encoded
public record MessageTopic(String name, long version, List<Subscriber> subscribers) {

    public static final FieldCodec<MessageTopic> CODEC = FieldCodec.of(MessageTopic.class);

    public MessageTopic {
        subscribers = List.copyOf(subscribers);
    }

    /// @param address any address that is valid for a transaction branch
    /// @param remark a free-form comment; may be empty
    public record Subscriber(String address, String remark) {}
}
