package io.mainstay.messaging.queue.ingress;

import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.messaging.api.OutgoingMessage;
import io.mainstay.messaging.api.QueueSession.PublishListener;

import java.util.ArrayList;
import java.util.List;

/// Collects one session's [run][OutgoingMessage#isInRun] for a raft group. Event loop only.
public final class PublishRun {
    private final QueueIngress ingress;
    private final PublishSink sink;
    private final List<Runnable> publishes = new ArrayList<>();
    private int bytes;

    public PublishRun(QueueIngress ingress, PublishSink sink) {
        this.ingress = ingress;
        this.sink = sink;
    }

    /// Like [QueueIngress#publish], but keeps the message until [#submit].
    public int add(
            OutgoingMessage message,
            long[] targets,
            Durability durability,
            PublishListener listener,
            long sequence) {
        int commandBytes = QueueIngress.commandBytes(message, targets.length / 2);
        bytes += Proposal.COMMAND_HEADER_BYTES + commandBytes;
        publishes.add(
                () -> ingress.publish(message, targets, durability, sink, listener, sequence));
        return commandBytes;
    }

    /// Adds the messages to one batch of the ingress. Call it once.
    public void submit() {
        ingress.publishInOneBatch(bytes, publishes);
    }
}
