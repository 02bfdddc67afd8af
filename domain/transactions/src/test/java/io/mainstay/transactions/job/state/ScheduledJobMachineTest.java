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
}
