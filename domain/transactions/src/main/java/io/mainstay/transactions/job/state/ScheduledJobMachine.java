package io.mainstay.transactions.job.state;

import io.mainstay.common.codec.WriteCondition;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.runtime.TableMachine;
import io.mainstay.transactions.api.JobScheduler;
import io.mainstay.transactions.api.ScheduledJob;
import io.mainstay.transactions.command.TableReply;
import io.mainstay.transactions.job.command.ScheduledJobCommand;
import io.mainstay.transactions.job.command.ScheduledJobCommand.Fired;
import io.mainstay.transactions.job.command.ScheduledJobCommand.Put;
import io.mainstay.transactions.job.command.ScheduledJobCommand.PutIf;
import io.mainstay.transactions.job.command.ScheduledJobCommand.Remove;
import io.mainstay.transactions.job.command.ScheduledJobCommand.Rescheduled;

/// Stores all scheduled jobs. Hosted in the first data raft group, which also holds transactions.
public final class ScheduledJobMachine
        extends TableMachine<ScheduledJob, ScheduledJobCommand, TableReply> {

    public ScheduledJobMachine() {
        super(MachineId.JOBS, ScheduledJobCommand.CODEC, ScheduledJob.CODEC);
    }

    @Override
    public Applied<TableReply> apply(long offset, long timeMs, ScheduledJobCommand command) {
        return Applied.of(
                switch (command) {
                    case Put(ScheduledJob job) -> set(job);
                    case PutIf(WriteCondition condition, ScheduledJob job) -> setIf(condition, job);
                    case ScheduledJobCommand.Replace(WriteCondition condition, ScheduledJob job) ->
                            setIf(condition, withLastRun(job));
                    case Remove(String name) ->
                            remove(name) ? new TableReply.Done() : new TableReply.NotFound();
                    case Fired fired -> recordRun(fired);
                    case Rescheduled moved -> reschedule(moved);
                    case ScheduledJobCommand.ParkOneTime() -> parkOneTime(timeMs);
                    case ScheduledJobCommand.ReleaseRestored() -> releaseRestored(timeMs);
                    case ScheduledJobCommand.Resolve(String name, boolean runs) ->
                            resolve(name, runs);
                });
    }

    /// A replacement ends the hold of a restore, which is also stored as the last run.
    private ScheduledJob withLastRun(ScheduledJob job) {
        ScheduledJob old = find(job.name());
        return old == null || old.lastMs() <= 0
                ? job
                : job.withLastRun(old.lastMs(), old.lastGid(), job.nextMs());
    }

    private TableReply setIf(WriteCondition condition, ScheduledJob job) {
        ScheduledJob current = find(job.name());
        return condition.holds(current == null ? null : current.version())
                ? set(job)
                : new TableReply.NotFound();
    }

    private TableReply set(ScheduledJob job) {
        if (find(job.name()) == null && size() >= JobScheduler.MAX_JOBS) {
            return new TableReply.Rejected(
                    false,
                    "Cannot create the job: the limit of %d jobs is reached".formatted(size()));
        }
        put(job);
        return new TableReply.Done();
    }

    /// Does nothing if the job has changed meanwhile, or if this run is already recorded.
    private TableReply recordRun(Fired fired) {
        ScheduledJob job = find(fired.name());
        if (job == null || job.nextMs() != fired.dueMs()) {
            return new TableReply.NotFound();
        }
        put(job.withLastRun(fired.dueMs(), fired.gid(), fired.nextMs()));
        return new TableReply.Done();
    }

    private TableReply reschedule(Rescheduled moved) {
        ScheduledJob job = find(moved.name());
        if (job == null || job.nextMs() != moved.dueMs()) {
            return new TableReply.NotFound();
        }
        put(job.withLastRun(job.lastMs(), job.lastGid(), moved.nextMs()));
        return new TableReply.Done();
    }

    private TableReply parkOneTime(long nowMs) {
        for (ScheduledJob job : applied()) {
            if (ScheduledJob.isOneTime(job.schedule()) && job.nextMs() != ScheduledJob.NEVER) {
                put(job.nextMs() <= nowMs ? job.asParked() : job.asRestored());
            }
        }
        return new TableReply.Done();
    }

    private TableReply releaseRestored(long nowMs) {
        for (ScheduledJob job : applied()) {
            if (job.isRestored()) {
                put(job.nextMs() <= nowMs ? job.asParked() : job.withLastRun(0, "", job.nextMs()));
            }
        }
        return new TableReply.Done();
    }

    private TableReply resolve(String name, boolean runs) {
        ScheduledJob job = find(name);
        if (job == null || !job.isParked()) {
            return new TableReply.NotFound();
        }
        put(job.withLastRun(0, "", runs ? job.nextMs() : ScheduledJob.NEVER));
        return new TableReply.Done();
    }

    @Override
    protected String nameOf(ScheduledJob job) {
        return job.name();
    }
}
