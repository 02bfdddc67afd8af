package io.mainstay.topics.coordinator;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.NumberedEnum;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.kernel.rpc.RpcMethod.Codec;
import io.mainstay.kernel.runtime.Query;
import io.mainstay.topics.api.ProducerTransactions.Done;
import io.mainstay.topics.api.ProducerTransactions.Outcome;
import io.mainstay.topics.api.ProducerTransactions.Producer;
import io.mainstay.topics.api.ProducerTransactions.Reason;
import io.mainstay.topics.api.ProducerTransactions.Rejected;
import io.mainstay.topics.api.ProducerTransactions.State;
import io.mainstay.topics.api.TransactionalWrite;
import io.mainstay.topics.command.FieldLists;
import io.mainstay.topics.state.ProducerTransactionsMachine;
import io.mainstay.topics.view.ProducerTransactionView;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/// Defines and encodes the requests about a producer's transaction whose state is on other nodes.
public final class ProducerTransactionRpcs {
    private ProducerTransactionRpcs() {}

    /// @param groups partitions of `__consumer_offsets`
    record VerifyRequest(
            TransactionalWrite write,
            Producer producer,
            List<Long> partitions,
            List<Integer> groups) {}

    /// @param number the number of the open transaction, if the outcome is [Done]
    public record Verification(Outcome outcome, long number) {}

    /// The parts of a [ProducerTransactionView] that decide whether a marker is due.
    public record TransactionScope(
            Producer producer, State state, Set<Long> partitions, Set<Integer> groups) {}

    /// Runs at the transaction's coordinator.
    static final RpcMethod<VerifyRequest, Verification> VERIFY =
            new RpcMethod<>(
                    RpcMethod.Numbers.TOPIC_VERIFY_TRANSACTION,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    Codec.ofFields(
                            ProducerTransactionRpcs::writeRequest,
                            ProducerTransactionRpcs::readRequest),
                    Codec.ofFields(
                            ProducerTransactionRpcs::writeVerification,
                            ProducerTransactionRpcs::readVerification));

    /// Returns the transaction of a producer id, if the raft group knows that id.
    public static final Query<ProducerTransactionsMachine, Long, List<TransactionScope>>
            BY_PRODUCER =
                    new Query<>(
                            MachineId.PRODUCERS,
                            1,
                            Codec.ofFields(FieldWriter::number, FieldReader::number),
                            Codec.ofFields(
                                    (out, found) ->
                                            FieldLists.write(
                                                    out,
                                                    found,
                                                    ProducerTransactionRpcs::writeScope),
                                    in -> FieldLists.read(in, ProducerTransactionRpcs::readScope)),
                            ProducerTransactionRpcs::scopeOf);

    private static List<TransactionScope> scopeOf(
            ProducerTransactionsMachine machine, long producerId) {
        ProducerTransactionView view = machine.producer(producerId);
        return view == null
                ? List.of()
                : List.of(
                        new TransactionScope(
                                view.producer(), view.state(), view.partitions(), view.groups()));
    }

    private static void writeProducer(FieldWriter out, Producer producer) {
        out.number(producer.id()).number(producer.epoch());
    }

    private static Producer readProducer(FieldReader in) {
        return new Producer(in.number(), (short) in.number());
    }

    private static void writeRequest(FieldWriter out, VerifyRequest request) {
        out.text(request.write.transactionalId()).flag(request.write.addsPartition());
        writeProducer(out, request.producer);
        FieldLists.write(out, request.partitions, FieldWriter::number);
        FieldLists.write(out, request.groups, (_, group) -> out.number(group));
    }

    private static VerifyRequest readRequest(FieldReader in) {
        return new VerifyRequest(
                new TransactionalWrite(in.text(), in.flag()),
                readProducer(in),
                FieldLists.read(in, FieldReader::number),
                FieldLists.readInts(in));
    }

    private static void writeVerification(FieldWriter out, Verification verification) {
        switch (verification.outcome) {
            case Done(Producer producer) -> writeProducer(out.flag(true), producer);
            case Rejected(Reason reason) -> out.flag(false).number(reason.number());
        }
        out.number(verification.number);
    }

    private static Verification readVerification(FieldReader in) {
        return new Verification(
                in.flag()
                        ? new Done(readProducer(in))
                        : new Rejected(NumberedEnum.of(Reason.class, in.number())),
                in.number());
    }

    private static void writeScope(FieldWriter out, TransactionScope scope) {
        writeProducer(out, scope.producer);
        out.number(scope.state.number());
        FieldLists.write(out, scope.partitions, FieldWriter::number);
        FieldLists.write(out, scope.groups, (_, group) -> out.number(group));
    }

    private static TransactionScope readScope(FieldReader in) {
        return new TransactionScope(
                readProducer(in),
                NumberedEnum.of(State.class, in.number()),
                new TreeSet<>(FieldLists.read(in, FieldReader::number)),
                new TreeSet<>(FieldLists.readInts(in)));
    }
}
