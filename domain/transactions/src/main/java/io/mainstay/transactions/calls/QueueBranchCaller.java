package io.mainstay.transactions.calls;

import io.mainstay.common.DiskQuota;
import io.mainstay.common.NamespaceName;
import io.mainstay.common.QualifiedName;
import io.mainstay.messaging.api.ComposedMessage;
import io.mainstay.messaging.api.ExchangeView;
import io.mainstay.messaging.api.Messaging;
import io.mainstay.messaging.api.OutgoingMessage;
import io.mainstay.messaging.api.QueueSession;
import io.mainstay.messaging.api.QueueSession.PublishOutcome;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.VhostView;
import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.HandoffId;
import io.mainstay.messaging.message.MessageProperties;
import io.mainstay.messaging.message.MessageProperties.Property;
import io.mainstay.platform.Clock;
import io.mainstay.platform.Platform;
import io.mainstay.platform.Secrets;
import io.mainstay.platform.WorkerPool;
import io.mainstay.transactions.api.BranchCall;
import io.mainstay.transactions.api.BranchCaller;
import io.mainstay.transactions.api.BranchOperation;
import io.mainstay.transactions.api.CallResult;
import io.mainstay.transactions.api.CallResult.Kind;
import io.mainstay.transactions.api.QueueAddress;

import org.jspecify.annotations.Nullable;

import tools.jackson.databind.json.JsonMapper;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/// Calls a branch (one service's part of a global transaction) by publishing a message. The call
/// succeeds once the queues have confirmed it.
///
/// A check call, which asks a message's sender whether its local transaction was committed, is also
/// published to the sender's queue. The sender replies as in AMQP RPC: to the `reply_to` queue,
/// with the same `correlation_id`, and with `commit` or `rollback` as the body.
///
/// Each queue stores a message with a [BranchCall#handoffId] once, and parks it if it is full.
public final class QueueBranchCaller implements BranchCaller, AutoCloseable {

    private static final int PERSISTENT = 2;
    private static final int TRANSIENT = 1;

    private final Messaging messaging;
    private final DiskQuota diskQuota;
    private final Clock clock;
    private final WorkerPool thread;

    /// The number of checks that wait for a reply.
    private volatile int pendingCheckCount;

    // Confined to `thread`.

    private record PendingCheck(CheckReplyQueue replyQueue, long deadlineNanos) {}

    /// By correlation id.
    private final Map<String, PendingCheck> pendingChecks = new HashMap<>();

    private @Nullable QueueSession session;
    private final Map<String, CheckReplyQueue> replyQueues = new HashMap<>();
    private final Map<Long, Consumer<PublishOutcome>> unconfirmed = new HashMap<>();
    private long sequence;

    /// Starts a thread. Call [#expireChecks] periodically.
    public QueueBranchCaller(Platform platform, Messaging messaging, DiskQuota diskQuota) {
        this.messaging = messaging;
        this.diskQuota = diskQuota;
        this.clock = platform.clock();
        this.thread = new WorkerPool(platform.threads(), "mainstay-queue-branches", 1);
    }

    @Override
    public Optional<String> validateTarget(String target) {
        try {
            QueueAddress.parse(target);
            return Optional.empty();
        } catch (IllegalArgumentException invalid) {
            return Optional.of(String.valueOf(invalid.getMessage()));
        }
    }

    @Override
    public void call(BranchCall call, Consumer<CallResult> done) {
        thread.submit(
                () -> {
                    QueueAddress address = QueueAddress.parse(call.target(), call.namespace());
                    if (call.op() == BranchOperation.CHECK) {
                        sendCheck(call, done);
                    } else if (diskQuota.rejection(NamespaceName.ofVhost(address.vhost()))
                            instanceof String rejection) {
                        done.accept(CallResult.unknown(rejection));
                    } else if (call.target().startsWith(QueueAddress.MESSAGE_SCHEME)) {
                        publishEncoded(call, address, done);
                    } else {
                        publish(
                                call,
                                properties(call, call.branch() + "-" + operationName(call))
                                        .withDeliveryMode(PERSISTENT),
                                call.payload(),
                                -1,
                                done);
                    }
                });
    }

    private void publishEncoded(BranchCall call, QueueAddress address, Consumer<CallResult> done) {
        ComposedMessage message;
        try {
            message = HalfMessageTransactions.message(address, call.payload());
        } catch (IllegalArgumentException invalid) {
            done.accept(CallResult.unknown(String.valueOf(invalid.getMessage())));
            return;
        }
        publish(call, address, message, done);
    }

    private static MessageProperties properties(BranchCall call, String id) {
        FieldTable headers = FieldTable.EMPTY;
        for (Map.Entry<String, String> header : call.headers().entrySet()) {
            headers = headers.with(header.getKey(), header.getValue());
        }
        return MessageProperties.NONE
                .withText(Property.CONTENT_TYPE, "application/json")
                .withText(
                        Property.MESSAGE_ID,
                        // Hashed, because a gid may be too long for a message id.
                        UUID.nameUUIDFromBytes(
                                        (QualifiedName.of(call.namespace(), call.gid()) + " " + id)
                                                .getBytes(StandardCharsets.UTF_8))
                                .toString())
                .withHeaders(
                        headers.without(HalfMessageTransactions.ID_HEADER)
                                .with("gid", clientGid(call))
                                .with("op", operationName(call)));
    }

    /// The publisher of a half message knows it by its message id.
    private static String clientGid(BranchCall call) {
        return call.headers().getOrDefault(HalfMessageTransactions.ID_HEADER, call.gid());
    }

    /// Uses the names of dtm, whose barriers the consumers use.
    private static String operationName(BranchCall call) {
        return call.op() == BranchOperation.CHECK
                ? "msg"
                : call.op().name().toLowerCase(Locale.ROOT);
    }

    private QueueSession session() {
        QueueSession current = session;
        if (current == null) {
            current = messaging.openSession(thread::submit, "transaction coordinator");
            session = current;
        }
        return current;
    }

    private void publish(
            BranchCall call,
            MessageProperties properties,
            String body,
            long ttlMs,
            Consumer<CallResult> done) {
        QueueAddress address = QueueAddress.parse(call.target(), call.namespace());
        publish(
                call,
                address,
                new ComposedMessage(
                        address.exchange(),
                        address.routingKey(),
                        properties,
                        body.getBytes(StandardCharsets.UTF_8),
                        ttlMs,
                        null),
                done);
    }

    private void publish(
            BranchCall call,
            QueueAddress address,
            ComposedMessage message,
            Consumer<CallResult> done) {
        VhostView vhost = messaging.topology().view().vhost(address.vhost());
        ExchangeView exchange = vhost == null ? null : vhost.exchange(address.exchange());
        if (vhost == null || exchange == null || exchange.internal()) {
            done.accept(CallResult.unknown("exchange not found for " + address.describe()));
            return;
        }
        Set<QueueView> targets = new LinkedHashSet<>();
        vhost.route(exchange, address.routingKey(), message, targets);
        if (targets.isEmpty()) {
            done.accept(CallResult.unknown("no queue is bound to " + address.describe()));
            return;
        }
        long number = ++sequence;
        unconfirmed.put(
                number,
                outcome ->
                        done.accept(
                                outcome == PublishOutcome.CONFIRMED
                                        ? new CallResult(Kind.SUCCESS, "")
                                        : CallResult.unknown(
                                                outcome == PublishOutcome.REJECTED
                                                        ? "a queue is full and rejected the message"
                                                        : "the queue did not confirm the message, so it may or may not be stored")));
        OutgoingMessage outgoing = message;
        if (call.handoffId() instanceof HandoffId id) {
            outgoing = message.asHandoff(id);
        } else if (targets.size() > 1) {
            // A retry for one full queue would duplicate the message in the others.
            outgoing = message.parkable();
        }
        session().publish(outgoing, new ArrayList<>(targets), this::onPublished, number);
        session().flush();
    }

    private void onPublished(long number, PublishOutcome outcome) {
        Consumer<PublishOutcome> callback = unconfirmed.remove(number);
        if (callback != null) {
            callback.accept(outcome);
        }
    }

    /// Publishes a check request. Without a reply in time the result is unknown, and the check is
    /// retried.
    private void sendCheck(BranchCall call, Consumer<CallResult> done) {
        String vhost = QueueAddress.parse(call.target(), call.namespace()).vhost();
        CheckReplyQueue replyQueue =
                replyQueues.computeIfAbsent(
                        vhost,
                        name -> new CheckReplyQueue(messaging, session(), name, thread::submit));
        // Random, because all senders of a virtual host learn the name of its reply queue.
        String id = Secrets.text(16);
        pendingChecks.put(
                id,
                new PendingCheck(
                        replyQueue,
                        clock.nanoTime() + TimeUnit.MILLISECONDS.toNanos(call.requestMs())));
        pendingCheckCount = pendingChecks.size();
        replyQueue.expect(
                id,
                result -> {
                    pendingChecks.remove(id);
                    pendingCheckCount = pendingChecks.size();
                    done.accept(result);
                },
                queue ->
                        publish(
                                call,
                                properties(call, "check-" + call.attempt())
                                        .withText(Property.REPLY_TO, queue)
                                        .withText(Property.CORRELATION_ID, id)
                                        .withDeliveryMode(TRANSIENT),
                                JsonMapper.shared()
                                        .writeValueAsString(Map.of("gid", clientGid(call))),
                                call.requestMs(),
                                result -> {
                                    if (result.kind() != Kind.SUCCESS) {
                                        replyQueue.complete(id, result);
                                    }
                                }));
    }

    /// Ends the checks whose timeout has expired. Any thread.
    public void expireChecks() {
        if (pendingCheckCount > 0) {
            thread.submit(() -> Map.copyOf(pendingChecks).forEach(this::expireIfDue));
        }
    }

    private void expireIfDue(String id, PendingCheck check) {
        if (clock.nanoTime() - check.deadlineNanos >= 0) {
            check.replyQueue.complete(
                    id, CallResult.unknown("the sender did not reply to the check call in time"));
        }
    }

    /// Closes the session, which deletes the reply queues, and stops the thread.
    @Override
    public void close() {
        CompletableFuture<Void> closed = new CompletableFuture<>();
        thread.submit(
                () -> {
                    try {
                        if (session != null) {
                            session.close();
                        }
                    } finally {
                        closed.complete(null);
                    }
                });
        closed.completeOnTimeout(null, 10, TimeUnit.SECONDS).join();
        thread.close();
    }
}
