package io.mainstay.topics.service;

import io.mainstay.common.MetricRegistry;
import io.mainstay.common.Result;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.kernel.runtime.LeaderCalls;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.kernel.runtime.ServiceRuntime;
import io.mainstay.kernel.timer.ClusterClock;
import io.mainstay.platform.Clock;
import io.mainstay.topics.api.AppendedBatch;
import io.mainstay.topics.api.HeldRecord;
import io.mainstay.topics.api.HeldRecords;
import io.mainstay.topics.api.Hold;
import io.mainstay.topics.api.MessageId;
import io.mainstay.topics.api.TopicView;
import io.mainstay.topics.command.HeldCommandCodec;
import io.mainstay.topics.command.PartitionCommand.Decide;
import io.mainstay.topics.command.PartitionCommand.Decision;
import io.mainstay.topics.command.PartitionCommandCodec;
import io.mainstay.topics.service.HeldRpcs.HeldBatch;
import io.mainstay.topics.service.HeldRpcs.HeldKey;
import io.mainstay.topics.state.PartitionsMachine;
import io.mainstay.topics.view.HeldEntry;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/// Implements [HeldRecords], and runs releases and checks in the raft groups that this node leads.
/// Thread-safe.
final class HeldRecordService implements HeldRecords {
    private final TopicStoreService store;
    private final ReplicatedService<PartitionsMachine, Result<AppendedBatch>> partitions;
    private final LeaderCalls leaders;
    private final Executor reader;
    private final ClusterClock clusterClock;
    private final HeldReleaser releaser;
    private final HalfMessageChecks checks;

    /// @param reader reads batches from disk
    HeldRecordService(
            TopicStoreService store,
            ReplicatedService<PartitionsMachine, Result<AppendedBatch>> partitions,
            LeaderCalls leaders,
            @Nullable PeerRpc rpc,
            Executor reader,
            Clock clock,
            ClusterClock clusterClock) {
        this.store = store;
        this.partitions = partitions;
        this.leaders = leaders;
        this.reader = reader;
        this.clusterClock = clusterClock;
        this.releaser = new HeldReleaser(store, reader, clock, clusterClock);
        this.checks = new HalfMessageChecks(this, store::topics, rpc);
    }

    void start() {
        leaders.serve(HeldRpcs.READ, this::serveRead);
        checks.serve();
        partitions.onLeader(
                leader -> {
                    var replica = leader.replica();
                    var dueReleases =
                            new DueBatchPoller(replica, clusterClock, false, releaser::run);
                    var dueChecks =
                            new DueBatchPoller(
                                    replica,
                                    clusterClock,
                                    true,
                                    round -> checks.run(replica.id(), round));
                    leader.every(
                            ServiceRuntime.TICK,
                            () -> {
                                dueReleases.poll();
                                dueChecks.poll();
                            });
                    replica.machine().onDecision(dueReleases::poll);
                    return () -> replica.machine().onDecision(() -> {});
                });
    }

    void registerMetrics(MetricRegistry meters) {
        new HeldMetrics(store, partitions, meters).register(releaser::released, checks::sentChecks);
    }

    private boolean mayBeHeld(MessageId id) {
        return id.held() && id.topic().hasPartition(id.partition());
    }

    @Override
    public void hold(
            TopicView topic,
            int partition,
            ByteBuffer batch,
            Hold hold,
            Consumer<Result<AppendedBatch>> done) {
        store.appendWithinQuota(
                topic, partition, batch, hold.startingAt(clusterClock.read().localMs()), done);
    }

    @Override
    public CompletableFuture<Outcome> commit(MessageId id, long token) {
        return decide(id, Decision.IDEMPOTENT_COMMIT, token, 0);
    }

    @Override
    public CompletableFuture<Outcome> rollBack(MessageId id, long token) {
        return decide(id, Decision.ROLL_BACK, token, 0);
    }

    @Override
    public CompletableFuture<Outcome> rollBackAfterCheck(MessageId id, long token, long windowMs) {
        return decide(id, Decision.ROLL_BACK_AFTER_CHECK, token, windowMs);
    }

    /// Finds the copies of half messages in their topics' other partitions; none if a partition is unavailable.
    CompletableFuture<List<HeldRpcs.Copy>> findCopies(List<HeldRpcs.CopySearch> searches) {
        Set<Integer> groups = new TreeSet<>();
        for (HeldRpcs.CopySearch search : searches) {
            if (store.topics().topicOf(search.half().partition()) instanceof TopicView topic) {
                groups.addAll(topic.raftGroups());
            }
        }
        if (groups.isEmpty()) {
            return CompletableFuture.completedFuture(List.of());
        }
        return partitions
                .readEach(groups, HeldRpcs.COPIES, searches)
                .thenApply(found -> found.stream().flatMap(List::stream).toList())
                .exceptionally(_ -> List.of());
    }

    @Override
    public CompletableFuture<Outcome> recall(MessageId id, long token) {
        return decide(id, Decision.RECALL, token, 0);
    }

    @Override
    public CompletableFuture<Outcome> reschedule(MessageId id, long token, long delayMs) {
        return decide(id, Decision.RESCHEDULE, token, delayMs);
    }

    private CompletableFuture<Outcome> decide(
            MessageId id, Decision decision, long token, long delayMs) {
        if (!mayBeHeld(id)) {
            return CompletableFuture.completedFuture(Outcome.NOT_HELD);
        }
        long partition = id.topic().partitionId(id.partition());
        return write(
                id.topic().raftGroups().get(id.partition()),
                new Decide(partition, decision, id.offset(), token, delayMs));
    }

    CompletableFuture<Outcome> write(int raftGroup, Decide command) {
        CompletableFuture<Result<Result<AppendedBatch>>> written = new CompletableFuture<>();
        partitions.write(
                raftGroup,
                new EncodedCommand(
                        PartitionCommandCodec.level(command),
                        HeldCommandCodec.decide(command),
                        true),
                written::complete);
        return written.thenApply(HeldRecordService::outcomeOf);
    }

    private static Outcome outcomeOf(Result<Result<AppendedBatch>> result) {
        return result.map(
                        reply ->
                                reply instanceof Result.Applied(AppendedBatch.Stored _)
                                        ? Outcome.DONE
                                        : Outcome.NOT_HELD)
                .orElse(_ -> Outcome.UNAVAILABLE, _ -> Outcome.UNKNOWN);
    }

    @Override
    public CompletableFuture<Optional<Content>> read(MessageId id) {
        if (!mayBeHeld(id)) {
            return CompletableFuture.completedFuture(Optional.empty());
        }
        CompletableFuture<List<HeldBatch>> response = new CompletableFuture<>();
        leaders.callIdempotent(
                id.topic().raftGroups().get(id.partition()),
                HeldRpcs.READ,
                new HeldKey(id.topic().partitionId(id.partition()), id.offset()),
                result -> result.complete(response));
        return response.thenApply(
                found ->
                        found.stream()
                                .findFirst()
                                .map(
                                        held ->
                                                new Content(
                                                        held.status(),
                                                        ByteBuffer.wrap(held.batch()))));
    }

    private void serveRead(RaftGroup led, HeldKey key, Consumer<Result<List<HeldBatch>>> done) {
        var replica = partitions.local(led.id());
        if (replica == null) {
            done.accept(LeaderCalls.notLeader(led.id()));
            return;
        }
        replica.read(
                machine ->
                        Optional.ofNullable(machine.held(key.partition()))
                                .map(held -> held.find(key.number()))
                                .filter(
                                        entry ->
                                                entry.status().state()
                                                        != HeldRecord.State.ROLLED_BACK),
                result ->
                        result.orElse(Optional.empty())
                                .ifPresentOrElse(
                                        entry ->
                                                reader.execute(
                                                        () -> done.accept(readBatch(led, entry))),
                                        () -> done.accept(result.map(_ -> List.of()))));
    }

    private static Result<List<HeldBatch>> readBatch(RaftGroup group, HeldEntry entry) {
        try {
            return new Result.Applied<>(
                    List.of(new HeldBatch(entry.status(), HeldReleaser.readBatch(group, entry))));
        } catch (IOException | RuntimeException e) {
            return new Result.Rejected<>(
                    ProposalOutcome.Reason.UNAVAILABLE,
                    "Cannot read the held batch: " + e.getMessage());
        }
    }

    @Override
    public CompletableFuture<List<HeldRecord>> list(
            TopicView topic, int partition, boolean half, long from, int max) {
        return topic.hasPartition(partition)
                ? partitions.read(
                        topic.raftGroups().get(partition),
                        HeldRpcs.LIST,
                        new HeldRpcs.ListRequest(topic.partitionId(partition), half, from, max))
                : CompletableFuture.completedFuture(List.of());
    }

    @Override
    public CompletableFuture<Map<Long, Counts>> counts(Collection<TopicView> topics) {
        if (topics.isEmpty()) {
            return CompletableFuture.completedFuture(Map.of());
        }
        Set<Integer> groups = new TreeSet<>();
        topics.forEach(topic -> groups.addAll(topic.raftGroups()));
        return partitions
                .readEach(groups, HeldRpcs.COUNTS, topics.stream().map(TopicView::number).toList())
                .thenApply(
                        responses -> {
                            Map<Long, Counts> all = new TreeMap<>();
                            responses.forEach(all::putAll);
                            return all;
                        });
    }

    @Override
    public void setChecker(Checker checker, long intervalMs, int maxChecks) {
        checks.setChecker(checker, intervalMs, maxChecks);
    }
}
