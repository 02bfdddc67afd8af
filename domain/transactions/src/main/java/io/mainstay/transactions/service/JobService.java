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
import io.mainstay.transactions.api.Branch;
import io.mainstay.transactions.api.Draft;
import io.mainstay.transactions.api.Job;
import io.mainstay.transactions.api.JobOutcome;
import io.mainstay.transactions.api.Jobs;
import io.mainstay.transactions.api.Leg;
import io.mainstay.transactions.api.Mode;
import io.mainstay.transactions.api.TransactionOutcome;
import io.mainstay.transactions.job.command.JobCommand;
import io.mainstay.transactions.job.state.JobMachine;

import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/// [Jobs] over the machine that keeps them. Whoever leads its raft group submits what is due as transactions, and then tells the log.
final class JobService implements Jobs {

    private static final Logger LOG = LoggerFactory.getLogger(JobService.class);
    private static final int GROUP = GroupKind.QUEUES.id(1);
    private static final long MAX_PENDING_BYTES = 16L << 20;
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,80}");

    private static final FailureReplyFactory<JobOutcome> UNANSWERED =
            new FailureReplyFactory<>() {
                @Override
                public JobOutcome rejected(ProposalOutcome.Rejected refused) {
                    return new JobOutcome.Refused(true, refused.message());
                }

                @Override
                public JobOutcome unknown(String message) {
                    return new JobOutcome.Unknown(message);
                }
            };

    private final TransactionService transactions;
    private final JobMachine machine = new JobMachine();
    private volatile @Nullable RaftGroup group;
    private volatile @Nullable CommandBatcher<JobOutcome> commands;

    JobService(TransactionService transactions) {
        this.transactions = transactions;
    }

    List<StateMachine<?, ?>> machines(GroupInfo of) {
        return of.id() == GROUP ? List.of(machine) : List.of();
    }

    void start(RaftGroups groups) {
        for (RaftGroup hosted : groups.hosted(GroupKind.QUEUES)) {
            if (hosted.id() == GROUP) {
                commands =
                        new CommandBatcher<>(hosted, MachineId.JOBS, MAX_PENDING_BYTES, UNANSWERED);
                group = hosted;
            }
        }
    }

    @Override
    public List<Job> all() {
        return machine.all();
    }

    @Override
    public void put(Job wish, Consumer<JobOutcome> done) {
        RaftGroup its = group;
        if (its == null) {
            done.accept(new JobOutcome.Refused(true, "this node has no jobs"));
            return;
        }
        if (!NAME.matcher(wish.name()).matches()) {
            done.accept(
                    new JobOutcome.Refused(
                            false, "a job's name has 1 to 80 of A to Z, a to z, 0 to 9, . _ -"));
            return;
        }
        if (wish.payload().length() > MOST_PAYLOAD_CHARS) {
            done.accept(
                    new JobOutcome.Refused(
                            false,
                            "a job sends at most %d characters".formatted(MOST_PAYLOAD_CHARS)));
            return;
        }
        long next;
        try {
            next = Schedule.of(wish.schedule(), wish.zone()).next(its.timeMs());
        } catch (IllegalArgumentException e) {
            done.accept(new JobOutcome.Refused(false, String.valueOf(e.getMessage())));
            return;
        }
        if (next == Job.NEVER) {
            done.accept(new JobOutcome.Refused(false, "that time has passed"));
            return;
        }
        Optional<String> objection = transactions.objection(draft(wish, "job"));
        if (objection.isPresent() || wish.target().isEmpty()) {
            done.accept(
                    new JobOutcome.Refused(
                            false, objection.orElse("a job needs an address that it calls")));
            return;
        }
        submit(new JobCommand.Put(wish.fired(0, "", next)), false, done);
    }

    @Override
    public void remove(String name, Consumer<JobOutcome> done) {
        submit(new JobCommand.Remove(name), true, done);
    }

    private void submit(JobCommand command, boolean freeing, Consumer<JobOutcome> done) {
        CommandBatcher<JobOutcome> way = commands;
        if (way == null) {
            done.accept(new JobOutcome.Refused(true, "jobs are not served yet"));
        } else {
            way.submit(JobCommand.LEVEL, JobCommand.encode(command), freeing, done);
        }
    }

    private Draft draft(Job job, String gid) {
        Branch call = new Branch("01", job.payload(), List.of(), Leg.to(job.target()), Leg.to(""));
        return new Draft(
                gid,
                Mode.MESSAGE,
                transactions.usualTerms().withoutTimeout(),
                "",
                "job " + job.name(),
                job.user(),
                List.of(call));
    }

    /// Each second.
    void tick() {
        RaftGroup its = group;
        if (its == null
                || its.status().role() != RaftGroup.Role.LEADER
                || transactions.isPaused()) {
            return;
        }
        long nowMs = its.timeMs();
        for (Job job : machine.all()) {
            if (job.nextMs() <= nowMs) {
                fire(job, nowMs);
            }
        }
    }

    /// Submitted twice it is the same transaction. Times that passed while no node was there count as one.
    private void fire(Job job, long nowMs) {
        String gid = "job-%s-%d".formatted(job.name(), job.nextMs());
        transactions.submit(
                draft(job, gid),
                outcome -> {
                    if (outcome instanceof TransactionOutcome.Refused refused) {
                        LOG.warn("job {} cannot begin now: {}", job.name(), refused.why());
                    } else if (!(outcome instanceof TransactionOutcome.Unknown)) {
                        long next = Schedule.of(job.schedule(), job.zone()).next(nowMs);
                        submit(
                                new JobCommand.Fired(job.name(), job.nextMs(), gid, next),
                                true,
                                told -> {});
                    }
                });
    }
}
