package io.mainstay.head.rocketmq.admin;

import static io.mainstay.rocketmq.admin.BrokerAdmin.await;

import io.mainstay.head.rocketmq.wire.RemotingCommand;
import io.mainstay.head.rocketmq.wire.ResponseCode;
import io.mainstay.rocketmq.admin.MessageLookup;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;

/// Finds messages by key and by id.
final class MessageQueryHandlers {

    private static final Logger LOG = LoggerFactory.getLogger(MessageQueryHandlers.class);

    /// Clients wait 18 s.
    private static final Duration SEARCH_TIMEOUT = Duration.ofSeconds(12);

    private MessageQueryHandlers() {}

    static RemotingCommand findByKey(AdminCall call) {
        RemotingCommand request = call.request();
        if (!call.isPrimary()) {
            return RemotingCommand.error(
                    ResponseCode.QUERY_NOT_FOUND,
                    "The broker at " + call.primary() + " searches all queues");
        }
        MessageLookup lookup = new MessageLookup(call.admin(), SEARCH_TIMEOUT);
        MessageLookup.Result found =
                lookup.find(
                        request.text("topic"),
                        request.text("key"),
                        request.number("beginTimestamp"),
                        request.number("endTimestamp"),
                        request.integer("maxNum"));
        boolean isExpired = lookup.isExpired();
        if (isExpired && found.searchedToMs() instanceof Long reachedMs) {
            // Clients show neither an error nor that a result is partial.
            LOG.warn(
                    "A RocketMQ lookup by key timed out in topic '{}', and may miss messages before {}: repeat it when the key index has caught up",
                    request.text("topic"),
                    Instant.ofEpochMilli(reachedMs));
        }
        if (found.messages().isEmpty()) {
            return found.searchedToMs() instanceof Long reached
                    ? RemotingCommand.error(
                            ResponseCode.SYSTEM_ERROR,
                            "The search timed out at "
                                    + Instant.ofEpochMilli(reached)
                                    + "; narrow its time range")
                    : RemotingCommand.error(
                            ResponseCode.QUERY_NOT_FOUND, "No message has this key");
        }
        return RemotingCommand.of(
                ResponseCode.SUCCESS,
                Map.of(
                        "indexLastUpdateTimestamp",
                        String.valueOf(
                                indexedToMs(found, isExpired, call.admin().clock().wallMs())),
                        "indexLastUpdatePhyoffset",
                        "0"),
                call.encode(found.messages().reversed()));
    }

    /// Returns the time up to which the result is complete. A search runs from the newest message
    /// back, so one that timed out has no such time.
    static long indexedToMs(MessageLookup.Result found, boolean isExpired, long nowMs) {
        return isExpired && found.searchedToMs() != null ? 0 : nowMs;
    }

    static RemotingCommand findById(AdminCall call) {
        return RemotingCommand.success(
                call.encode(List.of(await(call.user().message(call.request().number("offset"))))));
    }
}
