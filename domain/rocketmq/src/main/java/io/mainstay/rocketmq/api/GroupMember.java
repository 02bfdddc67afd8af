package io.mainstay.rocketmq.api;

import io.mainstay.common.NumberedEnum;
import io.mainstay.common.codec.FieldOrder;

import java.util.Comparator;
import java.util.List;

/// A client in a consumer group or a producer group.
///
/// @param address the client's `host:port`
/// @param version RocketMQ's number of the client's release; 0 if unknown
/// @param consumeFrom RocketMQ's `ConsumeFromWhere`, or empty
/// @param subscriptions sorted by topic
@FieldOrder({
    "subscriptions",
    "clientId",
    "address",
    "language",
    "version",
    "kind",
    "isBroadcast",
    "consumeFrom"
})
public record GroupMember(
        String clientId,
        String address,
        String language,
        int version,
        Kind kind,
        boolean isBroadcast,
        String consumeFrom,
        List<Subscription> subscriptions) {
    private static final int MAX_CLIENT_ID_LENGTH = 255;

    public GroupMember {
        subscriptions =
                subscriptions.stream().sorted(Comparator.comparing(Subscription::topic)).toList();
    }

    /// @throws BrokerException if the id is invalid
    public static void checkClientId(String id) {
        if (id.isEmpty() || id.length() > MAX_CLIENT_ID_LENGTH) {
            throw BrokerException.invalid(
                    "A client id must have 1 to " + MAX_CLIENT_ID_LENGTH + " characters");
        }
    }

    public enum Kind implements NumberedEnum {
        PRODUCER(1),
        PUSH(2),
        PULL(3),
        /// A gRPC consumer, to which no queues are assigned.
        POP(4);

        private final int number;

        Kind(int number) {
            this.number = number;
        }

        @Override
        public int number() {
            return number;
        }
    }

    /// @param type `TAG` or `SQL92`
    public record Subscription(String topic, String type, String expression) {
        /// @throws BrokerException if the expression is invalid
        public MessageFilter parse() {
            try {
                return MessageFilter.parse(type, expression);
            } catch (IllegalArgumentException e) {
                throw new BrokerException(
                        BrokerException.Reason.INVALID_FILTER, String.valueOf(e.getMessage()));
            }
        }
    }
}
