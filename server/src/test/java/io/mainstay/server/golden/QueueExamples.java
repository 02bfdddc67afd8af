package io.mainstay.server.golden;

import io.mainstay.messaging.message.FieldTable;
import io.mainstay.messaging.message.FieldTableCodec;
import io.mainstay.messaging.message.PublishId;
import io.mainstay.messaging.queue.command.CommitId;
import io.mainstay.messaging.queue.command.ParkingMarker;
import io.mainstay.messaging.queue.command.PinningMarker;
import io.mainstay.messaging.queue.command.QueueCommand;
import io.mainstay.transactions.api.BranchLeg;
import io.mainstay.transactions.api.TransactionBranch;
import io.mainstay.transactions.api.TransactionDraft;
import io.mainstay.transactions.api.TransactionMode;
import io.mainstay.transactions.api.TransactionPolicy;
import io.mainstay.transactions.command.GlobalTransactionCommand;

import java.util.List;

/// Queue commands that leave sequence gaps, overflowed messages and unfinished two-phase commits in a snapshot.
final class QueueExamples {

    static final List<QueueCommand> ALL =
            List.of(
                    new QueueCommand.Open(9, -1, -1),
                    new QueueCommand.Once(
                            "outbox",
                            PublishId.withGapTracking("outbox", 10_000).sequence(),
                            new QueueCommand.Publish(0, 14, 4, -1, new long[] {9, 0})),
                    new QueueCommand.Once(
                            "mqtt",
                            1,
                            new QueueCommand.Publish(
                                    0, 14, 4, -1, PinningMarker.append(new long[] {9, 0}))),
                    new QueueCommand.Annotate(
                            9,
                            0,
                            FieldTableCodec.encode(FieldTable.EMPTY.with("x-opt-reason", "busy"))),
                    new QueueCommand.Open(9, 1, -1),
                    new QueueCommand.Publish(0, 14, 4, -1, ParkingMarker.append(new long[] {9, 0})),
                    new QueueCommand.KeepRejected(9, true),
                    new QueueCommand.Publish(0, 14, 4, -1, new long[] {9, 0}),
                    new QueueCommand.Decide(new CommitId(7, 1), List.of(2, 3)),
                    new QueueCommand.AbortIfUndecided(new CommitId(7, 2)),
                    new QueueCommand.Prepare(new CommitId(7, 3), 2));

    /// A transaction whose only branch publishes to a queue.
    static final GlobalTransactionCommand BRANCH =
            new GlobalTransactionCommand.Submit(
                    new TransactionDraft(
                            "message",
                            TransactionMode.MESSAGE,
                            TransactionPolicy.DEFAULT,
                            "",
                            "",
                            "",
                            List.of(
                                    new TransactionBranch(
                                            "01",
                                            "{}",
                                            List.of(),
                                            BranchLeg.to("queue:///orders"),
                                            BranchLeg.to("")))));

    private QueueExamples() {}
}
