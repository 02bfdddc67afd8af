package io.mainstay.messaging.queue.simulation;

import io.mainstay.kernel.blocks.BlockStore;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.messaging.api.QueueSession.Transaction;
import io.mainstay.messaging.api.QueueSettings;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.state.PublishReply;
import io.mainstay.messaging.queue.state.QueueMachine;

import org.jspecify.annotations.Nullable;

import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/// Where a test plants a bug in messaging. This one plants none.
class QueueBugInjector {

    static final QueueBugInjector NONE = new QueueBugInjector();

    StateMachine<QueueCommand, PublishReply> machine(
            StateMachine<QueueCommand, PublishReply> original) {
        return original;
    }

    BlockStore store(BlockStore original) {
        return original;
    }

    /// A queue as dispatchers know it.
    QueueView dispatcherView(QueueView queue) {
        return queue;
    }

    /// Where somebody who reads a stream hears of it.
    Executor reader(Executor original) {
        return original;
    }

    /// What a client commits, as the queues hear of it.
    Transaction transaction(Transaction original) {
        return original;
    }

    /// The node leads the group of that machine, whose dispatcher is told next.
    void onLeadershipGained(QueueMachine machine) {}

    /// Whether a leader asks what clients elsewhere have in hand.
    boolean recoversUnacked() {
        return true;
    }

    /// False for a bug that is to be found by what clients see.
    boolean keepsReplicasIdentical() {
        return true;
    }

    /// One whose machines are given other commands, or none where `change` returns `null`.
    static QueueBugInjector commands(Function<QueueCommand, @Nullable QueueCommand> change) {
        return new QueueBugInjector() {
            @Override
            StateMachine<QueueCommand, PublishReply> machine(
                    StateMachine<QueueCommand, PublishReply> original) {
                return new DelegatingQueueMachine(original) {
                    @Override
                    public Applied<PublishReply> apply(
                            long offset, long timeMs, QueueCommand command) {
                        QueueCommand changed = change.apply(command);
                        return changed == null
                                ? Applied.of(PublishReply.STORED)
                                : super.apply(offset, timeMs, changed);
                    }
                };
            }
        };
    }

    /// One whose dispatchers know other settings.
    static QueueBugInjector settings(UnaryOperator<QueueSettings> change) {
        return new QueueBugInjector() {
            @Override
            QueueView dispatcherView(QueueView queue) {
                return with(queue, queue.autoDelete(), change.apply(queue.settings()));
            }
        };
    }

    static QueueView with(QueueView queue, boolean autoDelete, QueueSettings settings) {
        return new QueueView(
                queue.id(),
                queue.group(),
                queue.vhost(),
                queue.name(),
                queue.type(),
                queue.durable(),
                autoDelete,
                queue.owner(),
                queue.arguments(),
                settings,
                queue.policy(),
                queue.operatorPolicy());
    }
}
