package io.mainstay.messaging.queue.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.mainstay.kernel.blocks.BlockStore;
import io.mainstay.kernel.group.FaultMix;
import io.mainstay.kernel.group.SimulationRunner;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.messaging.api.QueueSession.Settlement;
import io.mainstay.messaging.api.QueueSession.Transaction;
import io.mainstay.messaging.api.QueueSettings;
import io.mainstay.messaging.api.QueueView;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.messaging.queue.command.QueueCommand.Chunk;
import io.mainstay.messaging.queue.command.QueueCommand.Delete;
import io.mainstay.messaging.queue.command.QueueCommand.Handoff;
import io.mainstay.messaging.queue.command.QueueCommand.Numbered;
import io.mainstay.messaging.queue.command.QueueCommand.Once;
import io.mainstay.messaging.queue.command.QueueCommand.Publish;
import io.mainstay.messaging.queue.command.QueueCommand.Truncate;
import io.mainstay.messaging.queue.state.PublishReply;
import io.mainstay.messaging.queue.state.QueueMachine;
import io.mainstay.messaging.queue.state.SmallQueueMachines;
import io.mainstay.platform.sim.LongTest;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.util.concurrent.Executor;
import java.util.function.Supplier;

/// Proves that the queue simulation detects planted bugs. [QueueSimulationTest] shows that the same
/// seeds pass without them.
@LongTest
class PlantedQueueBugsTest {

    private static final int MAX_SEEDS = 20;

    /// A commit fails because the new leader has not restored a delivery that it acks.
    private static final String LOST_DELIVERY = "cannot commit";

    enum Bug {
        /// The payload of the oldest message is released.
        OLDEST_PAYLOAD_RELEASED(
                1,
                () ->
                        new QueueBugInjector() {
                            @Override
                            StateMachine<QueueCommand, PublishReply> machine(
                                    StateMachine<QueueCommand, PublishReply> original) {
                                return new DelegatingQueueMachine(original) {
                                    @Override
                                    public long payloadsNeededFrom() {
                                        long lowest = super.payloadsNeededFrom();
                                        return lowest == Long.MAX_VALUE ? lowest : lowest + 20_000;
                                    }
                                };
                            }
                        },
                "is retained|comes first after|never delivered: \\[\\d"),
        /// A leader does not know which messages an earlier leader may have delivered.
        RESERVATIONS_FORGOTTEN(
                3,
                () ->
                        new QueueBugInjector() {
                            @Override
                            void onLeadershipGained(QueueMachine machine) {
                                SmallQueueMachines.forgetReservations(machine);
                            }

                            @Override
                            boolean keepsReplicasIdentical() {
                                return false;
                            }
                        },
                "comes again unmarked|again and is not marked|" + LOST_DELIVERY),
        /// A snapshot references blocks that are not on disk.
        INDEX_NOT_SYNCED(
                1,
                () ->
                        new QueueBugInjector() {
                            @Override
                            BlockStore store(BlockStore original) {
                                return new DelegatingBlockStore(original) {
                                    @Override
                                    public void sync() {}
                                };
                            }
                        },
                "are both corrupt"),
        /// Replicas install a snapshot without the files that it references.
        INDEX_LEFT_BEHIND(
                3,
                () ->
                        new QueueBugInjector() {
                            @Override
                            BlockStore store(BlockStore original) {
                                return new DelegatingBlockStore(original) {
                                    @Override
                                    public @Nullable String directory() {
                                        return null;
                                    }
                                };
                            }
                        },
                "are both corrupt"),
        /// Retention removes messages that are within the stream's limits.
        TRUNCATED_TOO_FAR(
                1,
                () ->
                        QueueBugInjector.commands(
                                command ->
                                        command instanceof Truncate(long stream, long upTo)
                                                ? new Truncate(stream, upTo + 3)
                                                : command),
                "is within the bounds of the stream"),
        /// A stream consumer misses some messages.
        READER_SKIPS_MESSAGES(1, PlantedQueueBugsTest::skipsDeliveries, "is retained"),
        /// The messages of a deleted queue remain.
        DELETED_QUEUE_STAYS(
                1,
                () ->
                        QueueBugInjector.commands(
                                command -> command instanceof Delete ? null : command),
                "is deleted and still there"),
        AUTO_DELETE_FORGOTTEN(
                1,
                () ->
                        new QueueBugInjector() {
                            @Override
                            QueueView dispatcherView(QueueView queue) {
                                return with(queue, false, queue.settings());
                            }
                        },
                "has lost its last consumer and is there"),
        EXPIRES_TOO_EARLY(
                1,
                () ->
                        QueueBugInjector.settings(
                                settings ->
                                        settings.expiresMs() < 0
                                                ? settings
                                                : withShortExpiry(settings)),
                "ms ago and goes"),
        /// The consumer timeout never fires.
        TIMEOUT_FORGOTTEN(
                1,
                () -> QueueBugInjector.settings(PlantedQueueBugsTest::withoutConsumerTimeout),
                "and was not told"),
        /// Single active consumer is ignored: two consumers are served at once, or messages arrive
        /// out of order.
        SINGLE_ACTIVE_FORGOTTEN(
                1,
                () -> QueueBugInjector.settings(PlantedQueueBugsTest::withoutSingleActive),
                "single-"),
        /// A delayed message is due too early.
        DELAY_CUT(
                1,
                () -> QueueBugInjector.commands(PlantedQueueBugsTest::shortenDelay),
                "comes too early"),
        /// A retried idempotent publish is stored again.
        PUBLISH_DEDUP_SKIPPED(
                3,
                () ->
                        QueueBugInjector.commands(
                                command -> command instanceof Once once ? once.publish() : command),
                " twice, as number "),
        /// A dead letter or delayed message that the next leader repeats is stored again.
        HANDOFF_DEDUP_SKIPPED(
                3,
                () ->
                        QueueBugInjector.commands(
                                command ->
                                        command instanceof Handoff handoff
                                                ? handoff.publish()
                                                : command),
                " twice, as number "),
        /// Leaders share the publisher of their handoffs, so new ones are mistaken for duplicates.
        HANDOFF_PUBLISHER_REUSED(
                3,
                () ->
                        new QueueBugInjector() {
                            @Override
                            long randomId(long original) {
                                return 1;
                            }
                        },
                "in no queue any more"),
        /// A new message is mistaken for a duplicate.
        WRONG_DUPLICATES(
                1,
                () ->
                        QueueBugInjector.commands(
                                command ->
                                        command instanceof Once once && once.id().number() % 5 == 4
                                                ? null
                                                : command),
                "did not take it"),
        /// A proposal that a node retries for lack of a response is applied again.
        PROPOSAL_DEDUP_SKIPPED(
                1,
                () ->
                        QueueBugInjector.commands(
                                command -> command instanceof Numbered ? null : command),
                " twice, as number "),
        /// A new proposal is mistaken for a retry.
        WRONG_REPEATS(
                1,
                () ->
                        QueueBugInjector.commands(
                                command ->
                                        command instanceof Numbered(long sender, long number)
                                                        && number % 5 == 4
                                                ? new Numbered(sender, number - 1)
                                                : command),
                "did not take it"),
        /// A new leader does not recover the clients' unacked messages.
        UNACKED_RECOVERY_SKIPPED(
                1,
                () ->
                        new QueueBugInjector() {
                            @Override
                            boolean recoversUnacked() {
                                return false;
                            }
                        },
                "in hand|comes first after|" + LOST_DELIVERY),
        /// A message that a transaction requeues stays unacked.
        RETURNS_DROPPED(
                1,
                () ->
                        new QueueBugInjector() {
                            @Override
                            Transaction transaction(Transaction original) {
                                return new Transaction(
                                        original.publishes(),
                                        original.settlements().stream()
                                                .filter(one -> one.settlement() == Settlement.ACK)
                                                .toList());
                            }
                        },
                "not everything is consumed in time"),
        /// The chunks of a large body are assembled in the wrong order.
        CHUNKS_SWAPPED(1, PlantedQueueBugsTest::swapsChunks, "nobody sent message");

        final int nodes;
        final Supplier<QueueBugInjector> plant;
        final String failurePattern;

        /// @param failurePattern a regular expression that the failure message must contain
        Bug(int nodes, Supplier<QueueBugInjector> plant, String failurePattern) {
            this.nodes = nodes;
            this.plant = plant;
            this.failurePattern = failurePattern;
        }
    }

    private static QueueBugInjector skipsDeliveries() {
        return new QueueBugInjector() {
            private int taskCount;

            @Override
            Executor reader(Executor original) {
                return task -> {
                    if (++taskCount % 20 != 0) {
                        original.execute(task);
                    }
                };
            }
        };
    }

    private static QueueBugInjector swapsChunks() {
        return new QueueBugInjector() {
            @Override
            StateMachine<QueueCommand, PublishReply> machine(
                    StateMachine<QueueCommand, PublishReply> original) {
                return new DelegatingQueueMachine(original) {
                    private @Nullable Chunk first;

                    @Override
                    public Applied<PublishReply> apply(
                            long offset, long timeMs, QueueCommand command) {
                        Chunk before = first;
                        first = null;
                        if (!(command instanceof Chunk chunk)) {
                            if (before != null) {
                                super.apply(offset, timeMs, before);
                            }
                            return super.apply(offset, timeMs, command);
                        }
                        if (before == null) {
                            first = chunk;
                            return Applied.of(PublishReply.STORED);
                        }
                        Applied<PublishReply> applied = super.apply(offset, timeMs, chunk);
                        super.apply(offset, timeMs, before);
                        return applied;
                    }
                };
            }
        };
    }

    private static QueueCommand shortenDelay(QueueCommand command) {
        return command instanceof Publish publish && publish.ttlMs() > 0
                ? new Publish(
                        publish.address(),
                        publish.bytes(),
                        publish.bodyBytes(),
                        publish.ttlMs() / 8,
                        publish.targets())
                : command;
    }

    private static QueueSettings withShortExpiry(QueueSettings settings) {
        return with(settings, 50, settings.singleActiveConsumer(), settings.consumerTimeoutMs());
    }

    private static QueueSettings withoutConsumerTimeout(QueueSettings settings) {
        return with(settings, settings.expiresMs(), settings.singleActiveConsumer(), 0);
    }

    private static QueueSettings withoutSingleActive(QueueSettings settings) {
        return with(settings, settings.expiresMs(), false, settings.consumerTimeoutMs());
    }

    private static QueueSettings with(
            QueueSettings settings, long expiresMs, boolean single, long consumerTimeoutMs) {
        return new QueueSettings(
                settings.messageTtlMs(),
                expiresMs,
                settings.maxLength(),
                settings.maxBytes(),
                settings.overflow(),
                settings.deadLetterExchange(),
                settings.deadLetterRoutingKey(),
                settings.maxPriority(),
                single,
                settings.deliveryLimit(),
                settings.maxAgeMs(),
                consumerTimeoutMs);
    }

    @ParameterizedTest
    @EnumSource
    void isDetected(Bug bug) {
        // Set the property to run only selected bugs.
        assumeTrue(bug.name().matches(System.getProperty("mainstay.bug", ".*")));
        // The seed that is known to find these rare bugs. An outdated value only costs time.
        int first = bug == Bug.UNACKED_RECOVERY_SKIPPED || bug == Bug.HANDOFF_DEDUP_SKIPPED ? 5 : 1;
        String failure =
                SimulationRunner.firstFailure(
                        first,
                        MAX_SEEDS,
                        bug.nodes,
                        () -> FaultMix.withGoodClocks(3_000, 30),
                        () -> new QueueWorkload(bug.nodes == 1, bug.plant.get()));
        System.out.println(bug + ": " + failure);
        assertThat(failure).isNotNull().containsPattern(bug.failurePattern);
    }
}
