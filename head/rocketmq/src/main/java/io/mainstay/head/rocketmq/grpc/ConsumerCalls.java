package io.mainstay.head.rocketmq.grpc;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.grpc.Context;
import io.grpc.Deadline;
import io.mainstay.head.base.traffic.FlowKind;
import io.mainstay.head.rpc.GrpcCallAccount;
import io.mainstay.head.rpc.UnaryCall;
import io.mainstay.platform.Clock;
import io.mainstay.rocketmq.api.MessageFilter;
import io.mainstay.rocketmq.broker.BrokerPermissions;
import io.mainstay.rocketmq.pop.PopConsumers;
import io.mainstay.rocketmq.pop.PopSession;
import io.mainstay.rocketmq.pop.PoppedMessage;
import io.mainstay.rocketmq.pop.ReceiptHandle;
import io.mainstay.rocketmq.pop.ReceiveRequest;
import io.mainstay.topics.api.KafkaAcl;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/// Serves simple and push consumers.
record ConsumerCalls(PopConsumers consumers, TelemetryRegistry streams, Clock clock) {
    private static final long MAX_WAIT_MS = 60_000;
    private static final long MIN_INVISIBLE_MS = 1_000;

    /// The part of a call's deadline that is left for taking and sending messages.
    private static final long RESPONSE_MS = 1_000;

    private static final int MAX_ATTEMPT_ID_LENGTH = 128;

    /// The estimated memory of a pending ack.
    private static final int ACK_BYTES = 1 << 10;

    /// `{1 group, 2 queue {1 topic}, 3 filter}` to a stream of `{3 time}`, `{2 message}`, and then the status.
    CompletableFuture<ProtoWriter> receive(UnaryCall call, Caller caller, ProtoReader request) {
        String group = ResourceName.read(request.message(1)).full();
        ResourceName topic = ResourceName.read(request.message(2).message(1));
        ReceiveRequest receive =
                decodeReceive(
                        caller,
                        request,
                        new ReceiveRequest.Response(call.responsePermit(), call::execute));
        return consumers
                .open(caller.session(), group, topic.full())
                .thenComposeAsync(
                        session -> {
                            streams.forEach(
                                    caller.id(),
                                    stream -> stream.onReceive(group, topic, receive.filter()));
                            var popped = session.receive(receive, caller.account().loop());
                            call.onCancel(() -> popped.cancel(false));
                            return popped.thenApplyAsync(
                                    messages -> {
                                        if (messages.isEmpty()
                                                || call.isEnded()
                                                || !mayStillRead(caller, group, topic)) {
                                            messages.forEach(
                                                    message -> session.release(message.handle()));
                                            return new ProtoWriter()
                                                    .message(
                                                            1,
                                                            RpcCode.MESSAGE_NOT_FOUND.status(
                                                                    "no new message"));
                                        }
                                        send(call, caller, topic, messages);
                                        caller.session()
                                                .onDelivered(
                                                        group,
                                                        topic.full(),
                                                        messages.stream()
                                                                .map(PoppedMessage::stored)
                                                                .toList());
                                        return RpcCode.OK.response();
                                    },
                                    call::execute);
                        },
                        call::execute);
    }

    private static boolean mayStillRead(Caller caller, String group, ResourceName topic) {
        BrokerPermissions permissions = caller.session().permissions();
        return caller.isValid().getAsBoolean()
                && permissions.allowsTopic(KafkaAcl.READ, topic.full())
                && permissions.allowsGroup(KafkaAcl.READ, group)
                && caller.session().groupConfig(group).consumeEnabled();
    }

    private void send(
            UnaryCall call, Caller caller, ResourceName topic, List<PoppedMessage> messages) {
        call.send(new ProtoWriter().millis(3, clock.wallMs()).toBytes());
        for (PoppedMessage message : messages) {
            ReceiptHandle handle = message.handle();
            call.send(
                    new ProtoWriter()
                            .message(
                                    2,
                                    GrpcMessageCodec.encode(
                                            topic,
                                            message.stored(),
                                            caller.storeHost(),
                                            handle.attempt(),
                                            handle.toString()))
                            .toBytes());
        }
        caller.count(FlowKind.TOPIC_READ, topic, messages.size());
    }

    /// `{3 filter, 4 batch size, 5 invisible duration, 6 auto renew, 7 wait, 8 attempt id}`
    private ReceiveRequest decodeReceive(
            Caller caller, ProtoReader request, ReceiveRequest.Response response) {
        MessageFilter filter = ClientSettings.filter(request.message(3));
        int batch = request.integer(4);
        String attemptId = request.string(8);
        if (batch < 1 || attemptId.length() > MAX_ATTEMPT_ID_LENGTH) {
            throw new RpcException(
                    RpcCode.BAD_REQUEST,
                    "batch_size must be positive, and attempt_id may have "
                            + MAX_ATTEMPT_ID_LENGTH
                            + " characters");
        }
        // A parsed filter is many times larger than its text.
        caller.reserve(16 * filter.expression().length());
        long waitMs = request.has(7) ? request.millis(7) : ClientSettings.LONG_POLL_MS;
        if (Context.current().getDeadline() instanceof Deadline deadline) {
            // Older clients send no wait. Their deadline is the wait plus their request timeout.
            long spareMs = request.has(7) ? 0 : streams.requestTimeoutMs(caller.id()) / 2;
            waitMs =
                    Math.min(
                            waitMs,
                            deadline.timeRemaining(TimeUnit.MILLISECONDS)
                                    - Math.max(RESPONSE_MS, spareMs));
        }
        waitMs = Math.clamp(waitMs, 0, MAX_WAIT_MS);
        if (request.integer(6) == 0) {
            return new ReceiveRequest(
                    filter,
                    batch,
                    checkInvisibility(request.millis(5), MIN_INVISIBLE_MS),
                    waitMs,
                    null,
                    response);
        }
        Caller.Id client = caller.id();
        GrpcCallAccount account = caller.account();
        // The connection may be a proxy's, which outlives the client.
        return new ReceiveRequest(
                filter,
                batch,
                0,
                waitMs,
                new ReceiveRequest.Push(
                        attemptId, () -> account.isConnected() && streams.contains(client)),
                response);
    }

    private static long checkInvisibility(long ms, long minMs) {
        if (ms < minMs || ms > PopSession.MAX_INVISIBLE_MS) {
            throw new RpcException(
                    RpcCode.ILLEGAL_INVISIBLE_TIME,
                    ms < minMs
                            ? "the invisibleTime is too small. min is " + minMs
                            : "the invisibleTime is too large. max is "
                                    + PopSession.MAX_INVISIBLE_MS);
        }
        return ms;
    }

    private record AckEntry(String messageId, String handle) {}

    private record AckResult(AckEntry entry, RpcCode code, @Nullable String message) {}

    /// `{3 entries {1 message id, 2 handle}}` to `{2 entries {1 message id, 2 handle, 3 status}}`
    CompletableFuture<ProtoWriter> ack(Caller caller, ProtoReader request) {
        List<AckEntry> entries =
                request.messages(3, entry -> new AckEntry(entry.string(1), entry.string(2)));
        if (entries.isEmpty()) {
            throw new RpcException(RpcCode.BAD_REQUEST, "The request has no entries");
        }
        caller.reserve(ACK_BYTES * entries.size());
        return open(caller, request)
                .thenCompose(
                        session -> {
                            var results =
                                    entries.stream().map(entry -> ackOne(session, entry)).toList();
                            return CompletableFuture.allOf(
                                            results.toArray(CompletableFuture[]::new))
                                    .thenApplyAsync(
                                            _ ->
                                                    ackResponse(
                                                            results.stream()
                                                                    .map(CompletableFuture::join)
                                                                    .toList()),
                                            caller.account().loop());
                        });
    }

    private static CompletableFuture<AckResult> ackOne(PopSession session, AckEntry entry) {
        return completedFuture(entry.handle())
                .thenApply(ConsumerCalls::parseHandle)
                .thenCompose(session::ack)
                .thenAccept(ConsumerCalls::checkCurrent)
                .thenApply(_ -> new AckResult(entry, RpcCode.OK, "OK"))
                .exceptionally(
                        failure -> {
                            RpcException error = RpcException.of(failure);
                            return new AckResult(entry, error.code(), error.getMessage());
                        });
    }

    private static ProtoWriter ackResponse(List<AckResult> results) {
        AckResult first = results.getFirst();
        ProtoWriter response =
                results.stream().allMatch(result -> result.code() == first.code())
                        ? new ProtoWriter().message(1, first.code().status(first.message()))
                        : RpcCode.MULTIPLE_RESULTS.response();
        for (AckResult result : results) {
            response.message(
                    2,
                    new ProtoWriter()
                            .string(1, result.entry().messageId())
                            .string(2, result.entry().handle())
                            .message(3, result.code().status(result.message())));
        }
        return response;
    }

    /// `{3 handle, 4 invisible duration, 7 suspend}` to `{2 handle}`
    CompletableFuture<ProtoWriter> changeInvisibility(Caller caller, ProtoReader request) {
        if (request.integer(7) != 0) {
            throw new RpcException(RpcCode.UNSUPPORTED, "suspend is not supported");
        }
        ReceiptHandle handle = parseHandle(request.string(3));
        // A push consumer repeats the group's retry delay, which has no limit.
        return completedFuture(request.millis(4))
                .thenApply(ms -> handle.isPush() ? Math.max(0, ms) : checkInvisibility(ms, 0))
                .thenCompose(
                        ms ->
                                open(caller, request)
                                        .thenCompose(
                                                session -> session.changeInvisibility(handle, ms)))
                .thenAccept(ConsumerCalls::checkCurrent)
                .handle(
                        (_, failure) ->
                                failure == null
                                        ? RpcCode.OK.response()
                                        : RpcException.of(failure).response())
                // The Java client replaces its handle even after an error.
                .thenApply(response -> response.string(2, handle.toString()));
    }

    /// `{3 handle}`. An outdated handle succeeds without effect, because clients repeat a failed request forever.
    CompletableFuture<ProtoWriter> deadLetter(Caller caller, ProtoReader request) {
        ReceiptHandle handle = parseHandle(request.string(3));
        return open(caller, request)
                .thenCompose(session -> session.deadLetter(handle))
                .thenApply(_ -> RpcCode.OK.response());
    }

    /// `{1 group, 2 topic}`
    private CompletableFuture<PopSession> open(Caller caller, ProtoReader request) {
        return consumers.open(
                caller.session(),
                ResourceName.read(request.message(1)).full(),
                ResourceName.read(request.message(2)).full());
    }

    private static ReceiptHandle parseHandle(String text) {
        if (ReceiptHandle.parse(text) instanceof ReceiptHandle handle) {
            return handle;
        }
        throw new RpcException(
                RpcCode.INVALID_RECEIPT_HANDLE,
                "Malformed receipt handle '%.100s'".formatted(text));
    }

    private static void checkCurrent(boolean isCurrent) {
        if (!isCurrent) {
            throw new RpcException(
                    RpcCode.INVALID_RECEIPT_HANDLE,
                    "The receipt handle is outdated: the message was acked or delivered again");
        }
    }
}
