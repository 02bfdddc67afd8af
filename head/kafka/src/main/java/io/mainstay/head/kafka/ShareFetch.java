package io.mainstay.head.kafka;

import io.mainstay.log.api.KafkaAcl;
import io.mainstay.log.api.TopicStore;
import io.mainstay.log.api.ReadOutcome;
import io.mainstay.log.api.ReadOutcome.Found;
import io.mainstay.log.api.ShareGroupDelivery.AcquiredRange;
import io.mainstay.log.api.ShareGroupDelivery.AckBatch;
import io.mainstay.log.api.TopicView;

import org.apache.kafka.common.message.ShareFetchRequestData;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchPartition;
import org.apache.kafka.common.message.ShareFetchRequestData.FetchTopic;
import org.apache.kafka.common.message.ShareFetchResponseData;
import org.apache.kafka.common.message.ShareFetchResponseData.AcquiredRecords;
import org.apache.kafka.common.message.ShareFetchResponseData.PartitionData;
import org.apache.kafka.common.message.ShareFetchResponseData.ShareFetchableTopicResponse;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/// One fetch of a member of a share group: settles what it brings, then takes records, and waits for some as long as the member wants. On its event loop, but for what it is told.
final class ShareFetch {

    private static final int MOST_WAIT_MS = 5 * 60_000;

    private final ShareCalls calls;
    private final Call call;
    private final Permissions permissions;
    private final ShareFetchRequestData asked;
    private final ShareSession.Key who;
    private final ShareSession session;
    private final Map<ShareSession.Part, PartitionData> answers = new LinkedHashMap<>();
    private List<ShareSession.Part> parts = List.of();
    private int at;
    private int bytes;

    /// What the answer may have; 0 while nothing is read for it.
    private int mostBytes;

    private int records;
    private boolean failed;

    /// Whether something could not be read, or compaction left nothing there: then it waits for a change.
    private boolean stuck;

    private boolean ended;
    private @Nullable Future<?> timer;
    private final List<AutoCloseable> watches = new ArrayList<>();

    ShareFetch(
            ShareCalls calls,
            Call call,
            Permissions permissions,
            ShareFetchRequestData asked,
            ShareSession.Key who,
            ShareSession session) {
        this.calls = calls;
        this.call = call;
        this.permissions = permissions;
        this.asked = asked;
        this.who = who;
        this.session = session;
    }

    /// @param last whether the member goes: it gets nothing more and gives back what it has
    void begin(boolean last) {
        List<CompletableFuture<?>> settled = new ArrayList<>();
        for (FetchTopic topic : asked.topics()) {
            for (FetchPartition partition : topic.partitions()) {
                if (!partition.acknowledgementBatches().isEmpty()) {
                    settled.add(settle(topic, partition));
                }
            }
        }
        boolean takes = !last && asked.maxRecords() != 0;
        call.caller().waits(this::giveUp);
        CompletableFuture.allOf(settled.toArray(CompletableFuture[]::new))
                .thenRun(() -> call.loop().execute(() -> settled(takes, last)));
    }

    private CompletableFuture<Void> settle(FetchTopic topic, FetchPartition partition) {
        List<AckBatch> verdicts = new ArrayList<>();
        partition
                .acknowledgementBatches()
                .forEach(
                        each ->
                                verdicts.add(
                                        ShareCalls.verdicts(
                                                each.firstOffset(),
                                                each.lastOffset(),
                                                each.acknowledgeTypes())));
        PartitionData data =
                answer(new ShareSession.Part(topic.topicId(), partition.partitionIndex()));
        return calls.settle(who, topic.topicId(), partition.partitionIndex(), verdicts)
                .thenAccept(error -> data.setAcknowledgeErrorCode(error.code()));
    }

    private PartitionData answer(ShareSession.Part part) {
        return answers.computeIfAbsent(
                part,
                its -> {
                    PartitionData data =
                            new PartitionData()
                                    .setPartitionIndex(its.partition())
                                    .setRecords(MemoryRecords.EMPTY);
                    data.currentLeader().setLeaderId(-1).setLeaderEpoch(-1);
                    return data;
                });
    }

    private void settled(boolean takes, boolean last) {
        if (ended) {
            return;
        }
        if (last) {
            calls.shares().release(who.group(), who.member());
        }
        if (!takes) {
            end();
            return;
        }
        if (asked.maxWaitMs() > 0) {
            timer =
                    call.loop()
                            .schedule(
                                    this::timeIsOver,
                                    Math.min(asked.maxWaitMs(), MOST_WAIT_MS),
                                    TimeUnit.MILLISECONDS);
        }
        readAll();
    }

    private void readAll() {
        parts = session.inTurn();
        at = 0;
        stuck = false;
        mostBytes = calls.underWay().begin(asked.maxBytes());
        readOn();
    }

    /// Reads until one read is not answered at once.
    private void readOn() {
        while (!ended && at < parts.size() && records < asked.maxRecords() && room() > 0) {
            ShareSession.Part part = parts.get(at++);
            TopicView topic = calls.topic(part.topic());
            if (topic == null || !topic.hasPartition(part.partition())) {
                fail(
                        part,
                        topic == null
                                ? Errors.UNKNOWN_TOPIC_ID
                                : Errors.UNKNOWN_TOPIC_OR_PARTITION);
                continue;
            }
            // The session has topics that this request does not name, and ACLs may have changed.
            if (!permissions.allows(KafkaAcl.READ, KafkaAcl.TOPIC, topic.name())) {
                fail(part, Errors.TOPIC_AUTHORIZATION_FAILED);
                continue;
            }
            if (calls.logs().leaderOffsets(topic, part.partition()) == null) {
                fail(part, Errors.NOT_LEADER_OR_FOLLOWER);
                continue;
            }
            long from = calls.shares().nextFetchOffset(who.group(), topic, part.partition());
            if (from < 0) {
                continue;
            }
            CompletableFuture<ReadOutcome> read = new CompletableFuture<>();
            calls.logs()
                    .read(
                            new TopicStore.ReadRequest(
                                    topic,
                                    part.partition(),
                                    from,
                                    room(),
                                    calls.shares().isReadCommitted(who.group())),
                            read::complete);
            if (!read.isDone()) {
                read.thenAccept(
                        outcome ->
                                call.loop()
                                        .execute(
                                                () -> {
                                                    take(part, topic, from, outcome);
                                                    readOn();
                                                }));
                return;
            }
            take(part, topic, from, read.join());
        }
        if (!ended) {
            allRead();
        }
    }

    private int room() {
        return mostBytes - bytes;
    }

    private void take(ShareSession.Part part, TopicView topic, long from, ReadOutcome outcome) {
        if (ended || !(outcome instanceof Found found) || found.records().bytes() == 0) {
            stuck = true;
            return;
        }
        List<AcquiredRange> taken =
                calls.shares()
                        .acquire(
                                who.group(),
                                topic,
                                part.partition(),
                                who.member(),
                                from,
                                found,
                                asked.maxRecords() - records);
        if (taken.isEmpty()) {
            return;
        }
        PartitionData data = answer(part).setRecords(new Responses.Out(found.records()));
        for (AcquiredRange range : taken) {
            data.acquiredRecords()
                    .add(
                            new AcquiredRecords()
                                    .setFirstOffset(range.first())
                                    .setLastOffset(range.last())
                                    .setDeliveryCount((short) range.deliveryCount()));
            records += (int) (range.last() - range.first() + 1);
        }
        bytes += found.records().bytes();
    }

    private void fail(ShareSession.Part part, Errors error) {
        answer(part).setErrorCode(error.code());
        failed = true;
    }

    private void allRead() {
        if (failed || records > 0 || timer == null || timer.isDone()) {
            end();
            return;
        }
        readEnded();
        AtomicBoolean woken = new AtomicBoolean();
        Runnable wake =
                () -> {
                    if (woken.compareAndSet(false, true)) {
                        call.loop().execute(this::again);
                    }
                };
        List<Long> watched = new ArrayList<>();
        for (ShareSession.Part part : parts) {
            TopicView topic = calls.topic(part.topic());
            watched.add(topic == null ? -1 : topic.partitionId(part.partition()));
        }
        watches.add(calls.logs().watch(watched, wake));
        watches.add(calls.shares().watch(watched, wake));
        // What came between reading and watching.
        for (ShareSession.Part part : stuck ? List.<ShareSession.Part>of() : parts) {
            TopicView topic = calls.topic(part.topic());
            if (topic == null || calls.shares().nextFetchOffset(who.group(), topic, part.partition()) >= 0) {
                wake.run();
            }
        }
    }

    private void again() {
        if (!ended) {
            unwatch();
            readAll();
        }
    }

    private void timeIsOver() {
        // Whoever reads at the moment sees that the time is over and answers.
        if (!ended && !watches.isEmpty()) {
            end();
        }
    }

    private void end() {
        giveUp();
        call.caller().waits(null);
        ShareFetchResponseData answer =
                new ShareFetchResponseData()
                        .setAcquisitionLockTimeoutMs(calls.shares().lockMs(who.group()));
        answers.forEach(
                (part, data) -> {
                    ShareFetchableTopicResponse its = answer.responses().find(part.topic());
                    if (its == null) {
                        its = new ShareFetchableTopicResponse().setTopicId(part.topic());
                        answer.responses().add(its);
                    }
                    its.partitions().add(data);
                });
        call.answer(answer);
    }

    private void giveUp() {
        ended = true;
        readEnded();
        unwatch();
        if (timer != null) {
            timer.cancel(false);
        }
    }

    private void readEnded() {
        calls.underWay().ended(mostBytes);
        mostBytes = 0;
    }

    private void unwatch() {
        for (AutoCloseable watch : watches) {
            try {
                watch.close();
            } catch (Exception e) {
                throw new IllegalStateException("a watch cannot be ended", e);
            }
        }
        watches.clear();
    }
}
