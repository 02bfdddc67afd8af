package io.mainstay.topics.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.topics.command.ConsumerGroupCommand;
import io.mainstay.topics.command.ConsumerGroupCommand.Entry;
import io.mainstay.topics.command.PartitionCommand.TransactionEnd;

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
