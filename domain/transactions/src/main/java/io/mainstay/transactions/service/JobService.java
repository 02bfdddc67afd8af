package io.mainstay.transactions.service;

import io.mainstay.common.HealthChecks;
import io.mainstay.common.NamespaceQuota;
import io.mainstay.common.QualifiedName;
import io.mainstay.common.Result;
import io.mainstay.common.codec.WriteCondition;
import io.mainstay.kernel.group.Feature;
import io.mainstay.kernel.group.FeatureGate;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.kernel.runtime.EncodedCommand;
import io.mainstay.kernel.runtime.LeaderContext;
import io.mainstay.kernel.runtime.Replica;
import io.mainstay.kernel.runtime.ReplicatedService;
import io.mainstay.platform.Clock;
import io.mainstay.transactions.api.BranchLeg;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.GlobalTransactionCoordinator;
import io.mainstay.transactions.api.InternalTransactions;
import io.mainstay.transactions.api.JobScheduler;
import io.mainstay.transactions.api.ScheduledJob;
import io.mainstay.transactions.api.SubmitOptions;
import io.mainstay.transactions.api.TransactionBranch;
import io.mainstay.transactions.api.TransactionDraft;
import io.mainstay.transactions.api.TransactionMode;
import io.mainstay.transactions.command.TableReply;
import io.mainstay.transactions.job.command.ScheduledJobCommand;
import io.mainstay.transactions.job.state.ScheduledJobMachine;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// Stores the jobs of all namespaces in [ScheduledJobMachine], under [QualifiedName]s.
/// The leader of its raft group submits each due job as a transaction, and then records the run in
/// the log.
final class JobService {

    private static final Duration RESCHEDULE_INTERVAL = Duration.ofSeconds(30);
    private static final Logger LOG = LoggerFactory.getLogger(JobService.class);
    private static final int GROUP = GroupKind.DATA.id(1);
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,80}");

    private static final Duration TICK = Duration.ofSeconds(1);

    private final TransactionService transactions;
    private final Clock clock;
    private volatile NamespaceQuota quota = NamespaceQuota.Lookup.NONE.of("jobs");
    private volatile FeatureGate features = FeatureGate.at(FormatLevel.MINIMUM);
    private final ReplicatedService<ScheduledJobMachine, TableReply> service =
            ReplicatedService.builder(
                            MachineId.JOBS,
                            group -> group.id() == GROUP,
                            _ -> new ScheduledJobMachine())
                    .replies(TableReply.CODEC)
                    .query(TransactionQueries.JOBS)
                    .query(TransactionQueries.JOB_COUNT)
                    .build();

    JobService(TransactionService transactions, Clock clock) {
        this.transactions = transactions;
        this.clock = clock;
    }

    void setQuota(NamespaceQuota newQuota) {
        quota = newQuota;
    }

    void setFeatures(FeatureGate newFeatures) {
        features = newFeatures;
    }

    ReplicatedService<?, ?> service() {
        return service;
    }

    /// Starts the due jobs from now on, whenever this node leads their raft group.
    void startFiring() {
        service.onLeader(
                leader -> {
                    AtomicLong latestMs = new AtomicLong(Long.MAX_VALUE);
                    leader.every(TICK, () -> tick(leader.replica(), latestMs));
                    leader.every(RESCHEDULE_INTERVAL, () -> rescheduleSkipped(leader.replica()));
                    return LeaderContext.NOTHING_TO_CLOSE;
                });
    }

    /// See [io.mainstay.kernel.domain.Domain#addRestoreCommands].
    static void addRestoreCommands(GroupInfo group, Proposal entry) {
        if (group.id() == GROUP) {
            EncodedCommand.of(
                            ScheduledJobCommand.CODEC, new ScheduledJobCommand.ParkOneTime(), true)
                    .addTo(entry, MachineId.JOBS);
        }
    }

    void registerCheck(HealthChecks checks) {
        checks.addClusterCheck(
                "jobs-parked",
                "One-time jobs are parked, because they may have run after the backup",
                "Look up in your services whether they ran, then run 'mainstay job resolve run' or 'skip'.",
                this::parkedAtLeader);
    }

    private List<String> parkedAtLeader() {
        return service.locals().stream()
                .filter(Replica::isLeader)
                .flatMap(replica -> replica.machine().all().stream())
                .filter(ScheduledJob::isParked)
                .map(
                        job ->
                                HealthChecks.subject(
                                        QualifiedName.namespaceOf(job.name()),
                                        QualifiedName.nameOf(job.name())))
                .toList();
    }

    private CompletableFuture<List<ScheduledJob>> list(String namespace) {
        return service.read(GROUP, TransactionQueries.JOBS, namespace)
                .thenApply(
                        jobs ->
                                jobs.stream()
                                        .map(job -> job.withName(QualifiedName.nameOf(job.name())))
                                        .toList());
    }

    private long nowMs() {
        var replica = service.serving(GROUP);
        return replica == null ? clock.wallMs() : replica.group().timeMs();
    }

    private void put(
            WriteCondition condition, ScheduledJob job, Consumer<Result<Result.Empty>> done) {
        if (!NAME.matcher(QualifiedName.nameOf(job.name())).matches()) {
            done.accept(
                    new Result.Rejected<>(
                            Result.Kind.INVALID,
                            "Invalid job name: it must have 1 to 80 characters from A-Z, a-z, 0-9, '.', '_' and '-'"));
            return;
        }
        if (job.payload().length() > JobScheduler.MAX_PAYLOAD_CHARS) {
            done.accept(
                    new Result.Rejected<>(
                            Result.Kind.INVALID,
                            "Job payload is too long: the limit is %d characters"
                                    .formatted(JobScheduler.MAX_PAYLOAD_CHARS)));
            return;
        }
        long next;
        try {
            next = JobSchedule.parse(job.schedule(), job.zone()).next(nowMs());
        } catch (IllegalArgumentException e) {
            done.accept(new Result.Rejected<>(Result.Kind.INVALID, String.valueOf(e.getMessage())));
            return;
        }
        if (next == ScheduledJob.NEVER) {
            done.accept(
                    new Result.Rejected<>(
                            Result.Kind.INVALID, "The scheduled time is in the past"));
            return;
        }
        Optional<String> problem = transactions.proposer().validate(draft(job, "job"));
        if (problem.isPresent() || job.target().isEmpty()) {
            done.accept(
                    new Result.Rejected<>(
                            Result.Kind.INVALID, problem.orElse("The job needs a target address")));
            return;
        }
        String namespace = QualifiedName.namespaceOf(job.name());
        long limit = quota.limit(namespace);
        ScheduledJob scheduled = job.withLastRun(0, "", next);
        if (limit == NamespaceQuota.UNLIMITED) {
            store(condition, scheduled, done);
            return;
        }
        var _ =
                service.read(GROUP, TransactionQueries.JOBS, namespace)
                        .whenComplete(
                                (jobs, failure) -> {
                                    if (failure != null) {
                                        done.accept(
                                                new Result.Rejected<>(
                                                        Result.Kind.UNAVAILABLE,
                                                        GlobalTransactionCoordinator.messageOf(
                                                                failure)));
                                    } else if (jobs.size() >= limit
                                            && jobs.stream()
                                                    .map(ScheduledJob::name)
                                                    .noneMatch(job.name()::equals)) {
                                        done.accept(
                                                new Result.Rejected<>(
                                                        Result.Kind.INVALID,
                                                        quota.exceededMessage(namespace)));
                                    } else {
                                        store(condition, scheduled, done);
                                    }
                                });
    }

    private void store(
            WriteCondition condition, ScheduledJob job, Consumer<Result<Result.Empty>> done) {
        Result<Result.Empty> rejection =
                condition.rejection("job " + QualifiedName.nameOf(job.name()));
        ScheduledJobCommand command;
        if (features.isEnabled(Feature.KEPT_LAST_RUN)) {
            command = new ScheduledJobCommand.Replace(condition, job);
        } else if (condition instanceof WriteCondition.Always) {
            command = new ScheduledJobCommand.Put(job);
        } else {
            command = new ScheduledJobCommand.PutIf(condition, job);
        }
        submit(
                command,
                false,
                result ->
                        done.accept(
                                result.isRejectedAs(Result.Kind.NOT_FOUND) ? rejection : result));
    }

    /// Returns the jobs of one namespace, under the names that its clients use.
    JobScheduler in(String namespace) {
        return new JobScheduler() {
            @Override
            public CompletableFuture<List<ScheduledJob>> all() {
                return list(namespace);
            }

            @Override
            public CompletableFuture<Long> totalCount() {
                return service.read(GROUP, TransactionQueries.JOB_COUNT, true);
            }

            @Override
            public void putIf(
                    WriteCondition condition,
                    ScheduledJob job,
                    Consumer<Result<Result.Empty>> done) {
                JobService.this.put(
                        condition, job.withName(StoredNames.of(namespace, job.name())), done);
            }

            @Override
            public void remove(String name, Consumer<Result<Result.Empty>> done) {
                JobService.this.remove(StoredNames.of(namespace, name), done);
            }

            @Override
            public void resolve(String name, boolean runs, Consumer<Result<Result.Empty>> done) {
                JobService.this.resolve(StoredNames.of(namespace, name), runs, done);
            }
        };
    }

    void remove(String name, Consumer<Result<Result.Empty>> done) {
        submit(new ScheduledJobCommand.Remove(name), true, done);
    }

    private void resolve(String name, boolean runs, Consumer<Result<Result.Empty>> done) {
        service.write(
                GROUP,
                EncodedCommand.of(
                        ScheduledJobCommand.CODEC,
                        new ScheduledJobCommand.Resolve(name, runs),
                        true),
                result ->
                        done.accept(
                                result.flatMap(
                                        reply -> reply.toResult("No job of this name is parked"))));
    }

    private void submit(
            ScheduledJobCommand command, boolean freesSpace, Consumer<Result<Result.Empty>> done) {
        service.write(
                GROUP,
                EncodedCommand.of(ScheduledJobCommand.CODEC, command, freesSpace),
                result -> done.accept(result.flatMap(reply -> reply.toResult("job not found"))));
    }

    private TransactionDraft draft(ScheduledJob job, String gid) {
        TransactionBranch call =
                new TransactionBranch(
                        "01",
                        job.payload(),
                        List.of(),
                        BranchLeg.to(job.target()),
                        BranchLeg.to(""));
        return new TransactionDraft(
                QualifiedName.of(QualifiedName.namespaceOf(job.name()), gid),
                TransactionMode.MESSAGE,
                transactions.defaultPolicy().withoutTimeout(),
                "",
                "job " + QualifiedName.nameOf(job.name()),
                job.user(),
                List.of(call));
    }

    /// @param latestMs the time of the last tick of this leader; `Long.MAX_VALUE` before the first
    private void tick(Replica<ScheduledJobMachine, TableReply> leader, AtomicLong latestMs) {
        long nowMs = leader.group().timeMs();
        if (nowMs < latestMs.getAndSet(nowMs)) {
            rescheduleSkipped(leader);
        }
        fireDue(leader);
    }

    private void fireDue(Replica<ScheduledJobMachine, TableReply> leader) {
        long nowMs = leader.group().timeMs();
        List<ScheduledJob> jobs = leader.machine().all();
        if (jobs.stream().anyMatch(ScheduledJob::isRestored)) {
            submit(new ScheduledJobCommand.ReleaseRestored(), true, _ -> {});
        }
        for (ScheduledJob job : jobs) {
            if (job.nextMs() <= nowMs && !job.isRestored() && !job.isParked()) {
                fire(job, nowMs);
            }
        }
    }

    /// Finds the jobs that would skip runs, because their due time is from a clock that was ahead.
    private void rescheduleSkipped(Replica<ScheduledJobMachine, TableReply> leader) {
        long nowMs = leader.group().timeMs();
        long afterMs = nowMs + RESCHEDULE_INTERVAL.toMillis();
        for (ScheduledJob job : leader.machine().all()) {
            if (clock.allowsSteps()
                    && job.nextMs() > afterMs
                    && job.nextMs() != ScheduledJob.NEVER) {
                JobSchedule schedule = JobSchedule.parse(job.schedule(), job.zone());
                if (schedule.next(afterMs) < job.nextMs()) {
                    long next = schedule.next(nowMs);
                    submit(
                            new ScheduledJobCommand.Rescheduled(job.name(), job.nextMs(), next),
                            true,
                            _ -> {});
                }
            }
        }
    }

    /// Starts one run. The gid is deterministic, so a repeated submit is harmless. All runs missed
    /// during an outage collapse into one.
    private void fire(ScheduledJob job, long nowMs) {
        String gid = InternalTransactions.jobRunGid(QualifiedName.nameOf(job.name()), job.nextMs());
        transactions
                .proposer()
                .submit(
                        draft(job, gid),
                        SubmitOptions.NONE,
                        outcome -> {
                            if (outcome instanceof Result.Rejected<GlobalTransaction> rejected
                                    && rejected.kind() != Result.Kind.CONFLICT
                                    && rejected.kind() != Result.Kind.NOT_FOUND) {
                                LOG.warn(
                                        "Cannot start job {} in namespace {} now: {}",
                                        QualifiedName.nameOf(job.name()),
                                        QualifiedName.namespaceOf(job.name()),
                                        rejected.message());
                            } else if (!(outcome instanceof Result.Unknown)) {
                                long next =
                                        JobSchedule.parse(job.schedule(), job.zone()).next(nowMs);
                                submit(
                                        new ScheduledJobCommand.Fired(
                                                job.name(), job.nextMs(), gid, next),
                                        true,
                                        ignored -> {});
                            }
                        });
    }
}
