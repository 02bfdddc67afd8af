package io.mainstay.head.kafka;

import io.mainstay.head.base.traffic.FlowKind;
import io.mainstay.topics.api.KafkaAcl;
import io.mainstay.topics.api.ReadOutcome;
import io.mainstay.topics.api.ReadOutcome.Found;
import io.mainstay.topics.api.ShareGroupDelivery.AckBatch;
import io.mainstay.topics.api.ShareGroupDelivery.AcquiredRange;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;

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

/// Executes one ShareFetch request. Applies its acknowledgements, then acquires records, waiting up
/// to the member's maximum wait time. Confined to the event loop, except for read and change
/// callbacks.
final class ShareFetchOperation {

    private static final int MAX_WAIT_MS = 5 * 60_000;

    private final ShareCalls calls;
    private final KafkaCall call;
    private final RemoteFetcher remote;
    private final KafkaPermissions permissions;
    private final ShareFetchRequestData request;
    private final ShareSession.Key key;
    private final ShareSession session;
    private final Map<ShareSession.Partition, PartitionData> results = new LinkedHashMap<>();
    private List<ShareSession.Partition> partitions = List.of();
    private int nextIndex;
    private int bytes;

    /// The memory reserved for the response; 0 while no read is in progress.
    private int maxBytes;

    private int records;
    private boolean failed;

    /// Whether a read failed or found only compacted records. The fetch then waits for a change
    /// instead of reading again.
    private boolean awaitChange;

    private boolean finished;
    private @Nullable Future<?> timer;
    private final List<AutoCloseable> watches = new ArrayList<>();

    ShareFetchOperation(
            ShareCalls calls,
            KafkaCall call,
            KafkaPermissions permissions,
            ShareFetchRequestData request,
            ShareSession.Key key,
            ShareSession session) {
        this.calls = calls;
        this.call = call;
        this.remote = call.caller().remoteFetcher(calls.responseMemory(), call.loop());
        this.permissions = permissions;
        this.request = request;
        this.key = key;
        this.session = session;
    }

    /// @param closesSession whether the member is leaving; it acquires nothing more and releases
    ///     its records
    void start(boolean closesSession) {
        List<CompletableFuture<?>> acknowledgements = new ArrayList<>();
        for (FetchTopic topic : request.topics()) {
            for (FetchPartition partition : topic.partitions()) {
                if (!partition.acknowledgementBatches().isEmpty()) {
                    acknowledgements.add(acknowledge(topic, partition));
                }
            }
        }
        boolean acquires = !closesSession && request.maxRecords() != 0;
        call.caller().setPendingCancel(this::cancel);
        CompletableFuture.allOf(acknowledgements.toArray(CompletableFuture[]::new))
                .thenRun(() -> call.loop().execute(() -> onAcknowledged(acquires, closesSession)));
    }

    private CompletableFuture<Void> acknowledge(FetchTopic topic, FetchPartition partition) {
        List<AckBatch> batches = new ArrayList<>();
        partition
                .acknowledgementBatches()
                .forEach(
                        each ->
                                batches.add(
                                        ShareCalls.toAcknowledgements(
                                                each.firstOffset(),
                                                each.lastOffset(),
                                                each.acknowledgeTypes())));
        PartitionData data =
                resultFor(new ShareSession.Partition(topic.topicId(), partition.partitionIndex()));
        return calls.acknowledgePartition(key, topic.topicId(), partition.partitionIndex(), batches)
                .thenAccept(error -> data.setAcknowledgeErrorCode(error.code()));
    }

    private PartitionData resultFor(ShareSession.Partition part) {
        return results.computeIfAbsent(
                part,
                entry -> {
                    PartitionData data =
                            new PartitionData()
                                    .setPartitionIndex(entry.partition())
                                    .setRecords(MemoryRecords.EMPTY);
                    data.currentLeader().setLeaderId(-1).setLeaderEpoch(-1);
                    return data;
                });
    }

    private void onAcknowledged(boolean acquires, boolean closesSession) {
        if (finished) {
            return;
        }
        if (closesSession) {
            calls.shares().release(key.group(), key.member());
        }
        if (!acquires) {
            respond();
            return;
        }
        if (request.maxWaitMs() > 0) {
            timer =
                    call.loop()
                            .schedule(
                                    this::onTimeout,
                                    Math.min(request.maxWaitMs(), MAX_WAIT_MS),
                                    TimeUnit.MILLISECONDS);
        }
        readAll();
    }

    private void readAll() {
        remote.startPass();
        partitions = session.rotate();
        nextIndex = 0;
        awaitChange = false;
        maxBytes = calls.responseMemory().reserve(request.maxBytes());
        readNext();
    }

    /// Reads partitions until one read does not complete synchronously.
    private void readNext() {
        while (!finished
                && nextIndex < partitions.size()
                && records < request.maxRecords()
                && remainingBytes() > 0) {
            ShareSession.Partition part = partitions.get(nextIndex++);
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
            long from = calls.shares().nextFetchOffset(key.group(), topic, part.partition());
            if (from < 0) {
                continue;
            }
            CompletableFuture<ReadOutcome> read = new CompletableFuture<>();
            TopicStore.ReadRequest local =
                    new TopicStore.ReadRequest(
                            topic,
                            part.partition(),
                            from,
                            remainingBytes(),
                            calls.shares().isReadCommitted(key.group()),
                            false,
                            true);
            calls.logs().read(local, read::complete);
            if (!read.isDone()) {
                read.thenAccept(
                        outcome ->
                                call.loop()
                                        .execute(
                                                () -> {
                                                    onRead(part, local, outcome);
                                                    readNext();
                                                }));
                return;
            }
            onRead(part, local, read.join());
        }
        if (!finished) {
            onAllRead();
        }
    }

    private int remainingBytes() {
        return maxBytes - bytes;
    }

    private void onRead(
            ShareSession.Partition part, TopicStore.ReadRequest read, ReadOutcome local) {
        acquireRecords(
                part,
                read.topic(),
                read.offset(),
                local instanceof ReadOutcome.Unavailable
                        ? remote.takeOrDefer(calls.logs(), read)
                        : local);
    }

    private void acquireRecords(
            ShareSession.Partition part, TopicView topic, long from, ReadOutcome outcome) {
        if (finished || !(outcome instanceof Found found) || found.records().bytes() == 0) {
            awaitChange = true;
            return;
        }
        List<AcquiredRange> acquired =
                calls.shares()
                        .acquire(
                                key.group(),
                                topic,
                                part.partition(),
                                key.member(),
                                from,
                                found,
                                request.maxRecords() - records);
        if (acquired.isEmpty()) {
            return;
        }
        PartitionData data =
                resultFor(part).setRecords(new KafkaResponseEncoder.RecordsRef(found.records()));
        for (AcquiredRange range : acquired) {
            data.acquiredRecords()
                    .add(
                            new AcquiredRecords()
                                    .setFirstOffset(range.first())
                                    .setLastOffset(range.last())
                                    .setDeliveryCount((short) range.deliveryCount()));
            int count = (int) (range.last() - range.first() + 1);
            records += count;
            call.caller().traffic().flow(FlowKind.TOPIC_READ, topic.name()).add(count);
        }
        bytes += found.records().bytes();
    }

    private void fail(ShareSession.Partition part, Errors error) {
        resultFor(part).setErrorCode(error.code());
        failed = true;
    }

    private void onAllRead() {
        remote.finishPass(calls.logs(), nextIndex < partitions.size());
        if (failed || records > 0 || timer == null || timer.isDone()) {
            respond();
            return;
        }
        releaseMemory();
        AtomicBoolean woken = new AtomicBoolean();
        Runnable wake =
                () -> {
                    if (woken.compareAndSet(false, true)) {
                        call.loop().execute(this::onPartitionChanged);
                    }
                };
        List<Long> watched = new ArrayList<>();
        for (ShareSession.Partition part : partitions) {
            TopicView topic = calls.topic(part.topic());
            watched.add(topic == null ? -1 : topic.partitionId(part.partition()));
        }
        watches.add(calls.logs().watch(watched, wake));
        watches.add(calls.shares().watch(watched, wake));
        remote.await(wake);
        // Catch records that arrived between reading and watching.
        for (ShareSession.Partition part :
                awaitChange ? List.<ShareSession.Partition>of() : partitions) {
            TopicView topic = calls.topic(part.topic());
            if (topic == null
                    || calls.shares().nextFetchOffset(key.group(), topic, part.partition()) >= 0) {
                wake.run();
            }
        }
    }

    private void onPartitionChanged() {
        if (!finished) {
            unwatch();
            readAll();
        }
    }

    private void onTimeout() {
        // A read in progress notices the timeout itself and responds.
        if (!finished && !watches.isEmpty()) {
            respond();
        }
    }

    private void respond() {
        cancel();
        call.caller().setPendingCancel(null);
        ShareFetchResponseData response =
                new ShareFetchResponseData()
                        .setAcquisitionLockTimeoutMs(calls.shares().lockMs(key.group()));
        results.forEach(
                (part, data) -> {
                    ShareFetchableTopicResponse entry = response.responses().find(part.topic());
                    if (entry == null) {
                        entry = new ShareFetchableTopicResponse().setTopicId(part.topic());
                        response.responses().add(entry);
                    }
                    entry.partitions().add(data);
                });
        call.respond(response);
    }

    private void cancel() {
        finished = true;
        remote.stopWaiting();
        releaseMemory();
        unwatch();
        if (timer != null) {
            timer.cancel(false);
        }
    }

    private void releaseMemory() {
        calls.responseMemory().release(maxBytes);
        maxBytes = 0;
    }

    private void unwatch() {
        for (AutoCloseable watch : watches) {
            try {
                watch.close();
            } catch (Exception e) {
                throw new IllegalStateException("Cannot close a partition watch", e);
            }
        }
        watches.clear();
    }
}
