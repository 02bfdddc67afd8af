package io.mainstay.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.placement.DataGroups;
import io.mainstay.platform.Clock;
import io.mainstay.platform.real.SystemClock;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.List;
import java.util.concurrent.TimeUnit;

class BackupGroupSelectorTest {

    private static final int SECOND = GroupKind.SINGLE.id(2);
    private static final int THIRD = GroupKind.SINGLE.id(3);
    private static final List<Integer> USED = List.of(SECOND, THIRD);

    private long nowNanos;

    private final Clock clock =
            new Clock() {
                @Override
                public long wallMs() {
                    return 0;
                }

                @Override
                public long nanoTime() {
                    return nowNanos;
                }
            };

    private final BackupGroupSelector selector =
            new BackupGroupSelector(_ -> List.of("queue orders"), clock, true);

    @Test
    void shardsNeverCountAsEmpty() {
        var withoutQueues = new BackupGroupSelector(_ -> List.of(), new SystemClock(), false);
        DataGroups intent = DataGroups.initial(1);

        assertThat(withoutQueues.contentsOf(intent, List.of(GroupKind.DATA.id(2)))).isEmpty();
        assertThat(withoutQueues.contentsOf(intent, List.of(GroupKind.REGISTRY.id(2))))
                .isNotEmpty();
        assertThat(withoutQueues.contentsOf(intent, List.of(GroupKind.KEYS.id(2)))).isNotEmpty();
    }

    @Test
    void aSingleGroupIsAwaitedUntilItsNodeHasReported() throws IOException {
        assertThatThrownBy(() -> selector.selectSingleGroups(USED, id -> id == SECOND))
                .isInstanceOf(IOException.class);

        assertThat(selector.selectSingleGroups(USED, _ -> true)).isEqualTo(USED);
    }

    @Test
    void onlyAPartialBackupOmitsASingleGroupWhoseNodeStaysDown() throws IOException {
        var complete = new BackupGroupSelector(_ -> List.of("queue orders"), clock, false);
        nowNanos += TimeUnit.SECONDS.toNanos(10);

        assertThat(selector.selectSingleGroups(USED, id -> id == SECOND)).containsExactly(SECOND);
        assertThatThrownBy(() -> complete.selectSingleGroups(USED, id -> id == SECOND))
                .hasMessageContaining("queue orders");
    }
}
