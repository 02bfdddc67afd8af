package io.mainstay.topics.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.topics.command.ConsumerGroupCommand;
import io.mainstay.topics.command.ConsumerGroupCommand.Entry;
import io.mainstay.topics.command.PartitionCommand.TransactionEnd;

import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.coordinator.group.generated.GroupMetadataValue;
import org.junit.jupiter.api.Test;

import java.util.List;

class ConsumerGroupTableTest {

    private static final long PRODUCER = 5;

    private final ConsumerGroupTable table = new ConsumerGroupTable();

    private void add(long producer, TransactionEnd end, Entry... entries) {
        assertThat(
                        table.add(
                                new ConsumerGroupCommand(
                                        0,
                                        table.end(),
                                        producer,
                                        (short) 0,
                                        end,
                                        List.of(entries),
                                        true)))
                .isTrue();
    }

    @Test
    void removingMembersKeepsTheGroupAndItsOffsets() {
        byte[] offset = {0, 1, 0, 1, 'g'};
        GroupMetadataValue group =
                new GroupMetadataValue()
                        .setProtocolType("consumer")
                        .setGeneration(7)
                        .setProtocol("range")
                        .setLeader("one")
                        .setMembers(
                                List.of(
                                        new GroupMetadataValue.MemberMetadata()
                                                .setMemberId("one")));
        add(
                -1,
                TransactionEnd.NONE,
                new Entry(
                        new byte[] {0, 2, 0, 1, 'g'},
                        MessageUtil.toVersionPrefixedBytes((short) 3, group)),
                new Entry(offset, new byte[] {9}));

        table.removeMembers(5_000);

        GroupMetadataValue empty =
                new GroupMetadataValue()
                        .setProtocolType("consumer")
                        .setGeneration(8)
                        .setProtocol(null)
                        .setLeader(null)
                        .setCurrentStateTimestamp(5_000);
        assertThat(table.records())
                .extracting(ConsumerGroupRecord::value)
                .containsExactly(
                        MessageUtil.toVersionPrefixedBytes((short) 3, empty), new byte[] {9});
    }

    @Test
    void deletedOffsetIsNotRestoredByItsTransactionCommit() {
        byte[] deleted = {1};
        byte[] kept = {2};
        add(
                PRODUCER,
                TransactionEnd.NONE,
                new Entry(deleted, new byte[8]),
                new Entry(kept, new byte[8]));
        add(-1, TransactionEnd.NONE, new Entry(deleted, null));

        add(PRODUCER, TransactionEnd.COMMIT);

        assertThat(table.records()).extracting(ConsumerGroupRecord::key).containsExactly(kept);
    }
}
