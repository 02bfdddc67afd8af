package io.mainstay.rocketmq.pop;

import static io.mainstay.rocketmq.pop.SimulatedGroup.MS;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mainstay.kernel.group.SimHost;
import io.mainstay.rocketmq.api.BrokerException;
import io.mainstay.rocketmq.api.GroupConfig;
import io.mainstay.rocketmq.api.GroupMember;
import io.mainstay.rocketmq.api.Message;
import io.mainstay.rocketmq.api.PullRequest;
import io.mainstay.rocketmq.api.PullResult;
import io.mainstay.rocketmq.api.StoredMessage;
import io.mainstay.topics.api.TopicView;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;
import java.util.function.Supplier;

/// One node's calls to a simulated group. They are delayed, and fail before or after their effect.
record SimulatedGroupClient(SimHost host, SimulatedGroup group, BooleanSupplier isHealed)
        implements PopGroup {
    <T> CompletableFuture<T> call(Supplier<T> effect) {
        CompletableFuture<T> result = new CompletableFuture<>();
        int fault = isHealed.getAsBoolean() ? -1 : host.random().nextInt(60);
        host.schedule(
                delay(),
                () -> {
                    T value = fault == 0 ? null : effect.get();
                    host.schedule(
                            delay(),
                            () -> {
                                if (fault == 0 || fault == 1) {
                                    result.completeExceptionally(
                                            BrokerException.unavailable("injected"));
                                } else {
                                    result.complete(value);
                                }
                            });
                });
        return result;
    }

    private long delay() {
        return host.random().nextLong(host.random().nextInt(30) == 0 ? 300 * MS : 3 * MS);
    }

    @Override
    public String name() {
        return group.name;
    }

    @Override
    public GroupConfig config() {
        return group.config;
    }

    @Override
    public long pushTimeoutMs() {
        return Long.MAX_VALUE;
    }

    @Override
    public TopicView retryTopic() {
        return group.retries;
    }

    @Override
    public CompletableFuture<List<GroupMember>> members() {
        return completedFuture(
                group.filters.stream()
                        .map(
                                tag ->
                                        new GroupMember(
                                                tag,
                                                "",
                                                "",
                                                0,
                                                GroupMember.Kind.POP,
                                                false,
                                                "",
                                                List.of(
                                                        new GroupMember.Subscription(
                                                                "orders", "TAG", tag))))
                        .toList());
    }

    @Override
    public CompletableFuture<PullResult> read(PullRequest request) {
        return call(() -> group.read(request));
    }

    /// Every third message is large.
    @Override
    public CompletableFuture<Optional<PullResult>> tryRead(
            PullRequest request, IntPredicate acceptsLarge, CompletableFuture<?> used) {
        return read(request)
                .thenApply(
                        found ->
                                found.messages().isEmpty()
                                                || request.offset() % 3 != 0
                                                || acceptsLarge.test(1 << 20)
                                        ? Optional.of(found)
                                        : Optional.empty());
    }

    @Override
    public CompletableFuture<Long> initialOffset(TopicView topic, int queue) {
        return call(() -> 0L);
    }

    @Override
    public CompletableFuture<?> retry(StoredMessage stored, long delayMs) {
        return call(
                () -> {
                    Message message = stored.message();
                    group.append(
                            group.retries,
                            0,
                            message.with(Message.RETRY_TOPIC, "orders")
                                    .withRetries(message.retries() + 1));
                    return group.handled.add(stored.id());
                });
    }

    @Override
    public boolean mayDeadLetter() {
        return true;
    }

    @Override
    public CompletableFuture<?> deadLetter(StoredMessage stored) {
        return call(
                () -> {
                    SimHost.require(
                            stored.message().retries() >= config().maxRetries(),
                            "a dead letter has retries left");
                    return group.handled.add(stored.id());
                });
    }
}
