package io.mainstay.head.kafka;

import io.mainstay.head.kafka.FetchSession.Part;
import io.mainstay.log.api.PartitionOffsets;
import io.mainstay.log.api.TopicStore;
import io.mainstay.log.api.ReadOutcome;
import io.mainstay.log.api.ReadOutcome.AbortedTransaction;
import io.mainstay.log.api.ReadOutcome.Corrupt;
import io.mainstay.log.api.ReadOutcome.Found;
import io.mainstay.log.api.ReadOutcome.NoPartition;
import io.mainstay.log.api.ReadOutcome.NotLeader;
import io.mainstay.log.api.ReadOutcome.OutOfRange;
import io.mainstay.log.api.StoredRecords;
import io.mainstay.log.api.TopicView;

import org.apache.kafka.common.Uuid;
import org.apache.kafka.common.message.FetchRequestData;
import org.apache.kafka.common.message.FetchRequestData.FetchPartition;
import org.apache.kafka.common.message.FetchResponseData;
import org.apache.kafka.common.message.FetchResponseData.FetchableTopicResponse;
import org.apache.kafka.common.message.FetchResponseData.PartitionData;
import org.apache.kafka.common.protocol.Errors;
import org.apache.kafka.common.record.internal.MemoryRecords;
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

/// One fetch: reads partition after partition, and waits for more records if there are fewer than the client wants. On its event loop, but for what it is told.
///
/// ```
/// read what may be new ─ enough, an error, or no time left → answer
///    ↑  └─ else: wait until one of its partitions changes, or time is over ┐
///    └──────────────────────────────────────────────────────────────────────┘
/// ```
final class Fetch {

    /// Requests name topics by id from this version on.
    static final int SINCE_IDS = 13;

    private static final int MOST_WAIT_MS = 5 * 60_000;

    private final FetchCall calls;
    private final Call call;
    private final FetchRequestData asked;
    private final FetchSession session;

    /// Whether the client hears of all partitions, not only of those with something new.
    private final boolean tellsAll;

    private final Map<Part, Seen> seen = new LinkedHashMap<>();
    private Iterator<Part> due = Collections.emptyIterator();
    private boolean failed;
    private boolean ended;
    private boolean waiting;
    private int bytes;

    /// What the answer may have; 0 while nothing is read for it.
    private int mostBytes;

    private @Nullable Future<?> timer;

    /// What was found of a partition.
    ///
    /// @param position `null`: it is not there, or not read here
    private record Seen(PartitionData data, @Nullable PartitionOffsets position) {

        boolean hasRecords() {
            return data.records().sizeInBytes() > 0;
        }
    }

    Fetch(FetchCall calls, Call call, FetchRequestData asked, FetchSession session) {
        this.calls = calls;
        this.call = call;
        this.asked = asked;
        this.session = session;
        this.tellsAll = asked.sessionEpoch() <= FetchSession.OPENS;
    }

    void begin() {
        if (asked.maxWaitMs() > 0) {
            timer =
                    call.loop()
                            .schedule(
                                    this::timeIsOver,
                                    Math.min(asked.maxWaitMs(), MOST_WAIT_MS),
                                    TimeUnit.MILLISECONDS);
        }
        call.caller().waits(this::giveUp);
        readAll();
    }

    private void readAll() {
        bytes = 0;
        mostBytes = calls.answers().begin(asked.maxBytes());
        due =
                session.due(calls.logs(), calls.topics(), call.version(), calls.clock().nanoTime())
                        .iterator();
        readOn();
    }

    /// Reads until one read is not answered at once.
    private void readOn() {
        while (due.hasNext()) {
            Part part = due.next();
            Answer read = new Answer();
            read(part, read);
            ReadOutcome outcome =
                    read.orLater(() -> call.loop().execute(() -> cameLate(part, read)));
            if (outcome == null) {
                return;
            }
            take(part, outcome);
        }
        allRead();
    }

    private void cameLate(Part part, Answer read) {
        if (!ended) {
            take(part, read.outcome());
            readOn();
        }
    }

    /// An outcome that may be there at once, or come on another thread.
    private static final class Answer {
        private @Nullable ReadOutcome outcome;
        private @Nullable Runnable late;

        synchronized void accept(ReadOutcome came) {
            outcome = came;
            if (late != null) {
                late.run();
            }
        }

        /// The outcome, or `null`: then `comes` runs when it is there.
        synchronized @Nullable ReadOutcome orLater(Runnable comes) {
            if (outcome == null) {
                late = comes;
            }
            return outcome;
        }

        synchronized ReadOutcome outcome() {
            if (outcome == null) {
                throw new IllegalStateException("nothing was read");
            }
            return outcome;
        }
    }

    private @Nullable TopicView topic(Part part) {
        return calls.topics().find(call.version(), SINCE_IDS, part.topic(), part.topicId());
    }

    private void read(Part part, Answer to) {
        TopicView topic = topic(part);
        if (topic == null || !topic.hasPartition(part.wish().partition())) {
            to.accept(new NoPartition());
            return;
        }
        FetchPartition wish = part.wish();
        int left = mostBytes - bytes;
        if (left <= 0) {
            // Its turn comes with the next request.
            PartitionOffsets position = calls.logs().leaderOffsets(topic, wish.partition());
            to.accept(
                    position == null
                            ? new NotLeader()
                            : new Found(position, StoredRecords.NONE, List.of()));
            return;
        }
        calls.logs()
                .read(
                        new TopicStore.ReadRequest(
                                topic,
                                wish.partition(),
                                wish.fetchOffset(),
                                Math.min(left, wish.partitionMaxBytes()),
                                committedOnly(),
                                true),
                        to::accept);
    }

    private boolean committedOnly() {
        return asked.isolationLevel() == 1;
    }

    private void take(Part part, ReadOutcome outcome) {
        FetchPartition wish = part.wish();
        PartitionData data =
                new PartitionData()
                        .setPartitionIndex(wish.partition())
                        .setRecords(MemoryRecords.EMPTY)
                        .setHighWatermark(-1);
        PartitionOffsets known = null;
        switch (outcome) {
            case Found(PartitionOffsets position, StoredRecords records, var aborted) -> {
                Errors error = epochError(wish, position);
                if (error == Errors.NONE) {
                    known = position;
                    describe(data, position);
                    data.setRecords(new Responses.Out(records));
                    data.setAbortedTransactions(committedOnly() ? told(aborted) : null);
                    bytes += records.bytes();
                } else {
                    fail(data, error);
                }
            }
            case OutOfRange(PartitionOffsets position) -> {
                // A deposed leader must not make a consumer reset an offset that its successor
                // gave.
                Errors error = epochError(wish, position);
                fail(data, error == Errors.NONE ? Errors.OFFSET_OUT_OF_RANGE : error);
            }
            case NoPartition _ ->
                    fail(
                            data,
                            topic(part) == null
                                    ? Topics.missing(call.version(), SINCE_IDS)
                                    : Errors.UNKNOWN_TOPIC_OR_PARTITION);
            case NotLeader _ -> fail(data, Errors.NOT_LEADER_OR_FOLLOWER);
            case Corrupt _ -> fail(data, Errors.KAFKA_STORAGE_ERROR);
        }
        Seen now = new Seen(data, known);
        seen.put(part, now);
        if (known != null && !now.hasRecords() && mostBytes > bytes) {
            session.isRead(part);
        }
    }

    /// In a fetch every negative epoch means that the client knows none.
    private static Errors epochError(FetchPartition wish, PartitionOffsets position) {
        return Topics.epochError(Math.max(-1, wish.currentLeaderEpoch()), position.leaderEpoch());
    }

    private static void describe(PartitionData data, PartitionOffsets position) {
        data.setHighWatermark(position.end())
                .setLastStableOffset(position.stableEnd())
                .setLogStartOffset(position.start());
    }

    private static List<FetchResponseData.AbortedTransaction> told(
            List<AbortedTransaction> aborted) {
        List<FetchResponseData.AbortedTransaction> told = new ArrayList<>();
        for (AbortedTransaction one : aborted) {
            told.add(
                    new FetchResponseData.AbortedTransaction()
                            .setProducerId(one.producerId())
                            .setFirstOffset(one.firstOffset()));
        }
        return told;
    }

    private void fail(PartitionData data, Errors error) {
        data.setErrorCode(error.code());
        failed = true;
    }

    private void allRead() {
        // What many clients have not taken yet may leave less room than this one wants at least.
        int enough = Math.min(asked.minBytes(), Math.max(1, mostBytes / 2));
        if (failed || bytes >= enough || timer == null || timer.isDone()) {
            end();
            return;
        }
        readEnded();
        waiting = true;
        session.await(() -> call.loop().execute(this::again));
    }

    private void again() {
        if (!ended) {
            waiting = false;
            readAll();
        }
    }

    private void timeIsOver() {
        // Whoever reads at the moment sees that the time is over and answers.
        if (!ended && waiting) {
            end();
        }
    }

    private void end() {
        FetchResponseData answer = new FetchResponseData().setSessionId(session.id());
        Map<TopicName, FetchableTopicResponse> topics = new HashMap<>();
        seen.forEach(
                (part, found) -> {
                    PartitionOffsets position = found.position;
                    boolean again = position == null || found.hasRecords();
                    boolean isNew = position == null || part.isNew(position);
                    if (tellsAll || again || isNew) {
                        topics.computeIfAbsent(
                                        new TopicName(part.topic(), part.topicId()),
                                        name -> name.in(answer))
                                .partitions()
                                .add(found.data);
                        session.told(part, position, again);
                    }
                });
        giveUp();
        call.caller().waits(null);
        call.answer(answer);
    }

    private record TopicName(String name, Uuid id) {

        FetchableTopicResponse in(FetchResponseData answer) {
            FetchableTopicResponse its = new FetchableTopicResponse().setTopic(name).setTopicId(id);
            answer.responses().add(its);
            return its;
        }
    }

    private void giveUp() {
        ended = true;
        readEnded();
        session.stopWaiting();
        if (session.id() == 0) {
            session.close();
        }
        if (timer != null) {
            timer.cancel(false);
        }
    }

    private void readEnded() {
        calls.answers().ended(mostBytes);
        mostBytes = 0;
    }
}
