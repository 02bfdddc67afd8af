package io.mainstay.head.rocketmq.client;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mainstay.head.base.traffic.FlowKind;
import io.mainstay.head.rocketmq.remoting.RemotingCall;
import io.mainstay.head.rocketmq.remoting.RemotingConnection;
import io.mainstay.head.rocketmq.wire.MessageCodec;
import io.mainstay.head.rocketmq.wire.RemotingCommand;
import io.mainstay.head.rocketmq.wire.ResponseCode;
import io.mainstay.rocketmq.api.GroupMember;
import io.mainstay.rocketmq.api.MessageFilter;
import io.mainstay.rocketmq.api.PullRequest;
import io.mainstay.rocketmq.api.PullResult;
import io.mainstay.rocketmq.broker.ConsumerOffset;
import io.mainstay.rocketmq.broker.ConsumerPull;
import io.mainstay.topics.api.KafkaAcl;
import io.mainstay.topics.api.TopicView;

import org.jspecify.annotations.Nullable;

import java.net.InetSocketAddress;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;

/// Handles the pulls of push, pull and lite-pull consumers.
final class PullHandler {
    private static final int HAS_COMMIT = 1;
    private static final int MAY_WAIT = 2;
    private static final int HAS_SUBSCRIPTION = 4;

    private PullHandler() {}

    static CompletableFuture<RemotingCommand> pull(RemotingCall call) {
        RemotingCommand request = call.request();
        String group = request.text("consumerGroup");
        CompletableFuture<TopicView> found =
                call.session().topic(KafkaAcl.READ, request.text("topic"));
        ConsumerState state = ConsumerState.of(call, group);
        MessageFilter filter = filterOf(request, state);
        if (filter == null) {
            return completedFuture(
                    RemotingCommand.error(
                            ResponseCode.SUBSCRIPTION_NOT_LATEST,
                            "The pull's filter is not that of the consumer's latest heartbeat"));
        }
        return call.offset(group, found).thenCompose(own -> pull(call, own, state, filter));
    }

    /// A push consumer sends its filter only in heartbeats. Clients check tags again, so they can do without a tag filter. Returns `null` if another filter is not known, or if the pull is for a filter that the latest heartbeat has replaced.
    private static @Nullable MessageFilter filterOf(RemotingCommand request, ConsumerState state) {
        String topic = request.text("topic");
        String type = request.text("expressionType", MessageFilter.TAG);
        ConsumerState.Filter known = state.filters.get(topic);
        ConsumerState.Filter replaced = known == null ? null : known.replaced();
        if ((request.integer("sysFlag") & HAS_SUBSCRIPTION) != 0) {
            MessageFilter sent =
                    new GroupMember.Subscription(topic, type, request.text("subscription", "*"))
                            .parse();
            return replaced != null && replaced.filter().equals(sent) ? null : sent;
        }
        long version = request.number("subVersion", 0);
        if (known != null && known.version() >= version) {
            return replaced != null && replaced.version() == version && version < known.version()
                    ? null
                    : known.filter();
        }
        return type.isEmpty() || type.equals(MessageFilter.TAG) ? MessageFilter.ALL : null;
    }

    private static CompletableFuture<RemotingCommand> pull(
            RemotingCall call, ConsumerOffset own, ConsumerState state, MessageFilter filter) {
        TopicView topic = own.topic();
        RemotingCommand request = call.request();
        RemotingConnection connection = call.connection();
        int flags = request.integer("sysFlag");
        int queue = request.integer("queueId");
        long offset = request.number("queueOffset");
        long commit = (flags & HAS_COMMIT) == 0 ? -1 : request.number("commitOffset");
        if (commit >= 0 && !state.skipsCommit(topic.partitionId(queue), commit)) {
            own.commitLater(commit);
        }
        PullRequest pull =
                new PullRequest(
                        topic,
                        queue,
                        offset,
                        Math.min(
                                request.integer("maxMsgNums"),
                                call.session().settings().maxPullMessages()),
                        request.integer("maxMsgBytes", Integer.MAX_VALUE),
                        filter,
                        (flags & MAY_WAIT) == 0 ? 0 : request.number("suspendTimeoutMillis"));
        return new ConsumerPull(own, pull, state.isOrderly)
                .run(connection.reads().throttleUntil(call.responded()), connection::cancelOnClose)
                .exceptionallyCompose(
                        failure ->
                                failure.getCause() instanceof CancellationException
                                        ? completedFuture(
                                                new PullResult(
                                                        PullResult.Status.NO_NEW_MESSAGE,
                                                        List.of(),
                                                        offset,
                                                        0,
                                                        offset))
                                        : CompletableFuture.failedFuture(failure))
                .thenApply(
                        result -> {
                            if (!result.messages().isEmpty()) {
                                connection
                                        .traffic()
                                        .flow(FlowKind.TOPIC_READ, topic.name())
                                        .add(result.messages().size());
                            }
                            return responseOf(result, offset, connection.storeHost());
                        });
    }

    private static RemotingCommand responseOf(
            PullResult result, long offset, InetSocketAddress storeHost) {
        int code =
                switch (result.status()) {
                    case FOUND -> ResponseCode.SUCCESS;
                    case NO_NEW_MESSAGE -> ResponseCode.PULL_NOT_FOUND;
                    case NO_MATCH -> ResponseCode.PULL_RETRY_IMMEDIATELY;
                    case OUT_OF_RANGE -> ResponseCode.PULL_OFFSET_MOVED;
                };
        Map<String, String> fields =
                Map.of(
                        "nextBeginOffset",
                        Long.toString(result.nextOffset()),
                        "minOffset",
                        Long.toString(result.minOffset()),
                        "maxOffset",
                        Long.toString(result.maxOffset()),
                        "suggestWhichBrokerId",
                        "0",
                        "groupSysFlag",
                        "0",
                        "topicSysFlag",
                        "0");
        return RemotingCommand.of(code, fields, MessageCodec.encode(result.messages(), storeHost))
                .withRemark(remarkOf(result, offset));
    }

    private static String remarkOf(PullResult result, long offset) {
        if (result.maxOffset() == 0) {
            return "NO_MESSAGE_IN_QUEUE";
        }
        return switch (result.status()) {
            case FOUND -> "FOUND";
            case NO_NEW_MESSAGE -> "OFFSET_OVERFLOW_ONE";
            case NO_MATCH -> "NO_MATCHED_MESSAGE";
            case OUT_OF_RANGE ->
                    offset < result.minOffset() ? "OFFSET_TOO_SMALL" : "OFFSET_OVERFLOW_BADLY";
        };
    }
}
