package io.mainstay.messaging.queue.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.messaging.queue.command.QueueCommand;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.stream.Stream;

/// A queue state machine that is replaced from its own snapshot after every entry.
abstract class RestoringMachine {
    QueueMachine machine = new QueueMachine();
    long timeMs = 1_000;
    private long offset;

    List<PublishReply> apply(QueueCommand... entry) {
        offset++;
        List<PublishReply> replies =
                Stream.of(entry)
                        .map(command -> machine.apply(offset, timeMs, command).reply())
                        .toList();
        ByteBuffer snapshot = ByteBuffer.allocate(1 << 17);
        machine.snapshot(snapshot::put);
        QueueMachine restored = new QueueMachine();
        restored.restore(machine.writtenVersion(), snapshot.flip());
        assertThat(restored.digest()).isEqualTo(machine.digest());
        machine = restored;
        return replies;
    }
}
