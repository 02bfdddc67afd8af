package io.mainstay.transactions.service;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.rpc.RpcMethod.Codec;
import io.mainstay.kernel.runtime.Query;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.MessageTopic;
import io.mainstay.transactions.api.MessageTopic.Subscriber;
import io.mainstay.transactions.api.TransactionOutcome;
import io.mainstay.transactions.api.TransactionStatus;
import io.mainstay.transactions.lock.state.RowLockMachine;
import io.mainstay.transactions.state.TransactionMachine;
import io.mainstay.transactions.topic.state.MessageTopicMachine;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.List;

/// The linearizable reads of this domain, which work whether or not the raft group is hosted here.
final class TransactionQueries {

    private static final Codec<String> TEXT = Codec.ofFields(FieldWriter::text, FieldReader::text);
    private static final Codec<List<String>> TEXTS =
            Codec.ofFields(ReplyCodecs::writeTexts, ReplyCodecs::readTexts);

    /// Returns the transaction with a gid as `Done`, or `NotFound`.
    static final Query<TransactionMachine, String, TransactionOutcome> FIND =
            new Query<>(
                    MachineId.TRANSACTIONS,
                    1,
                    TEXT,
                    ReplyCodecs.TRANSACTION,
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

    /// The rows that a transaction wants to lock.
    record LockCheck(String database, String gid, List<String> rows) {}

    /// Checks that no other transaction has locked any of the rows.
    static final Query<RowLockMachine, LockCheck, Boolean> IS_LOCKABLE =
            new Query<>(
                    MachineId.ROW_LOCKS,
                    1,
                    Codec.ofFields(
                            (out, check) ->
                                    ReplyCodecs.writeTexts(
                                            out.text(check.database).text(check.gid), check.rows),
                            in -> new LockCheck(in.text(), in.text(), ReplyCodecs.readTexts(in))),
                    Codec.FLAG,
                    TransactionQueries::isLockable);

    /// Returns the message topics with the given names.
    static final Query<MessageTopicMachine, List<String>, List<MessageTopic>> TOPICS =
            new Query<>(
                    MachineId.MESSAGE_TOPICS,
                    1,
                    TEXTS,
                    Codec.ofFields(TransactionQueries::writeTopics, TransactionQueries::readTopics),
                    (machine, names) ->
                            machine.all().stream()
                                    .filter(topic -> names.contains(topic.name()))
                                    .toList());

    private TransactionQueries() {}

    private static TransactionOutcome find(TransactionMachine machine, String gid) {
        GlobalTransaction found = machine.view().find(gid);
        return found == null
                ? new TransactionOutcome.NotFound()
                : new TransactionOutcome.Done(found);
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
        for (MessageTopic topic : topics) {
            out.text(topic.name()).number(topic.version()).number(topic.subscribers().size());
            topic.subscribers().forEach(each -> out.text(each.address()).text(each.remark()));
        }
    }

    private static List<MessageTopic> readTopics(FieldReader in) {
        List<MessageTopic> topics = new ArrayList<>();
        while (in.hasMore()) {
            String name = in.text();
            long version = in.number();
            List<Subscriber> subscribers = new ArrayList<>();
            for (int left = in.count(2); left > 0; left--) {
                subscribers.add(new Subscriber(in.text(), in.text()));
            }
            topics.add(new MessageTopic(name, version, subscribers));
        }
        return topics;
    }
}
