package io.mainstay.messaging.topic;

import io.mainstay.messaging.api.QueueSession.PublishListener;
import io.mainstay.messaging.api.QueueSession.PublishOutcome;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.api.TopicRecordAccess;
import io.mainstay.messaging.api.TopicRecordAccess.Entry;
import io.mainstay.messaging.api.TopicRecordAccess.TopicSpec;
import io.mainstay.messaging.message.StoredMessage;
import io.mainstay.messaging.queue.ingress.RepublishedMessage;
import io.mainstay.messaging.queue.leader.ForwardingRound;
import io.mainstay.messaging.queue.leader.TopicWriter;
import io.mainstay.messaging.queue.session.PublishOutcomeAggregator;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;

/// Converts staged messages to records, and appends them as an idempotent producer.
record RoundWriter(TopicStreamService streams) implements TopicWriter {

    private static TopicBackedStream topicOf(QueueView stream) {
        return Objects.requireNonNull(TopicBackedStream.of(stream));
    }

    @Override
    public @Nullable TopicSpec spec(QueueView stream) {
        return streams.records() instanceof TopicRecordAccess access
                ? access.spec(topicOf(stream).topic())
                : null;
    }

    @Override
    public void ensureTopic(QueueView stream, Runnable done) {
        if (streams.records() instanceof TopicRecordAccess access) {
            var _ = topicOf(stream).ensureTopic(access).whenComplete((_, _) -> done.run());
        } else {
            done.run();
        }
    }

    @Override
    public int fit(QueueView stream, TopicSpec spec, List<StoredMessage> messages) {
        TopicRecordAccess access = Objects.requireNonNull(streams.records());
        TopicBackedStream topic = topicOf(stream);
        int count = 0;
        long bytes = 0;
        for (StoredMessage message : messages) {
            Entry record = toRecord(message, 0);
            boolean isAccepted = topic.accepts(access, spec, record);
            bytes += access.batchBytes(record);
            // The topic's codec can enlarge a batch.
            if (count < 0 && isAccepted
                    || count > 0 && (!isAccepted || bytes > spec.maxBatchBytes() / 2)) {
                break;
            }
            count += isAccepted ? 1 : -1;
        }
        return count;
    }

    @Override
    public void write(
            QueueView stream,
            TopicSpec spec,
            ForwardingRound round,
            List<StoredMessage> messages,
            Consumer<PublishOutcome> done) {
        boolean isRecreated = spec.id() > round.topicId();
        int partitions = isRecreated ? spec.partitions() : round.partitions();
        if (spec.id() < round.topicId() || spec.partitions() < partitions) {
            // This node's metadata is older than that of the previous leader.
            done.accept(PublishOutcome.FAILED);
            return;
        }
        TopicRecordAccess access = Objects.requireNonNull(streams.records());
        TopicBackedStream topic = topicOf(stream);
        long nowMs = streams.nowMs();
        Map<Integer, List<Entry>> batches = new TreeMap<>();
        for (StoredMessage message : messages) {
            Entry record = toRecord(message, nowMs);
            batches.computeIfAbsent(
                            topic.partitionOf(access, record, partitions, round.epoch()),
                            _ -> new ArrayList<>())
                    .add(record);
        }
        // Batches for another partition count differ, so they must not pass for duplicates.
        long producer = round.producer() ^ partitions;
        PublishListener joined =
                new PublishOutcomeAggregator((_, outcome) -> done.accept(outcome), batches.size());
        batches.forEach(
                (partition, records) ->
                        access.appendOnce(
                                topic.topic(),
                                partition,
                                producer,
                                round.epoch(),
                                records,
                                outcome -> {
                                    synchronized (joined) {
                                        joined.onPublishOutcome(0, outcome);
                                    }
                                }));
    }

    private static Entry toRecord(StoredMessage message, long nowMs) {
        return TopicRecordMapper.toRecord(
                new RepublishedMessage(
                        message.exchange(),
                        message.routingKey(),
                        message.storedProperties(),
                        message.body(),
                        -1,
                        0,
                        true,
                        0,
                        null),
                nowMs);
    }
}
