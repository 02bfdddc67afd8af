package io.mainstay.transactions.job.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.codec.WriteCondition.IfAbsent;
import io.mainstay.common.codec.WriteCondition.IfPresent;
import io.mainstay.common.codec.WriteCondition.IfVersion;
import io.mainstay.transactions.api.ScheduledJob;
import io.mainstay.transactions.command.TableReply;
import io.mainstay.transactions.job.command.ScheduledJobCommand;
import io.mainstay.transactions.job.command.ScheduledJobCommand.Fired;
import io.mainstay.transactions.job.command.ScheduledJobCommand.PutIf;

import org.junit.jupiter.api.Test;

import java.util.List;

class ScheduledJobMachineTest {

    private final ScheduledJobMachine machine = new ScheduledJobMachine();
    private long offset;

    private static ScheduledJob job(String target) {
        return new ScheduledJob("nightly", "* * * * *", "UTC", target, "{}", "", 1, 0, "");
    }

    private boolean isApplied(ScheduledJobCommand command) {
        return machine.apply(++offset, 0, command).reply() instanceof TableReply.Done;
    }

    @Test
    void conditionalPutNoticesAChangeButNotARun() {
        ScheduledJob first = job("lb://a/first");
        assertThat(isApplied(new PutIf(new IfPresent(), first))).isFalse();
        assertThat(isApplied(new PutIf(new IfAbsent(), first))).isTrue();
        assertThat(isApplied(new PutIf(new IfAbsent(), first))).isFalse();
        assertThat(isApplied(new Fired("nightly", 1, "gid", 2))).isTrue();

        assertThat(isApplied(new PutIf(new IfVersion(first.version()), job("lb://a/second"))))
                .isTrue();
        assertThat(isApplied(new PutIf(new IfVersion(first.version()), job("lb://a/third"))))
                .isFalse();
    }

    private List<String> parkedAfter(long timeMs, ScheduledJobCommand command) {
        machine.apply(++offset, timeMs, command);
        machine.publish(offset);
        return machine.all().stream()
                .filter(ScheduledJob::isParked)
                .map(ScheduledJob::name)
                .toList();
    }

    @Test
    void restoreParksTheOneTimeJobsThatAreDueBeforeTheFirstStart() {
        isApplied(new ScheduledJobCommand.Put(job("lb://a/recurring")));
        for (long dueMs : List.of(10L, 20L, 30L, ScheduledJob.NEVER)) {
            isApplied(
                    new ScheduledJobCommand.Put(
                            new ScheduledJob(
                                    "at-" + dueMs,
                                    "2030-01-01T00:00:00Z",
                                    "UTC",
                                    "lb://a/b",
                                    "{}",
                                    "",
                                    dueMs,
                                    0,
                                    "")));
        }
        assertThat(parkedAfter(15, new ScheduledJobCommand.ParkOneTime())).containsExactly("at-10");
        assertThat(parkedAfter(25, new ScheduledJobCommand.ReleaseRestored()))
                .containsExactly("at-10", "at-20");
        assertThat(parkedAfter(35, new ScheduledJobCommand.ReleaseRestored()))
                .containsExactly("at-10", "at-20");

        assertThat(isApplied(new ScheduledJobCommand.Resolve("at-30", false))).isFalse();
        assertThat(isApplied(new ScheduledJobCommand.Resolve("at-10", true))).isTrue();
        assertThat(parkedAfter(40, new ScheduledJobCommand.Resolve("at-20", false))).isEmpty();
        assertThat(machine.all())
                .noneMatch(ScheduledJob::isRestored)
                .map(ScheduledJob::nextMs)
                .containsExactly(10L, ScheduledJob.NEVER, 30L, ScheduledJob.NEVER, 1L);
    }
}
