package io.mainstay.transactions.state;

import io.mainstay.transactions.api.BranchCall;
import io.mainstay.transactions.api.CallHistory;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.TransactionBranch;
import io.mainstay.transactions.api.TransactionStatus;
import io.mainstay.transactions.command.GlobalTransactionCommand;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/// Keeps what the replicated state discards, for operators: the payloads of ended transactions, and
/// the errors of earlier attempts.
///
/// Every replica fills it while it applies the log. No command reads it and no snapshot has it, so
/// it starts empty after a restore. Confined to the apply thread.
final class CallHistoryBuffer {
    private static final int RING_BYTES = 512 << 10;
    private static final int ATTEMPT_BYTES = 150;
    private static final int MAX_RETURNED_ATTEMPTS = 200;

    /// Separate, so that a stream of successes does not evict the transactions worth a look.
    private final Ring<List<TransactionBranch>> routine = new Ring<>();

    private final Ring<List<TransactionBranch>> troubled = new Ring<>();
    private final Ring<UnsuccessfulCall> attempts = new Ring<>();

    private record Item<T>(long transaction, long bytes, T value) {}

    private record UnsuccessfulCall(int leg, int attempt, long atMs, String problem) {}

    /// Evicts its oldest items beyond [#RING_BYTES].
    private static final class Ring<T> {
        private final ArrayDeque<Item<T>> items = new ArrayDeque<>();
        private long bytes;

        void add(long transaction, long size, T value) {
            if (size <= RING_BYTES) {
                items.add(new Item<>(transaction, size, value));
                bytes += size;
                while (bytes > RING_BYTES) {
                    bytes -= items.remove().bytes();
                }
            }
        }

        Stream<T> of(GlobalTransaction transaction) {
            return items.stream()
                    .filter(item -> item.transaction() == transaction.number())
                    .map(Item::value);
        }
    }

    /// @param open the last version of the transaction that has its payloads
    void onEnded(GlobalTransaction open, TransactionStatus status) {
        boolean isRoutine = status == TransactionStatus.SUCCEEDED;
        for (TransactionBranch branch : open.branches()) {
            isRoutine &= branch.forward().attempts() <= 1 && branch.forward().problem().isEmpty();
        }
        (isRoutine ? routine : troubled).add(open.number(), open.estimatedBytes(), open.branches());
    }

    void onUnsuccessfulCall(GlobalTransactionCommand.RecordResult call, long nowMs) {
        String problem = call.result().problem();
        attempts.add(
                call.number(),
                ATTEMPT_BYTES + (long) problem.length(),
                new UnsuccessfulCall(call.leg(), call.attempt(), nowMs, problem));
    }

    CallHistory of(GlobalTransaction transaction) {
        List<TransactionBranch> branches =
                transaction.hasEnded()
                        ? Stream.concat(troubled.of(transaction), routine.of(transaction))
                                .findFirst()
                                .orElse(List.of())
                        : transaction.branches();
        List<UnsuccessfulCall> all = attempts.of(transaction).toList();
        TransactionTransition legs = new TransactionTransition(transaction, 0);
        List<CallHistory.Attempt> latest = new ArrayList<>();
        for (UnsuccessfulCall each :
                all.subList(Math.max(0, all.size() - MAX_RETURNED_ATTEMPTS), all.size())) {
            BranchCall call = legs.toBranchCall(each.leg());
            latest.add(
                    new CallHistory.Attempt(
                            call.branch(),
                            EnumLabels.of(call.op()),
                            each.attempt(),
                            each.atMs(),
                            each.problem()));
        }
        return new CallHistory(branches, latest);
    }
}
