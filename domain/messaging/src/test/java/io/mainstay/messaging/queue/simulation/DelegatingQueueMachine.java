package io.mainstay.messaging.queue.simulation;

import io.mainstay.kernel.group.ForwardingMachine;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.state.PublishReply;

/// A queue state machine that delegates to another.
class DelegatingQueueMachine extends ForwardingMachine<QueueCommand, PublishReply> {

    DelegatingQueueMachine(StateMachine<QueueCommand, PublishReply> machine) {
        super(machine);
    }
}
