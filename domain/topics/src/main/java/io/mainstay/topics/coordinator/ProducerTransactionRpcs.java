package io.mainstay.topics.coordinator;

import io.mainstay.common.codec.Encoded;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.rpc.RpcMethod;
import io.mainstay.kernel.runtime.Query;
import io.mainstay.topics.api.ProducerTransactions.Outcome;
import io.mainstay.topics.api.ProducerTransactions.Producer;
import io.mainstay.topics.api.ProducerTransactions.State;
import io.mainstay.topics.api.TransactionalWrite;
import io.mainstay.topics.state.ProducerTransactionsMachine;
import io.mainstay.topics.view.ProducerTransactionView;

import java.util.List;
import java.util.Set;

/// Defines and encodes the requests about a producer's transaction whose state is on other nodes.
public final class ProducerTransactionRpcs {
    private ProducerTransactionRpcs() {}

    /// @param groups partitions of `__consumer_offsets`
    @Encoded
    record VerifyRequest(
            TransactionalWrite write,
            Producer producer,
            List<Long> partitions,
            List<Integer> groups) {}

    /// @param number the number of the open transaction, if the outcome is [Done]
    @Encoded
    public record Verification(Outcome outcome, long number) {}

    /// The parts of a [ProducerTransactionView] that decide whether a marker is due.
    @Encoded
    public record TransactionScope(
            Producer producer, State state, Set<Long> partitions, Set<Integer> groups) {}

    /// Runs at the transaction's coordinator.
    static final RpcMethod<VerifyRequest, Verification> VERIFY =
            new RpcMethod<>(
                    RpcMethod.Numbers.TOPIC_VERIFY_TRANSACTION,
                    RpcMethod.DEFAULT_TIMEOUT_MS,
                    FieldCodec.of(VerifyRequest.class),
                    FieldCodec.of(Verification.class));

    /// Returns the transaction of a producer id, if the raft group knows that id.
    public static final Query<ProducerTransactionsMachine, Long, List<TransactionScope>>
            BY_PRODUCER =
                    new Query<>(
                            MachineId.PRODUCERS,
                            1,
                            FieldCodec.LONG,
                            FieldCodec.of(TransactionScope.class).list(),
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
}
