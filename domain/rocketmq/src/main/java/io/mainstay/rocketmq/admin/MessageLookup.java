package io.mainstay.rocketmq.admin;

import static io.mainstay.rocketmq.admin.BrokerAdmin.await;

import io.mainstay.rocketmq.api.BrokerException;
import io.mainstay.rocketmq.api.Message;
import io.mainstay.rocketmq.api.StoredMessage;
import io.mainstay.rocketmq.index.OffsetSpan;
import io.mainstay.topics.api.KafkaAcl;
import io.mainstay.topics.api.MessageId;
import io.mainstay.topics.api.PartitionOffsets;
import io.mainstay.topics.api.TopicView;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Finds messages by key or id, from the newest back, and reports how far it came.
public final class MessageLookup {

    public static final int MAX_MESSAGES = 64;

    private static final int MAX_RESULT_BYTES = 8 << 20;

    /// An offset message id, whose address is optional and ignored.
    private static final Pattern OFFSET_ID =
            Pattern.compile(
                    "(?:(?:\\p{XDigit}{8}|\\p{XDigit}{32})0000\\p{XDigit}{4})?(\\p{XDigit}{16})");

    private final AdminSession admin;
    private final long deadlineNanos;

    /// @param messages newest first
    /// @param searchedToMs `null` if the search is complete; otherwise matches up to this time may be missing
    public record Result(List<StoredMessage> messages, @Nullable Long searchedToMs) {}

    /// @param timeout for all searches of this object together
    public MessageLookup(AdminSession admin, Duration timeout) {
        this.admin = admin;
        this.deadlineNanos = admin.clock().nanoTime() + timeout.toNanos();
    }

    public boolean isExpired() {
        return admin.clock().nanoTime() - deadlineNanos >= 0;
    }

    public static OptionalLong parseOffsetId(String text) {
        Matcher id = OFFSET_ID.matcher(text);
        return id.matches()
                ? OptionalLong.of(HexFormat.fromHexDigitsToLong(id.group(1)))
                : OptionalLong.empty();
    }

    /// Finds the messages that were stored from `beginMs` up to and including `endMs`.
    ///
    /// @param key one of a message's keys, its unique key, or its offset message id
    public Result find(String name, String key, long beginMs, long endMs, int max) {
        TopicView topic = admin.topic(KafkaAcl.READ, name);
        if (key.isEmpty() || key.length() > Message.MAX_PROPERTY_BYTES || max < 1) {
            throw BrokerException.invalid("A search needs a key, and a limit of at least 1");
        }
        MessageId place =
                MessageId.resolve(
                        admin.store().topics(), parseOffsetId(key).orElse(MessageId.NONE));
        if (place != null
                && place.topic().id().equals(topic.id())
                && read(place) instanceof StoredMessage found) {
            return new Result(
                    found.storedMs() >= beginMs && found.storedMs() <= endMs
                            ? List.of(found)
                            : List.of(),
                    null);
        }
        Queue<QueueKeySearch> searches =
                new PriorityQueue<>(Comparator.comparingLong(QueueKeySearch::reachedMs).reversed());
        for (int queue = 0; queue < topic.partitions(); queue++) {
            PartitionOffsets all = await(admin.user().range(topic, queue));
            long to =
                    endMs == Long.MAX_VALUE
                            ? all.stableEnd()
                            : Math.min(
                                    all.stableEnd(),
                                    await(admin.user().offsetForTime(topic, queue, endMs + 1)));
            long from =
                    beginMs <= 0
                            ? all.start()
                            : await(admin.user().offsetForTime(topic, queue, beginMs));
            if (from < to) {
                searches.add(
                        new QueueKeySearch(admin, topic, queue, key, new OffsetSpan(from, to)));
            }
        }
        return merge(
                searches, Math.min(endMs, admin.clock().wallMs()), Math.min(max, MAX_MESSAGES));
    }

    /// After the timeout, only takes the matches that are already known.
    private Result merge(Queue<QueueKeySearch> searches, long endMs, int max) {
        List<StoredMessage> found = new ArrayList<>();
        long bytes = 0;
        Long searchedToMs = null;
        while (searches.poll() instanceof QueueKeySearch next) {
            if (!next.hasMatch()) {
                if (isExpired()) {
                    searchedToMs =
                            Objects.requireNonNullElse(
                                    searchedToMs, Math.min(endMs, next.reachedMs()));
                    continue;
                }
                next.advance();
            } else if (read(next.takeMatch()) instanceof StoredMessage stored) {
                bytes += stored.message().bytes();
                if (found.size() == max || (bytes > MAX_RESULT_BYTES && !found.isEmpty())) {
                    return new Result(
                            found, Objects.requireNonNullElse(searchedToMs, stored.storedMs()));
                }
                found.add(stored);
            }
            if (!next.isDone()) {
                searches.add(next);
            }
        }
        return new Result(found, searchedToMs);
    }

    private @Nullable StoredMessage read(MessageId place) {
        try {
            return await(admin.user().message(place.toLong()));
        } catch (BrokerException e) {
            if (e.reason() == BrokerException.Reason.NO_MESSAGE) {
                return null;
            }
            throw e;
        }
    }
}
