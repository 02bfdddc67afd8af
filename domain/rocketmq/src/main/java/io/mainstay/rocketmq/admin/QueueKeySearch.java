package io.mainstay.rocketmq.admin;

import static io.mainstay.rocketmq.admin.BrokerAdmin.await;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.rocketmq.api.Message;
import io.mainstay.rocketmq.index.KeyIndex;
import io.mainstay.rocketmq.index.OffsetSpan;
import io.mainstay.topics.api.MessageId;
import io.mainstay.topics.api.RecordSearch;
import io.mainstay.topics.api.RecordSelector;
import io.mainstay.topics.api.TopicScan;
import io.mainstay.topics.api.TopicView;

import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;

/// Finds the messages with a key in one queue, newest first, by scanning the spans that the index names.
final class QueueKeySearch {
    private final AdminSession admin;
    private final TopicView topic;
    private final int queue;
    private final String key;
    private final Deque<OffsetSpan> candidates = new ArrayDeque<>();
    private final Deque<Hit> hits = new ArrayDeque<>();
    private OffsetSpan unsearched;
    private long scannedToMs = Long.MAX_VALUE;

    private record Hit(long offset, long timeMs) {}

    QueueKeySearch(AdminSession admin, TopicView topic, int queue, String key, OffsetSpan span) {
        this.admin = admin;
        this.topic = topic;
        this.queue = queue;
        this.key = key;
        this.unsearched = span;
    }

    /// Returns the latest time that a remaining match may have.
    long reachedMs() {
        return hasMatch() ? hits.getFirst().timeMs : scannedToMs;
    }

    boolean hasMatch() {
        return !hits.isEmpty();
    }

    MessageId takeMatch() {
        return new MessageId(topic, queue, false, hits.removeFirst().offset);
    }

    boolean isDone() {
        return !hasMatch() && candidates.isEmpty() && unsearched.from() >= unsearched.to();
    }

    /// Makes one request to the index, or scans one page.
    void advance() {
        OffsetSpan span = candidates.poll();
        if (span == null) {
            KeyIndex.Candidates found =
                    await(admin.broker().keyIndex().search(topic, queue, key, unsearched));
            candidates.addAll(found.spans());
            unsearched = new OffsetSpan(unsearched.from(), found.searchedFrom());
            return;
        }
        var range = new TopicScan.Range(queue, span.from(), span.to(), TopicScan.Range.UNREAD);
        var selector =
                new RecordSelector(
                        null, key, Message.MAX_PROPERTY_BYTES, Message.MAX_PROPERTY_BYTES);
        var scan =
                new TopicScan(
                        topic,
                        queue,
                        new TopicScan.Resume(List.of(range), false),
                        true,
                        true,
                        selector,
                        MessageLookup.MAX_MESSAGES);
        TopicScan.Result page = await(admin.store().scan(scan));
        for (TopicScan.Match match : page.matches()) {
            if (hasKey(match.record(), key)) {
                hits.add(new Hit(match.record().offset(), match.record().timeMs()));
            }
        }
        TopicScan.Range rest = page.remaining().getFirst();
        if (rest.timeMs() != TopicScan.Range.UNREAD) {
            scannedToMs = rest.timeMs();
        }
        if (rest.from() < rest.to()) {
            candidates.addFirst(new OffsetSpan(rest.from(), rest.to()));
        }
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
}
