package io.mainstay.topics.api;

import io.mainstay.common.Result;
import io.mainstay.common.codec.Encoded;

import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/// Stores batches that enter their partition later: at a due time, or when they are committed.
///
/// A held batch is appended exactly once or not at all, never early, and in the order of due times.
/// Its records get the time of the release as their timestamp (LogAppendTime).
///
/// Works at any node. The caller checks permissions, and takes topics from
/// its own namespace. Thread-safe and non-blocking; results arrive on any thread. The future of a
/// read fails if the partition is unavailable.
public interface HeldRecords {
    /// Validates and stores a batch like [TopicStore#appendOrForward], but holds it.
    ///
    /// @param done the base offset of [AppendedBatch.Stored] is the [MessageId#offset] of the held batch
    void hold(
            TopicView topic,
            int partition,
            ByteBuffer batch,
            Hold hold,
            Consumer<Result<AppendedBatch>> done);

    /// Commits a half message, which is then released at once. The first decision wins. A commit
    /// with the message's own token is also `DONE` for at least ten minutes after
    /// an earlier one.
    CompletableFuture<Outcome> commit(MessageId id, long token);

    /// Deletes a half message. The first decision wins.
    CompletableFuture<Outcome> rollBack(MessageId id, long token);

    /// Rolls back a half message in response to a check. The local transaction may still be running,
    /// so a commit within `windowMs` overrides this.
    CompletableFuture<Outcome> rollBackAfterCheck(MessageId id, long token, long windowMs);

    /// Deletes a delayed batch.
    CompletableFuture<Outcome> recall(MessageId id, long token);

    /// Makes a delayed batch due after `delayMs`, or restarts the checks of a half message then.
    CompletableFuture<Outcome> reschedule(MessageId id, long token, long delayMs);

    /// Reads a batch if it is still held.
    CompletableFuture<Optional<Content>> read(MessageId id);

    /// Lists a partition's undecided half messages, or its delayed batches, oldest first.
    ///
    /// @param from the lowest [number][HeldRecord#number] to return
    /// @param max capped at 1,000; a shorter list is the last page
    CompletableFuture<List<HeldRecord>> list(
            TopicView topic, int partition, boolean half, long from, int max);

    /// Returns the counts of those partitions that hold anything, by [id][TopicView#partitionId].
    CompletableFuture<Map<Long, Counts>> counts(Collection<TopicView> topics);

    /// Sets this node's checker, and the schedule for the partitions that it leads. The default is
    /// 15 checks, 30 s apart.
    void setChecker(Checker checker, long intervalMs, int maxChecks);

    /// The outcome of a decision. Repeating a decision is safe.
    enum Outcome {
        DONE,
        /// The batch is already released, deleted or decided, or is of another kind or token.
        NOT_HELD,
        /// Nothing has changed; retry.
        UNAVAILABLE,
        /// The decision may or may not take effect.
        UNKNOWN
    }

    /// @param batch has base offset 0; must not be modified
    record Content(HeldRecord status, ByteBuffer batch) {}

    /// @param delayed includes committed half messages until they are released
    /// @param half excludes the unresolved ones
    @Encoded
    record Counts(long delayed, long half, long unresolved, long bytes) {
        public static final Counts NONE = new Counts(0, 0, 0, 0);

        public Counts plus(Counts other) {
            return new Counts(
                    delayed + other.delayed,
                    half + other.half,
                    unresolved + other.unresolved,
                    bytes + other.bytes);
        }
    }

    /// Asks producers for their decisions. The leader tries one node after another.
    interface Checker {
        /// Sends a check to a producer that is connected to this node. Must not block.
        ///
        /// @return false if there is none; the check does not count then
        boolean check(MessageId id, Content content);
    }
}
