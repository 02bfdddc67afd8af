package io.mainstay.messaging.service;

import io.mainstay.common.Result;
import io.mainstay.common.codec.Appended;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.kernel.runtime.LeaderCalls;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.ScheduledMessages;
import io.mainstay.messaging.queue.delay.DelayedExchangeManager;

import java.util.List;
import java.util.function.Consumer;

/// Implements [ScheduledMessages] with calls to the leader of the exchange's raft group.
final class ScheduledMessageService implements ScheduledMessages {
    private static final int TIMEOUT_MS = 10_000;

    /// @param isWhole whether to return whole payloads
    @Encoded
    record ListRequest(long exchange, Id from, int limit, @Appended boolean isWhole) {}

    @Encoded
    record DeleteRequest(long exchange, Id id) {}

    @Encoded
    record DeleteResponse(Deletion deletion) {}

    static final RpcMethod<ListRequest, List<Summary>> LIST =
            new RpcMethod<>(
                    RpcMethod.Numbers.SCHEDULED_LIST,
                    TIMEOUT_MS,
                    FieldCodec.of(ListRequest.class),
                    FieldCodec.of(Summary.class).list());

    static final RpcMethod<DeleteRequest, DeleteResponse> DELETE =
            new RpcMethod<>(
                    RpcMethod.Numbers.SCHEDULED_DELETE,
                    TIMEOUT_MS,
                    FieldCodec.of(DeleteRequest.class),
                    FieldCodec.of(DeleteResponse.class));

    private final LeaderCalls leaders;
    private final HostedQueueGroups hosted;

    ScheduledMessageService(LeaderCalls leaders, HostedQueueGroups hosted) {
        this.leaders = leaders;
        this.hosted = hosted;
        leaders.serve(LIST, this::onList);
        leaders.serve(DELETE, this::onDelete);
    }

    @Override
    public void list(QueueView exchange, Id from, int limit, Consumer<Result<List<Summary>>> done) {
        leaders.callIdempotent(
                exchange.group(), LIST, new ListRequest(exchange.id(), from, limit, false), done);
    }

    @Override
    public void read(QueueView exchange, Id id, Consumer<Result<Summary>> done) {
        leaders.callIdempotent(
                exchange.group(),
                LIST,
                new ListRequest(exchange.id(), id, 1, true),
                result -> done.accept(result.flatMap(found -> select(found, id))));
    }

    private static Result<Summary> select(List<Summary> found, Id id) {
        return !found.isEmpty() && found.getFirst().id().equals(id)
                ? new Result.Applied<>(found.getFirst())
                : new Result.Rejected<>(
                        Result.Kind.NOT_FOUND, "the scheduled message was not found");
    }

    @Override
    public void delete(QueueView exchange, Id id, Consumer<Result<Deletion>> done) {
        leaders.call(
                exchange.group(),
                DELETE,
                new DeleteRequest(exchange.id(), id),
                result -> done.accept(result.map(DeleteResponse::deletion)));
    }

    private void onList(
            RaftGroup group, ListRequest request, Consumer<Result<List<Summary>>> done) {
        whenReadable(
                group,
                done,
                manager ->
                        manager.listMessages(
                                request.exchange,
                                request.from,
                                request.limit,
                                request.isWhole,
                                found -> done.accept(new Result.Applied<>(found))));
    }

    private void onDelete(
            RaftGroup group, DeleteRequest request, Consumer<Result<DeleteResponse>> done) {
        whenReadable(
                group,
                done,
                manager -> {
                    if (!manager.deleteMessage(
                            request.exchange,
                            request.id,
                            result -> done.accept(result.map(DeleteResponse::new)))) {
                        done.accept(LeaderCalls.notLeader(group.id()));
                    }
                });
    }

    /// Runs `work` on the apply thread once it has applied all confirmed publishes.
    private <T> void whenReadable(
            RaftGroup group, Consumer<Result<T>> onFailure, Consumer<DelayedExchangeManager> work) {
        var queues = hosted.find(group.id());
        if (queues == null) {
            onFailure.accept(LeaderCalls.notLeader(group.id()));
        } else {
            group.awaitReadable(
                    () -> work.accept(queues.dispatcher().delayedExchanges()),
                    _ -> onFailure.accept(LeaderCalls.notLeader(group.id())));
        }
    }
}
