package io.mainstay.it.memory;

import static io.mainstay.it.memory.StoreSamples.text;

import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.transactions.api.BranchLeg;
import io.mainstay.transactions.api.GlobalTransaction;
import io.mainstay.transactions.api.TransactionBranch;
import io.mainstay.transactions.api.TransactionDraft;
import io.mainstay.transactions.api.TransactionMode;
import io.mainstay.transactions.api.TransactionPolicy;
import io.mainstay.transactions.command.GlobalTransactionCommand;
import io.mainstay.transactions.lock.command.RowLockCommand;
import io.mainstay.transactions.lock.state.RowLockMachine;
import io.mainstay.transactions.state.TransactionMachine;
import io.mainstay.transactions.view.GlobalTransactionView;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntFunction;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// The part of [StoreSamples] for global transactions and their row locks.
final class TransactionSamples {
    private TransactionSamples() {}

    static Map<String, Supplier<LongSupplier>> all() {
        Map<String, Supplier<LongSupplier>> all = new LinkedHashMap<>();
        all.put(
                "transactions, small",
                () -> transactions(5_000, i -> saga("g" + i, 2, 30, "{}"), false));
        all.put(
                "transactions, large",
                () -> transactions(400, i -> saga("g" + i, 2, 30, text(i, 10_000)), false));
        all.put(
                "transactions, Chinese payloads",
                () -> transactions(400, i -> saga("g" + i, 2, 30, "\u540d".repeat(5_000)), false));
        all.put(
                "transactions, long names",
                () -> transactions(1_000, i -> saga(text(i, 128), 5, 1_000, "{}"), false));
        all.put(
                "transactions, finished",
                () -> transactions(5_000, i -> saga("g" + i, 2, 30, text(i, 1_000)), true));
        all.put("row locks, one for each transaction", () -> rowLocks(10_000, 1, 10));
        all.put("row locks, many for each transaction", () -> rowLocks(100, 200, 10));
        all.put("row locks, long keys", () -> rowLocks(100, 50, 500));
        return all;
    }

    private static TransactionDraft saga(String gid, int branches, int urlChars, String payload) {
        return new TransactionDraft(
                gid,
                TransactionMode.SAGA,
                TransactionPolicy.DEFAULT,
                "",
                "",
                "user",
                IntStream.range(0, branches)
                        .mapToObj(
                                i ->
                                        new TransactionBranch(
                                                "0" + i,
                                                payload,
                                                List.of(),
                                                BranchLeg.to(text(i, urlChars) + gid),
                                                BranchLeg.to(gid + text(i, urlChars))))
                        .toList());
    }

    private static LongSupplier transactions(
            int count, IntFunction<TransactionDraft> drafts, boolean isEnded) {
        TransactionMachine machine = new TransactionMachine(new GlobalTransactionView(), _ -> {});
        for (int i = 0; i < count; i++) {
            TransactionDraft draft = drafts.apply(i);
            apply(machine, new GlobalTransactionCommand.Prepare(draft));
            if (isEnded) {
                apply(machine, new GlobalTransactionCommand.Abort(draft.gid(), ""));
            }
        }
        return () ->
                isEnded
                        ? machine.retainedBytes()
                        : machine.view().open().stream()
                                .mapToLong(GlobalTransaction::heapBytes)
                                .sum();
    }

    private static void apply(TransactionMachine machine, GlobalTransactionCommand command) {
        StoreSamples.apply(
                machine,
                1,
                GlobalTransactionCommand.CODEC.levelOf(command),
                GlobalTransactionCommand.CODEC.encode(command));
    }

    private static LongSupplier rowLocks(int transactions, int rowsEach, int keyChars) {
        RowLockMachine machine = new RowLockMachine();
        for (int i = 0; i < transactions; i++) {
            int first = i * rowsEach;
            var acquire =
                    new RowLockCommand.Acquire(
                            "jdbc:mysql://db.example.com:3306/orders",
                            "192.0.2.1:8091:" + text(i, 19),
                            IntStream.range(first, first + rowsEach)
                                    .mapToObj(row -> text(row, keyChars))
                                    .toList());
            StoreSamples.apply(
                    machine, i + 1, FormatLevel.CLUSTERS, RowLockCommand.CODEC.encode(acquire));
        }
        return () -> RowLockMachine.heapBytes(machine.all().size(), machine.nameChars());
    }
}
