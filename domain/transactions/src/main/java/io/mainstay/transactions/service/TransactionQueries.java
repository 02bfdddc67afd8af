package io.mainstay.transactions.service;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.QualifiedName;
import io.mainstay.common.codec.Codec;
import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.runtime.Query;
import io.mainstay.transactions.api.CallHistory;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.MessageTopic;
import io.mainstay.transactions.api.ScheduledJob;
import io.mainstay.transactions.api.TransactionDiscrepancy;
import io.mainstay.transactions.api.TransactionStatus;
import io.mainstay.transactions.command.TransactionReply;
import io.mainstay.transactions.finding.command.DiscrepancyCommand;
import io.mainstay.transactions.finding.state.DiscrepancyMachine;
import io.mainstay.transactions.job.state.ScheduledJobMachine;
import io.mainstay.transactions.lock.state.RowLockMachine;
import io.mainstay.transactions.state.TransactionMachine;
import io.mainstay.transactions.topic.state.MessageTopicMachine;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/// The linearizable reads of this domain, which work whether or not the raft group is hosted here.
final class TransactionQueries {
    private static final Codec<List<String>> TEXTS = FieldCodec.TEXT.list();

    /// That many gids fit into a request to another node.
    static final int MAX_GIDS = 2_000;

    /// Returns the transaction with a gid as `Done`, or `NotFound`.
    static final Query<TransactionMachine, String, TransactionReply> FIND =
            new Query<>(
                    MachineId.TRANSACTIONS,
                    1,
                    FieldCodec.TEXT,
                    TransactionReply.CODEC,
                    TransactionQueries::find);

    /// Selects the gids whose transactions are in this raft group and may still roll back.
    static final Query<TransactionMachine, List<String>, List<String>> NEEDING_LOCKS =
            new Query<>(
                    MachineId.TRANSACTIONS,
                    2,
                    TEXTS,
                    TEXTS,
                    (machine, gids) ->
                            gids.stream()
                                    .filter(gid -> needsLocks(machine.view().find(gid)))
                                    .toList());

    static final Query<TransactionMachine, TransactionPage, List<GlobalTransaction>> LIST =
            new Query<>(
                    MachineId.TRANSACTIONS,
                    3,
                    FieldCodec.of(TransactionPage.class),
                    GlobalTransaction.CODEC.list(),
                    (machine, page) -> page.select(machine.view()));

    /// Selects the gids whose transactions are in this raft group.
    static final Query<TransactionMachine, List<String>, List<String>> EXISTING =
            new Query<>(
                    MachineId.TRANSACTIONS,
                    4,
                    TEXTS,
                    TEXTS,
                    (machine, gids) ->
                            gids.stream().filter(gid -> machine.find(gid) != null).toList());

    /// Counts the open transactions of a namespace.
    static final Query<TransactionMachine, String, Long> OPEN_COUNT =
            new Query<>(
                    MachineId.TRANSACTIONS,
                    5,
                    FieldCodec.TEXT,
                    FieldCodec.LONG,
                    (machine, namespace) -> (long) machine.view().openCount(namespace));

    /// Counts the open and retained transactions of all namespaces.
    static final Query<TransactionMachine, Boolean, Long> SIZE =
            new Query<>(
                    MachineId.TRANSACTIONS,
                    6,
                    FieldCodec.FLAG,
                    FieldCodec.LONG,
                    (machine, _) -> (long) machine.view().size());

    /// Returns the age that the oldest open transaction has at the given time, or 0.
    static final Query<TransactionMachine, Long, Long> OLDEST_OPEN =
            new Query<>(
                    MachineId.TRANSACTIONS,
                    7,
                    FieldCodec.LONG,
                    FieldCodec.LONG,
                    (machine, nowMs) ->
                            machine.view().open().stream()
                                    .map(each -> nowMs - each.createdMs())
                                    .reduce(0L, Math::max));

    /// Checks whether a namespace has archived outcomes.
    static final Query<TransactionMachine, String, Boolean> HAS_ARCHIVED =
            new Query<>(
                    MachineId.TRANSACTIONS,
                    8,
                    FieldCodec.TEXT,
                    FieldCodec.FLAG,
                    TransactionMachine::hasArchivedOutcomes);

    /// Returns the call history of a gid, or nothing if the transaction does not exist.
    static final Query<TransactionMachine, String, List<CallHistory>> HISTORY =
            new Query<>(
                    MachineId.TRANSACTIONS,
                    20,
                    FieldCodec.TEXT,
                    FieldCodec.of(CallHistory.class).list(),
                    (machine, gid) -> machine.historyOf(gid).stream().toList());

    /// Returns the jobs of a namespace.
    static final Query<ScheduledJobMachine, String, List<ScheduledJob>> JOBS =
            new Query<>(
                    MachineId.JOBS,
                    1,
                    FieldCodec.TEXT,
                    ScheduledJob.CODEC.list(),
                    (machine, namespace) ->
                            inNamespace(namespace, machine.all(), ScheduledJob::name));

    /// Counts the jobs of all namespaces.
    static final Query<ScheduledJobMachine, Boolean, Long> JOB_COUNT =
            new Query<>(
                    MachineId.JOBS,
                    2,
                    FieldCodec.FLAG,
                    FieldCodec.LONG,
                    (machine, _) -> (long) machine.all().size());

    /// Returns the stored discrepancies of a namespace's services.
    static final Query<DiscrepancyMachine, String, List<TransactionDiscrepancy>> DISCREPANCIES =
            new Query<>(
                    MachineId.FINDINGS,
                    1,
                    FieldCodec.TEXT,
                    FieldCodec.of(TransactionDiscrepancy.class).list(),
                    TransactionQueries::discrepancies);

    /// The rows that a transaction wants to lock.
    @Encoded
    record LockCheck(String database, String gid, List<String> rows) {}

    /// Checks that no other transaction has locked any of the rows.
    static final Query<RowLockMachine, LockCheck, Boolean> IS_LOCKABLE =
            new Query<>(
                    MachineId.ROW_LOCKS,
                    1,
                    FieldCodec.of(LockCheck.class),
                    FieldCodec.FLAG,
                    TransactionQueries::isLockable);

    /// Returns the message topics with the given names.
    static final Query<MessageTopicMachine, List<String>, List<MessageTopic>> TOPICS =
            new Query<>(
                    MachineId.MESSAGE_TOPICS,
                    1,
                    TEXTS,
                    FieldCodec.ofFields(
                            TransactionQueries::writeTopics, TransactionQueries::readTopics),
                    (machine, names) ->
                            machine.all().stream()
                                    .filter(topic -> names.contains(topic.name()))
                                    .toList());

    /// Returns the message topics of a namespace.
    static final Query<MessageTopicMachine, String, List<MessageTopic>> ALL_TOPICS =
            new Query<>(
                    MachineId.MESSAGE_TOPICS,
                    2,
                    FieldCodec.TEXT,
                    TOPICS.responseCodec(),
                    (machine, namespace) ->
                            inNamespace(namespace, machine.all(), MessageTopic::name));

    private TransactionQueries() {}

    private static <T> List<T> inNamespace(
            String namespace, List<T> all, Function<T, String> name) {
        return all.stream()
                .filter(each -> QualifiedName.isIn(namespace, name.apply(each)))
                .toList();
    }

    private static List<TransactionDiscrepancy> discrepancies(
            DiscrepancyMachine machine, String namespace) {
        return inNamespace(namespace, machine.all(), DiscrepancyCommand::service).stream()
                .flatMap(report -> report.discrepancies().stream())
                .map(
                        each ->
                                new TransactionDiscrepancy(
                                        QualifiedName.nameOf(each.service()),
                                        each.gid(),
                                        each.branch(),
                                        each.description()))
                .toList();
    }

    private static TransactionReply find(TransactionMachine machine, String gid) {
        GlobalTransaction found = machine.find(gid);
        return found == null ? new TransactionReply.NotFound() : new TransactionReply.Done(found);
    }

    private static boolean needsLocks(@Nullable GlobalTransaction transaction) {
        return transaction != null
                && (transaction.status() == TransactionStatus.PREPARED
                        || transaction.status() == TransactionStatus.ABORTING
                        // A saga that is being resumed may still be compensated.
                        || (transaction.hasEngine() && !transaction.hasEnded()));
    }

    private static boolean isLockable(RowLockMachine machine, LockCheck check) {
        return check.rows.stream()
                .map(row -> machine.owner(check.database, row))
                .allMatch(owner -> owner == null || owner.equals(check.gid));
    }

    private static void writeTopics(FieldWriter out, List<MessageTopic> topics) {
        topics.forEach(topic -> MessageTopic.CODEC.write(out, topic));
    }

    private static List<MessageTopic> readTopics(FieldReader in) {
        List<MessageTopic> topics = new ArrayList<>();
        while (in.hasMore()) {
            topics.add(MessageTopic.CODEC.read(in));
        }
        return topics;
    }
}
