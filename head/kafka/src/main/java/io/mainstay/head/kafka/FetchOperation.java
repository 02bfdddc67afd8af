package io.mainstay.head.kafka;

import io.mainstay.head.base.traffic.FlowKind;
import io.mainstay.head.kafka.FetchSession.CachedPartition;
import io.mainstay.topics.api.KafkaAcl;
import io.mainstay.topics.api.PartitionOffsets;
import io.mainstay.topics.api.ReadOutcome;
import io.mainstay.topics.api.ReadOutcome.AbortedTransaction;
import io.mainstay.topics.api.ReadOutcome.Corrupt;
import io.mainstay.topics.api.ReadOutcome.Found;
import io.mainstay.topics.api.ReadOutcome.NoPartition;
import io.mainstay.topics.api.ReadOutcome.NotLeader;
import io.mainstay.topics.api.ReadOutcome.OutOfRange;
import io.mainstay.topics.api.StoredRecords;
import io.mainstay.topics.api.TopicStore;
import io.mainstay.topics.api.TopicView;

import org.apache.kafka.common.IsolationLevel;
import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
import org.apache.kafka.common.requests.FetchResponse;
import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/// Executes one Fetch request. Reads the partitions in order, and waits for more records if there
/// are fewer bytes than the client's minimum. Confined to the event loop, except for read and
/// change callbacks.
///
/// ```
/// read changed partitions ─ enough bytes, an error, or timeout → respond
///    ↑  └─ else: wait until one of the partitions changes, or the timeout ┐
///    └────────────────────────────────────────────────────────────────────┘
/// ```
final class FetchOperation {

    /// Requests name topics by id from this version on.
    static final int FIRST_VERSION_WITH_IDS = 13;

    private static final int MAX_WAIT_MS = 5 * 60_000;

    /// An empty response waits at least this long for evicted records, as with Kafka's `remote.fetch.max.wait.ms`.
    private static final int REMOTE_WAIT_MS = 500;

    private final FetchCall calls;
    private final KafkaCall call;
    private final KafkaPermissions permissions;
    private final RemoteFetcher remote;
    private final FetchRequestData request;
    private final FetchSession session;

    /// Whether the response lists all partitions, not only the changed ones.
    private final boolean fullResponse;

    private final Map<CachedPartition, PartitionResult> results = new LinkedHashMap<>();

    /// By topic name, so that a request logs each denial once.
    private final Map<String, Boolean> readable = new HashMap<>();

    private Iterator<CachedPartition> due = Collections.emptyIterator();
    private boolean failed;
    private boolean finished;
    private boolean waiting;

    /// Whether the response has evicted records, which another pass would have to read again.
    private boolean hasRemoteRecords;

    private boolean isWaitExtended;

    private int bytes;

    /// The memory reserved for the response; 0 while no read is in progress.
    private int maxBytes;

    private @Nullable Future<?> timer;

    /// The result of reading one partition.
    ///
    /// @param position `null` if the partition does not exist or cannot be read on this node
    private record PartitionResult(PartitionData data, @Nullable PartitionOffsets position) {

        boolean hasRecords() {
            return data.records().sizeInBytes() > 0;
        }
    }

    FetchOperation(
            FetchCall calls,
            KafkaCall call,
            KafkaPermissions permissions,
            FetchRequestData request,
            FetchSession session) {
        this.calls = calls;
        this.call = call;
        this.permissions = permissions;
        this.remote = call.caller().remoteFetcher(calls.responseMemory(), call.loop());
        this.request = request;
        this.session = session;
        this.fullResponse = request.sessionEpoch() <= FetchSession.INITIAL_EPOCH;
    }

    void start() {
        if (request.maxWaitMs() > 0) {
            startTimer(Math.min(request.maxWaitMs(), MAX_WAIT_MS));
        }
        call.caller().setPendingCancel(this::cancel);
        readAll();
    }

    private void startTimer(int waitMs) {
        if (timer != null) {
            timer.cancel(false);
        }
        timer = call.loop().schedule(this::onTimeout, waitMs, TimeUnit.MILLISECONDS);
    }

    private void readAll() {
        remote.startPass();
        bytes = 0;
        maxBytes = calls.responseMemory().reserve(request.maxBytes());
        due =
                session.duePartitions(
                                calls.logs(),
                                calls.topics(),
                                call.version(),
                                calls.clock().nanoTime())
                        .iterator();
        readNext();
    }

    /// Reads partitions until one read does not complete synchronously.
    private void readNext() {
        while (due.hasNext()) {
            CachedPartition partition = due.next();
            TopicView topic = topic(partition);
            if (!mayRead(topic == null ? partition.topic() : topic.name())) {
                deny(partition);
                continue;
            }
            PendingRead read = new PendingRead();
            read(topic, partition, read);
            ReadOutcome outcome =
                    read.outcomeOrRegister(
                            () -> call.loop().execute(() -> onAsyncRead(partition, read)));
            if (outcome == null) {
                return;
            }
            onReadOutcome(partition, read);
        }
        onAllRead();
    }

    /// Checked at each read, because the requests of a session do not repeat its partitions.
    ///
    /// @param topic empty for an unknown id
    private boolean mayRead(String topic) {
        return topic.isEmpty()
                || readable.computeIfAbsent(
                        topic, _ -> permissions.authorize(KafkaAcl.READ, KafkaAcl.TOPIC, topic));
    }

    /// Unlike other errors it does not end the wait, or a consumer that also reads other topics would spin.
    private void deny(CachedPartition partition) {
        PartitionData data =
                FetchResponse.partitionResponse(
                                partition.request().partition(), Errors.TOPIC_AUTHORIZATION_FAILED)
                        .setRecords(MemoryRecords.EMPTY);
        results.put(partition, new PartitionResult(data, null));
    }

    private void onAsyncRead(CachedPartition partition, PendingRead read) {
        if (!finished) {
            onReadOutcome(partition, read);
            readNext();
        }
    }

    /// The outcome of a read, which arrives either synchronously or on another thread.
    private static final class PendingRead {
        private TopicStore.@Nullable ReadRequest request;
        private @Nullable ReadOutcome outcome;
        private @Nullable Runnable callback;

        synchronized void accept(ReadOutcome result) {
            outcome = result;
            if (callback != null) {
                callback.run();
            }
        }

        /// Returns the outcome if it is available. Otherwise returns `null` and runs `onOutcome`
        /// when it arrives.
        synchronized @Nullable ReadOutcome outcomeOrRegister(Runnable onOutcome) {
            if (outcome == null) {
                callback = onOutcome;
            }
            return outcome;
        }

        synchronized ReadOutcome outcome() {
            if (outcome == null) {
                throw new IllegalStateException("Read has not completed");
            }
            return outcome;
        }
    }

    private @Nullable TopicView topic(CachedPartition partition) {
        return calls.topics()
                .find(
                        call.version(),
                        FIRST_VERSION_WITH_IDS,
                        partition.topic(),
                        partition.topicId());
    }

    private void read(@Nullable TopicView topic, CachedPartition partition, PendingRead to) {
        if (topic == null || !topic.hasPartition(partition.request().partition())) {
            to.accept(new NoPartition());
            return;
        }
        FetchPartition requested = partition.request();
        int remaining = maxBytes - bytes;
        if (remaining <= 0) {
            // The response is full, so this partition is read in the next request.
            PartitionOffsets position = calls.logs().leaderOffsets(topic, requested.partition());
            to.accept(
                    position == null
                            ? new NotLeader()
                            : new Found(position, StoredRecords.NONE, List.of()));
            return;
        }
        to.request =
                new TopicStore.ReadRequest(
                        topic,
                        requested.partition(),
                        requested.fetchOffset(),
                        Math.min(remaining, requested.partitionMaxBytes()),
                        isReadCommitted(),
                        true,
                        true);
        calls.logs().read(to.request, to::accept);
    }

    private boolean isReadCommitted() {
        return request.isolationLevel() != IsolationLevel.READ_UNCOMMITTED.id();
    }

    private void onReadOutcome(CachedPartition partition, PendingRead read) {
        ReadOutcome outcome = read.outcome();
        boolean isEvicted = outcome instanceof ReadOutcome.Unavailable;
        if (isEvicted && read.request != null) {
            outcome = remote.takeOrDefer(calls.logs(), read.request);
        }
        FetchPartition requested = partition.request();
        PartitionData data =
                new PartitionData()
                        .setPartitionIndex(requested.partition())
                        .setRecords(MemoryRecords.EMPTY)
                        .setHighWatermark(-1);
        PartitionOffsets validPosition = null;
        switch (outcome) {
            case Found(PartitionOffsets position, StoredRecords records, var aborted) -> {
                Errors error = epochError(requested, position);
                if (error == Errors.NONE) {
                    validPosition = position;
                    describe(data, position);
                    data.setRecords(new KafkaResponseEncoder.RecordsRef(records));
                    data.setAbortedTransactions(
                            isReadCommitted() ? toAbortedTransactions(aborted) : null);
                    bytes += records.bytes();
                } else {
                    fail(data, error);
                }
            }
            case OutOfRange(PartitionOffsets position) -> {
                // A deposed leader must not make a consumer reset an offset that it got from the
                // new leader.
                Errors error = epochError(requested, position);
                fail(data, error == Errors.NONE ? Errors.OFFSET_OUT_OF_RANGE : error);
            }
            case NoPartition _ ->
                    fail(
                            data,
                            topic(partition) == null
                                    ? TopicResolver.notFoundError(
                                            call.version(), FIRST_VERSION_WITH_IDS)
                                    : Errors.UNKNOWN_TOPIC_OR_PARTITION);
            case NotLeader _ -> fail(data, Errors.NOT_LEADER_OR_FOLLOWER);
            case Corrupt _, ReadOutcome.Unavailable _ -> fail(data, Errors.KAFKA_STORAGE_ERROR);
        }
        PartitionResult result = new PartitionResult(data, validPosition);
        results.put(partition, result);
        if (isEvicted) {
            hasRemoteRecords |= result.hasRecords();
        } else if (validPosition != null && !result.hasRecords() && maxBytes > bytes) {
            session.markCaughtUp(partition);
        }
    }

    /// In a fetch, any negative epoch means that the client has none.
    private static Errors epochError(FetchPartition requested, PartitionOffsets position) {
        return TopicResolver.epochError(
                Math.max(-1, requested.currentLeaderEpoch()), position.leaderEpoch());
    }

    private static void describe(PartitionData data, PartitionOffsets position) {
        data.setHighWatermark(position.end())
                .setLastStableOffset(position.stableEnd())
                .setLogStartOffset(position.start());
    }

    private static List<FetchResponseData.AbortedTransaction> toAbortedTransactions(
            List<AbortedTransaction> aborted) {
        List<FetchResponseData.AbortedTransaction> converted = new ArrayList<>();
        for (AbortedTransaction one : aborted) {
            converted.add(
                    new FetchResponseData.AbortedTransaction()
                            .setProducerId(one.producerId())
                            .setFirstOffset(one.firstOffset()));
        }
        return converted;
    }

    private void fail(PartitionData data, Errors error) {
        data.setErrorCode(error.code());
        failed = true;
    }

    private void onAllRead() {
        remote.finishPass(calls.logs(), bytes >= maxBytes);
        // Under memory pressure the reservation may be smaller than the client's minimum.
        int minBytes = Math.min(request.minBytes(), Math.max(1, maxBytes / 2));
        boolean awaitsRemote = bytes == 0 && remote.hasDeferred();
        if (awaitsRemote
                && !isWaitExtended
                && (request.maxWaitMs() < REMOTE_WAIT_MS || minBytes <= 0)) {
            isWaitExtended = true;
            startTimer(REMOTE_WAIT_MS);
        }
        boolean hasEnough =
                hasRemoteRecords || (!awaitsRemote && (isWaitExtended || bytes >= minBytes));
        if (failed || hasEnough || timer == null || timer.isDone()) {
            respond();
            return;
        }
        releaseMemory();
        waiting = true;
        session.await(() -> call.loop().execute(this::onPartitionChanged));
        remote.await(this::onPartitionChanged);
    }

    private void onPartitionChanged() {
        if (!finished && waiting) {
            waiting = false;
            readAll();
        }
    }

    private void onTimeout() {
        // A read in progress notices the timeout itself and responds.
        if (!finished && waiting) {
            respond();
        }
    }

    private void respond() {
        FetchResponseData response = new FetchResponseData().setSessionId(session.id());
        Map<TopicName, FetchableTopicResponse> topics = new HashMap<>();
        results.forEach(
                (partition, found) -> {
                    PartitionOffsets position = found.position;
                    boolean mayHaveMore = position == null || found.hasRecords();
                    boolean isNew = position == null || partition.hasChanged(position);
                    if (fullResponse || mayHaveMore || isNew) {
                        topics.computeIfAbsent(
                                        new TopicName(partition.topic(), partition.topicId()),
                                        name -> name.addTo(response))
                                .partitions()
                                .add(found.data);
                        countRecords(partition, found);
                        session.onSent(partition, position, mayHaveMore);
                    }
                });
        cancel();
        call.caller().setPendingCancel(null);
        call.respond(response);
    }

    /// Counts offsets, so transaction markers and the gaps of compaction count as records.
    private void countRecords(CachedPartition partition, PartitionResult result) {
        if (result.hasRecords()
                && result.data.records() instanceof KafkaResponseEncoder.RecordsRef(var records)
                && topic(partition) instanceof TopicView topic) {
            call.caller()
                    .traffic()
                    .flow(FlowKind.TOPIC_READ, topic.name())
                    .add(Math.max(0, records.nextOffset() - partition.request().fetchOffset()));
        }
    }

    private record TopicName(String name, Uuid id) {

        FetchableTopicResponse addTo(FetchResponseData response) {
            FetchableTopicResponse topicResponse =
                    new FetchableTopicResponse().setTopic(name).setTopicId(id);
            response.responses().add(topicResponse);
            return topicResponse;
        }
    }

    private void cancel() {
        finished = true;
        remote.stopWaiting();
        releaseMemory();
        session.stopWaiting();
        if (session.id() == 0) {
            session.close();
        }
        if (timer != null) {
            timer.cancel(false);
        }
    }

    private void releaseMemory() {
        calls.responseMemory().release(maxBytes);
        maxBytes = 0;
    }
}
