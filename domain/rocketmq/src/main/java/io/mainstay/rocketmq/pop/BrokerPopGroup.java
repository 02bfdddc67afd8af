package io.mainstay.rocketmq.pop;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mainstay.rocketmq.api.GroupConfig;
import io.mainstay.rocketmq.api.GroupMember;
import io.mainstay.rocketmq.api.PullRequest;
import io.mainstay.rocketmq.api.PullResult;
import io.mainstay.rocketmq.api.RocketMqNames;
import io.mainstay.rocketmq.api.StoredMessage;
import io.mainstay.rocketmq.broker.BrokerSession;
import io.mainstay.topics.api.KafkaAcl;
import io.mainstay.topics.api.TopicView;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;

/// A group as one user may use it.
record BrokerPopGroup(BrokerSession session, String name) implements PopGroup {
    @Override
    public GroupConfig config() {
        return session.groupConfig(name);
    }

    @Override
    public long pushTimeoutMs() {
        return config().pushTimeoutMs();
    }

    @Override
    public @Nullable TopicView retryTopic() {
        return session.namespace()
                .store()
                .topics()
                .topic(RocketMqNames.storedTopic(RocketMqNames.RETRY_PREFIX + name));
    }

    /// The session throws if the permission was withdrawn since the request began.
    @Override
    public CompletableFuture<List<GroupMember>> members() {
        return completedFuture(name).thenCompose(session::consumers);
    }

    @Override
    public CompletableFuture<PullResult> read(PullRequest request) {
        return session.read(request);
    }

    @Override
    public CompletableFuture<Optional<PullResult>> tryRead(
            PullRequest request, IntPredicate acceptsLarge, CompletableFuture<?> used) {
        return session.tryRead(request, acceptsLarge, used);
    }

    /// As in RocketMQ, a new group skips the backlog only after retention has deleted some of it.
    @Override
    public CompletableFuture<Long> initialOffset(TopicView topic, int queue) {
        boolean hasFailures =
                RocketMqNames.groupOf(RocketMqNames.clientTopic(topic.name())) != null;
        return session.range(topic, queue)
                .thenApply(
                        range ->
                                range.start() == 0 || hasFailures
                                        ? range.start()
                                        : range.stableEnd());
    }

    @Override
    public CompletableFuture<?> retry(StoredMessage message, long delayMs) {
        return session.failures().retry(name, message, delayMs);
    }

    @Override
    public boolean mayDeadLetter() {
        return session.permissions()
                .allowsTopic(KafkaAcl.WRITE, RocketMqNames.DEAD_LETTER_PREFIX + name);
    }

    @Override
    public CompletableFuture<?> deadLetter(StoredMessage message) {
        return session.failures().deadLetter(name, message);
    }
}
