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

/// Hooks through which a test plants a bug in messaging. This base class plants none.
class QueueBugInjector {

    static final QueueBugInjector NONE = new QueueBugInjector();

    StateMachine<QueueCommand, PublishReply> machine(
            StateMachine<QueueCommand, PublishReply> original) {
        return original;
    }

    BlockStore store(BlockStore original) {
        return original;
    }

    /// Returns the queue as dispatchers see it.
    QueueView dispatcherView(QueueView queue) {
        return queue;
    }

    /// Returns the executor on which a stream consumer receives events.
    Executor reader(Executor original) {
        return original;
    }

    /// Returns a client's transaction as the queues receive it.
    Transaction transaction(Transaction original) {
        return original;
    }

    /// Called when the node becomes the leader of this state machine's group, before the dispatcher
    /// is notified.
    void onLeadershipGained(QueueMachine machine) {}

    /// Returns whether a new leader recovers the unacked messages of remote clients.
    boolean recoversUnacked() {
        return true;
    }

    long randomId(long original) {
        return original;
    }

    /// Returns false for a bug that must be detected from the clients' side.
    boolean keepsReplicasIdentical() {
        return true;
    }

    /// Returns an injector that replaces commands, or drops them where `change` returns `null`.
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

    /// Returns an injector whose dispatchers see different settings.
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
