package io.mainstay.transactions.service;

import io.mainstay.kernel.group.CommandBatcher;
import io.mainstay.kernel.group.CommandBatcher.FailureReplyFactory;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.RaftGroups;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.transactions.api.BranchLeg;
import io.mainstay.transactions.api.JobOutcome;
import io.mainstay.transactions.api.JobScheduler;
import io.mainstay.transactions.api.ScheduledJob;
import io.mainstay.transactions.api.TransactionBranch;
import io.mainstay.transactions.api.TransactionDraft;
import io.mainstay.transactions.api.TransactionMode;
import io.mainstay.transactions.api.TransactionOutcome;
import io.mainstay.transactions.job.command.ScheduledJobCommand;
import io.mainstay.transactions.job.state.ScheduledJobMachine;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// Implements [JobScheduler] on top of [ScheduledJobMachine]. The leader of its raft group submits
/// each due job as a transaction, and then records the run in the log.
final class JobService implements JobScheduler {

    private static final Logger LOG = LoggerFactory.getLogger(JobService.class);
    private static final int GROUP = GroupKind.DATA.id(1);
    private static final long MAX_PENDING_BYTES = 16L << 20;
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,80}");

    private static final FailureReplyFactory<JobOutcome> UNANSWERED =
            new FailureReplyFactory<>() {
                @Override
                public JobOutcome rejected(ProposalOutcome.Rejected rejected) {
                    return new JobOutcome.Rejected(true, rejected.message());
                }

                @Override
                public JobOutcome unknown(String message) {
                    return new JobOutcome.Unknown(message);
                }
            };

    private final TransactionService transactions;
    private final ScheduledJobMachine machine = new ScheduledJobMachine();
    private volatile @Nullable RaftGroup group;
    private volatile @Nullable CommandBatcher<JobOutcome> commands;

    JobService(TransactionService transactions) {
        this.transactions = transactions;
    }

    List<StateMachine<?, ?>> machines(GroupInfo info) {
        return info.id() == GROUP ? List.of(machine) : List.of();
    }

    void start(RaftGroups groups) {
        for (RaftGroup hosted : groups.hosted(GroupKind.DATA)) {
            if (hosted.id() == GROUP) {
                commands =
                        new CommandBatcher<>(hosted, MachineId.JOBS, MAX_PENDING_BYTES, UNANSWERED);
                group = hosted;
            }
        }
    }

    @Override
    public List<ScheduledJob> all() {
        return machine.all();
    }

    @Override
    public void put(ScheduledJob job, Consumer<JobOutcome> done) {
        RaftGroup current = group;
        if (current == null) {
            done.accept(
                    new JobOutcome.Rejected(true, "Scheduled jobs are not available on this node"));
            return;
        }
        if (!NAME.matcher(job.name()).matches()) {
            done.accept(
                    new JobOutcome.Rejected(
                            false,
                            "Invalid job name: it must have 1 to 80 characters from A-Z, a-z, 0-9, '.', '_' and '-'"));
            return;
        }
        if (job.payload().length() > MAX_PAYLOAD_CHARS) {
            done.accept(
                    new JobOutcome.Rejected(
                            false,
                            "Job payload is too long: the limit is %d characters"
                                    .formatted(MAX_PAYLOAD_CHARS)));
            return;
        }
        long next;
        try {
            next = JobSchedule.parse(job.schedule(), job.zone()).next(current.timeMs());
        } catch (IllegalArgumentException e) {
            done.accept(new JobOutcome.Rejected(false, String.valueOf(e.getMessage())));
            return;
        }
        if (next == ScheduledJob.NEVER) {
            done.accept(new JobOutcome.Rejected(false, "The scheduled time is in the past"));
            return;
        }
        Optional<String> problem = transactions.validate(draft(job, "job"));
        if (problem.isPresent() || job.target().isEmpty()) {
            done.accept(
                    new JobOutcome.Rejected(
                            false, problem.orElse("The job needs a target address")));
            return;
        }
        submit(new ScheduledJobCommand.Put(job.withLastRun(0, "", next)), false, done);
    }

    @Override
    public void remove(String name, Consumer<JobOutcome> done) {
        submit(new ScheduledJobCommand.Remove(name), true, done);
    }

    private void submit(
            ScheduledJobCommand command, boolean freesSpace, Consumer<JobOutcome> done) {
        CommandBatcher<JobOutcome> batcher = commands;
        if (batcher == null) {
            done.accept(
                    new JobOutcome.Rejected(
                            true, "Scheduled jobs are not available yet; retry later"));
        } else {
            batcher.submit(
                    ScheduledJobCommand.LEVEL,
                    ScheduledJobCommand.encode(command),
                    freesSpace,
                    done);
        }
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
                gid,
                TransactionMode.MESSAGE,
                transactions.defaultPolicy().withoutTimeout(),
                "",
                "job " + job.name(),
                job.user(),
                List.of(call));
    }

    /// Starts the jobs that are due. Called every second.
    void tick() {
        RaftGroup current = group;
        if (current == null
                || current.status().role() != RaftGroup.Role.LEADER
                || transactions.isPaused()) {
            return;
        }
        long nowMs = current.timeMs();
        for (ScheduledJob job : machine.all()) {
            if (job.nextMs() <= nowMs) {
                fire(job, nowMs);
            }
        }
    }

    /// Starts one run. The gid is deterministic, so a repeated submit is harmless. All runs missed
    /// during an outage collapse into one.
    private void fire(ScheduledJob job, long nowMs) {
        String gid = "job-%s-%d".formatted(job.name(), job.nextMs());
        transactions.submit(
                draft(job, gid),
                outcome -> {
                    if (outcome instanceof TransactionOutcome.Rejected rejected) {
                        LOG.warn("Cannot start job {} now: {}", job.name(), rejected.message());
                    } else if (!(outcome instanceof TransactionOutcome.Unknown)) {
                        long next = JobSchedule.parse(job.schedule(), job.zone()).next(nowMs);
                        submit(
                                new ScheduledJobCommand.Fired(job.name(), job.nextMs(), gid, next),
                                true,
                                ignored -> {});
                    }
                });
    }
}
