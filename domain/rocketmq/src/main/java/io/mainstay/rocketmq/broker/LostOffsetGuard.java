package io.mainstay.rocketmq.broker;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.mainstay.common.Result;
import io.mainstay.common.table.Tables;
import io.mainstay.rocketmq.api.BrokerException;
import io.mainstay.rocketmq.api.MessageFilter;
import io.mainstay.rocketmq.api.PullRequest;
import io.mainstay.rocketmq.api.RestoreTime;
import io.mainstay.topics.api.TopicView;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/// Finds the queues in which a running consumer may have an offset that a restore has lost. Thread-safe.
///
/// A restored queue gives the lost offsets to new messages, which such a consumer would skip. The protocol
/// has no epoch that shows this. So until a group has committed a message from after the restore, a client
/// that has not queried its offset is sent back to the stored one.
final class LostOffsetGuard {
    private static final long NEVER = 0;
    private static final long UNKNOWN = -1;

    private final Optional<Tables> tables;
    private final MessageReader reader;

    /// Does not change while the process runs.
    private volatile long restoredMs = UNKNOWN;

    LostOffsetGuard(Optional<Tables> tables, MessageReader reader) {
        this.tables = tables;
        this.reader = reader;
    }

    /// Whether the cluster has ever been restored.
    CompletableFuture<Boolean> isRestored() {
        if (restoredMs != UNKNOWN || tables.isEmpty()) {
            return completedFuture(restoredMs > NEVER);
        }
        CompletableFuture<Boolean> isRestored = new CompletableFuture<>();
        tables.get()
                .get(
                        RestoreTime.TABLE,
                        RestoreTime.NAME,
                        result -> {
                            if (result.isApplied() || result.isRejectedAs(Result.Kind.NOT_FOUND)) {
                                restoredMs =
                                        result.map(found -> found.row().timeMs()).orElse(NEVER);
                                isRestored.complete(restoredMs > NEVER);
                            } else {
                                isRestored.completeExceptionally(
                                        BrokerException.unavailable(result.message()));
                            }
                        });
        return isRestored;
    }

    /// Whether the cluster has been restored, and no message below a stored offset is from after that.
    CompletableFuture<Boolean> predatesRestore(TopicView topic, int queue, long stored) {
        return isRestored()
                .thenCompose(
                        isRestored ->
                                isRestored && stored > 0
                                        ? isOldMessage(topic, queue, stored - 1)
                                        : completedFuture(isRestored));
    }

    private CompletableFuture<Boolean> isOldMessage(TopicView topic, int queue, long offset) {
        return reader.readCurrent(new PullRequest(topic, queue, offset, 1, 1, MessageFilter.ALL, 0))
                .thenApply(
                        read ->
                                read.messages().stream()
                                        .noneMatch(
                                                message ->
                                                        message.offset() == offset
                                                                && message.storedMs()
                                                                        > restoredMs));
    }
}
