package io.mainstay.rocketmq.pop;

import io.mainstay.rocketmq.api.GroupConfig;
import io.mainstay.rocketmq.api.GroupMember;
import io.mainstay.rocketmq.api.PullRequest;
import io.mainstay.rocketmq.api.PullResult;
import io.mainstay.rocketmq.api.StoredMessage;
import io.mainstay.topics.api.TopicView;

import org.jspecify.annotations.Nullable;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntPredicate;

/// The broker's operations for one admitted consumer group. Thread-safe and non-blocking.
interface PopGroup {
    String name();

    GroupConfig config();

    /// Returns how long a push consumer may keep a message.
    long pushTimeoutMs();

    /// Returns the group's retry topic, if this node knows one.
    @Nullable TopicView retryTopic();

    CompletableFuture<List<GroupMember>> members();

    /// Cancelling the result ends the wait.
    CompletableFuture<PullResult> read(PullRequest request);

    /// Like [#read], but returns nothing if the caller declines the size of a large result.
    ///
    /// @param used completes when the caller has dropped the messages
    CompletableFuture<Optional<PullResult>> tryRead(
            PullRequest request, IntPredicate acceptsLarge, CompletableFuture<?> used);

    /// Returns the offset at which a group without a committed one starts.
    CompletableFuture<Long> initialOffset(TopicView topic, int queue);

    CompletableFuture<?> retry(StoredMessage message, long delayMs);

    /// If not, a message is delivered until it is acked.
    boolean mayDeadLetter();

    CompletableFuture<?> deadLetter(StoredMessage message);
}
