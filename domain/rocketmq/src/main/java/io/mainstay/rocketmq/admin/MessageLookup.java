package io.mainstay.rocketmq.admin;

import static io.mainstay.rocketmq.admin.BrokerAdmin.await;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.rocketmq.api.BrokerException;
import io.mainstay.rocketmq.api.Message;
import io.mainstay.rocketmq.api.RocketMqNames;
import io.mainstay.rocketmq.api.StoredMessage;
import io.mainstay.topics.api.KafkaAcl;
import io.mainstay.topics.api.MessageId;
import io.mainstay.topics.api.PartitionOffsets;
import io.mainstay.topics.api.RecordSearch;
import io.mainstay.topics.api.RecordSelector;
import io.mainstay.topics.api.TopicScan;
import io.mainstay.topics.api.TopicView;

import org.jspecify.annotations.Nullable;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.OptionalLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Finds messages by key or id. Keys have no index: a search scans the topic from its newest message
/// back, and reports how far it came.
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

    boolean isExpired() {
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
        List<TopicScan.Range> ranges = new ArrayList<>();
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
            ranges.add(new TopicScan.Range(queue, Math.min(from, to), to, TopicScan.Range.UNREAD));
        }
        return scan(
                topic,
                key,
                ranges,
                Math.min(endMs, admin.clock().wallMs()),
                Math.min(max, MAX_MESSAGES));
    }

    private Result scan(
            TopicView topic, String key, List<TopicScan.Range> all, long endMs, int max) {
        RecordSelector selector =
                new RecordSelector(
                        null, key, Message.MAX_PROPERTY_BYTES, Message.MAX_PROPERTY_BYTES);
        boolean hasCopies = RocketMqNames.groupOf(RocketMqNames.clientTopic(topic.name())) != null;
        List<StoredMessage> found = new ArrayList<>();
        long bytes = 0;
        List<TopicScan.Range> ranges = all;
        do {
            TopicScan.Result page =
                    await(
                            admin.store()
                                    .scan(
                                            new TopicScan(
                                                    topic,
                                                    -1,
                                                    new TopicScan.Resume(ranges, false),
                                                    true,
                                                    true,
                                                    selector,
                                                    MAX_MESSAGES)));
            for (TopicScan.Match match : page.matches()) {
                if (hasKey(match.record(), key)
                        && read(
                                        new MessageId(
                                                topic,
                                                match.partition(),
                                                false,
                                                match.record().offset()))
                                instanceof StoredMessage stored) {
                    bytes += stored.message().bytes();
                    if (found.size() == max || (bytes > MAX_RESULT_BYTES && !found.isEmpty())) {
                        return new Result(found, stored.storedMs());
                    }
                    found.add(stored);
                }
            }
            ranges = page.remaining().stream().filter(range -> range.from() < range.to()).toList();
            if (ranges.isEmpty()) {
                return new Result(found, null);
            }
            // A unique key repeats only where its producer retried, so the rest is not worth a
            // scan.
        } while (!isExpired()
                && (hasCopies
                        || found.stream()
                                .noneMatch(stored -> stored.message().uniqueKey().equals(key))));
        return new Result(
                found,
                ranges.stream()
                        .mapToLong(
                                range ->
                                        range.timeMs() == TopicScan.Range.UNREAD
                                                ? endMs
                                                : range.timeMs())
                        .max()
                        .orElseThrow());
    }

    /// The selector also matches substrings, other cases, and bodies.
    private static boolean hasKey(RecordSearch.RecordPreview record, String key) {
        byte[] keys = record.key();
        for (RecordSearch.Header header : record.headers()) {
            if (header.name().equals(Message.KEYS)) {
                keys = header.value();
            } else if (header.name().equals(Message.UNIQUE_KEY)
                    && Arrays.equals(header.value(), key.getBytes(UTF_8))) {
                return true;
            }
        }
        return keys != null && (" " + new String(keys, UTF_8) + " ").contains(" " + key + " ");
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
