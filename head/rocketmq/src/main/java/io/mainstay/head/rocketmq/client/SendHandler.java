package io.mainstay.head.rocketmq.client;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mainstay.access.api.Action;
import io.mainstay.head.base.traffic.FlowCounter;
import io.mainstay.head.base.traffic.FlowKind;
import io.mainstay.head.rocketmq.remoting.RemotingCall;
import io.mainstay.head.rocketmq.wire.BodyCompression;
import io.mainstay.head.rocketmq.wire.BrokerProperties;
import io.mainstay.head.rocketmq.wire.MessageCodec;
import io.mainstay.head.rocketmq.wire.RemotingCommand;
import io.mainstay.head.rocketmq.wire.ResponseCode;
import io.mainstay.rocketmq.api.BrokerException;
import io.mainstay.rocketmq.api.Message;
import io.mainstay.rocketmq.api.RocketMqNames;
import io.mainstay.rocketmq.api.SendReceipt;
import io.mainstay.rocketmq.broker.BrokerSession;
import io.mainstay.rocketmq.broker.HeldMessageDecisions;

import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Handles sends, and the later decisions on sent messages.
final class SendHandler {
    private static final int SEND_BATCH = 320;
    private static final int DEFAULT_QUEUES = 4;
    private static final int UNDECIDED = 0;
    private static final int COMMIT = 8;
    private static final int ROLLBACK = 12;

    /// The heap of a pending message, and of each of its properties, beyond their bytes.
    private static final int OVERHEAD_BYTES = 192;

    /// Clients parse the first five parts of a recall handle, and ignore the id behind them.
    private static final Pattern RECALL_HANDLE = Pattern.compile("v1 \\S+ \\S+ \\d+ (\\S*) (\\d+)");

    private SendHandler() {}

    static CompletableFuture<RemotingCommand> send(RemotingCall call, SendFields names) {
        RemotingCommand request = call.request();
        BrokerSession session = call.session();
        String topic = request.text(names.topic());
        session.permissions().checkRole(Action.WRITE);
        Message message =
                new Message(
                        BodyCompression.decompress(
                                request.body(), request.integer(names.systemFlags(), 0)),
                        MessageCodec.decodeProperties(request.text(names.properties(), "")),
                        request.integer(names.flag(), 0),
                        request.number(names.bornMs(), 0),
                        call.connection().address(),
                        Math.max(0, request.integer(names.retries(), 0)));
        boolean isBatch =
                request.code() == SEND_BATCH
                        || Boolean.parseBoolean(request.text(names.isBatch(), ""));
        List<Message> messages = isBatch ? MessageCodec.decodeBatch(message) : List.of(message);
        MembershipHandler.onSend(call, message);
        CompletableFuture<SendReceipt> stored =
                topic.startsWith(RocketMqNames.RETRY_PREFIX)
                        ? retry(call, names, messages)
                        : store(call, names, messages);
        if (isBatch || message.body() != request.body() || message.properties().size() > 16) {
            call.connection()
                    .reserve(
                            messages.stream()
                                    .mapToLong(
                                            each ->
                                                    each.bytes()
                                                            + (each.properties().size() + 1L)
                                                                    * OVERHEAD_BYTES)
                                    .sum(),
                            stored);
        }
        FlowCounter flow =
                call.connection()
                        .traffic()
                        .flow(FlowKind.TOPIC_WRITE, RocketMqNames.storedTopic(topic));
        return stored.handle(
                (receipt, failure) -> {
                    if (failure != null) {
                        flow.addError();
                        throw failure instanceof CompletionException wrapped
                                ? wrapped
                                : new CompletionException(failure);
                    }
                    flow.add(messages.size());
                    return responseOf(
                            call,
                            topic,
                            receipt,
                            isBatch ? "" : message.uniqueKey(),
                            messages.size());
                });
    }

    private static CompletableFuture<SendReceipt> store(
            RemotingCall call, SendFields names, List<Message> messages) {
        RemotingCommand request = call.request();
        BrokerSession session = call.session();
        int queue = request.integer(names.queue());
        // Unlike Java's, Go's transactional producer applies the application's queue selector.
        boolean isSelected = queue >= 0 && request.language().equals("GO");
        CompletableFuture<CompletableFuture<SendReceipt>> started =
                session.topicForSend(
                                request.text(names.topic()),
                                request.integer(names.defaultQueues(), DEFAULT_QUEUES))
                        .thenCompose(topic -> session.withQueue(topic, queue))
                        .thenApply(
                                topic ->
                                        session.send(
                                                topic,
                                                queue < 0
                                                        ? Math.floorMod(
                                                                request.opaque(),
                                                                topic.partitions())
                                                        : queue,
                                                isSelected,
                                                messages));
        call.connection().pauseUntil(started);
        return started.thenCompose(write -> write);
    }

    /// A consumer sends to its retry topic if a send-back has failed, or if it consumes in order and has given up.
    private static CompletableFuture<SendReceipt> retry(
            RemotingCall call, SendFields names, List<Message> messages) {
        if (messages.size() != 1) {
            throw BrokerException.invalidMessage("A retry topic does not accept batches");
        }
        RemotingCommand request = call.request();
        BrokerSession session = call.session();
        String group = request.text(names.topic()).substring(RocketMqNames.RETRY_PREFIX.length());
        int maxRetries =
                request.integer(names.maxRetries(), session.groupConfig(group).maxRetries());
        boolean mayNotCount = request.isBeforeVersion5() || omitsLastAttempt(messages.getFirst());
        boolean isExhausted = messages.getFirst().retries() + (mayNotCount ? 1L : 0L) > maxRetries;
        return session.authorize(group)
                .thenCompose(
                        _ ->
                                isExhausted
                                        ? session.failures().deadLetter(group, messages.getFirst())
                                        : session.groupTopicFor(
                                                        RocketMqNames.RETRY_PREFIX, group, messages)
                                                .thenCompose(
                                                        topic ->
                                                                session.send(
                                                                        topic, 0, false,
                                                                        messages)));
    }

    /// Older orderly consumers do not count their last attempt. The delay level shows that, because
    /// it is always 3 plus the earlier attempts. The connection's locks do not: the send may go to
    /// any node.
    private static boolean omitsLastAttempt(Message message) {
        return Long.toString(3L + message.retries()).equals(message.property(Message.DELAY_LEVEL));
    }

    private static RemotingCommand responseOf(
            RemotingCall call, String topic, SendReceipt receipt, String uniqueKey, int count) {
        StringJoiner ids = new StringJoiner(",");
        for (int i = 0; i < count; i++) {
            ids.add(MessageCodec.offsetId(call.connection().storeHost(), receipt.id() + i));
        }
        Map<String, String> fields = new HashMap<>(BrokerProperties.TRACE);
        fields.put("msgId", ids.toString());
        fields.put("queueId", Integer.toString(receipt.queue()));
        fields.put("queueOffset", Long.toString(receipt.offset()));
        if (!uniqueKey.isEmpty()) {
            fields.put("transactionId", uniqueKey);
        }
        if (receipt.dueMs() > 0) {
            String handle =
                    "v1 "
                            + topic
                            + " "
                            + RocketMqNames.BROKER
                            + " "
                            + receipt.dueMs()
                            + " "
                            + uniqueKey
                            + " "
                            + receipt.id();
            fields.put(
                    "recallHandle", Base64.getUrlEncoder().encodeToString(handle.getBytes(UTF_8)));
        }
        return RemotingCommand.success(fields);
    }

    static CompletableFuture<RemotingCommand> sendBack(RemotingCall call) {
        RemotingCommand request = call.request();
        String group = request.text("group");
        int maxRetries =
                request.integer(
                        "maxReconsumeTimes", call.session().groupConfig(group).maxRetries());
        return call.connection()
                .reads()
                .run(
                        () ->
                                call.session()
                                        .failures()
                                        .sendBack(
                                                group,
                                                request.number("offset"),
                                                request.text("originMsgId", ""),
                                                request.integer("delayLevel", 0),
                                                maxRetries))
                .thenApply(_ -> RemotingCommand.success());
    }

    static CompletableFuture<RemotingCommand> endTransaction(RemotingCall call) {
        RemotingCommand request = call.request();
        int decision = request.integer("commitOrRollback");
        HeldMessageDecisions decisions = call.session().decisions();
        return switch (decision) {
            case UNDECIDED -> completedFuture(RemotingCommand.success());
            case COMMIT ->
                    decisions
                            .commit(request.number("commitLogOffset"), request.text("msgId", ""))
                            .thenApply(
                                    isDone -> responseOf(isDone, HeldMessageDecisions.NOT_PENDING));
            case ROLLBACK ->
                    decisions
                            .rollBack(
                                    request.number("commitLogOffset"),
                                    request.text("msgId", ""),
                                    !Set.of("false", "0")
                                            .contains(
                                                    request.text("fromTransactionCheck", "false")))
                            .thenApply(
                                    isDone ->
                                            responseOf(
                                                    isDone, "The half message is already decided"));
            default ->
                    throw BrokerException.invalid(
                            "Invalid commitOrRollback " + decision + " (allowed: 0, 8, 12)");
        };
    }

    private static RemotingCommand responseOf(boolean isDone, String error) {
        return isDone
                ? RemotingCommand.success()
                : RemotingCommand.error(ResponseCode.SYSTEM_ERROR, error);
    }

    static CompletableFuture<RemotingCommand> recall(RemotingCall call) {
        Matcher handle;
        long id;
        try {
            handle =
                    RECALL_HANDLE.matcher(
                            new String(
                                    Base64.getUrlDecoder()
                                            .decode(call.request().text("recallHandle")),
                                    UTF_8));
            id = Long.parseLong(handle.matches() ? handle.group(2) : "");
        } catch (IllegalArgumentException e) {
            throw BrokerException.invalid("The recall handle is invalid");
        }
        return call.session()
                .decisions()
                .recall(call.request().text("topic"), id, handle.group(1))
                .thenApply(
                        isRecalled ->
                                isRecalled
                                        ? RemotingCommand.success(Map.of("msgId", handle.group(1)))
                                        : RemotingCommand.error(
                                                ResponseCode.ILLEGAL_OPERATION,
                                                "The message is already delivered or recalled"));
    }
}
