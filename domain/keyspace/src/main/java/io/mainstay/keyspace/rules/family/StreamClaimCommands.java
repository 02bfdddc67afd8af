package io.mainstay.keyspace.rules.family;

import static io.mainstay.keyspace.api.CommandFlag.FAST;
import static io.mainstay.keyspace.api.CommandFlag.WRITE;
import static io.mainstay.keyspace.api.KeyPositions.FIRST;

import io.mainstay.common.collection.CountedTree;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.rules.Arguments;
import io.mainstay.keyspace.rules.CommandException;
import io.mainstay.keyspace.rules.CommandTable;
import io.mainstay.keyspace.rules.Execution;
import io.mainstay.keyspace.view.StreamEntry;
import io.mainstay.keyspace.view.StreamGroup;
import io.mainstay.keyspace.view.StreamId;

import java.util.ArrayList;
import java.util.List;

/// XCLAIM and XAUTOCLAIM: a consumer takes over entries that others have not acknowledged.
final class StreamClaimCommands {

    private static final int DEFAULT_COUNT = 100;
    private static final long MAX_COUNT = Long.MAX_VALUE / 16;
    private static final int ATTEMPTS_PER_CLAIM = 10;

    private final Execution execution;
    private final Arguments args;
    private final List<Reply> claimed = new ArrayList<>();
    private final List<Reply> deleted = new ArrayList<>();
    private long deliveredMs;
    private long retryCount = -1;
    private boolean isForced;
    private boolean isIdOnly;

    static void register(CommandTable table) {
        table.add(
                "xclaim",
                -6,
                FIRST,
                (execution, args) -> new StreamClaimCommands(execution, args).claimListed(),
                WRITE,
                FAST);
        table.add(
                "xautoclaim",
                -6,
                FIRST,
                (execution, args) -> new StreamClaimCommands(execution, args).claimIdle(),
                WRITE);
    }

    private StreamClaimCommands(Execution execution, Arguments args) {
        this.execution = execution;
        this.args = args;
        this.deliveredMs = execution.timeMs();
    }

    private Reply claimListed() {
        GroupEditor editor = new GroupEditor(execution, args.key(), args.bytes(2), args.bytes(3));
        long minIdleMs = args.integer(4, "Invalid min-idle-time argument for XCLAIM");
        int optionsAt = 5;
        while (args.has(optionsAt) && StreamIds.tryParse(args.text(optionsAt), 0) != null) {
            optionsAt++;
        }
        StreamId lastId = StreamId.MIN;
        for (int i = optionsAt; args.has(i); i++) {
            String option = args.option(i);
            String invalid = "Invalid " + option + " option argument for XCLAIM";
            boolean isComplete =
                    args.has(i + 1) || option.equals("FORCE") || option.equals("JUSTID");
            switch (isComplete ? option : "") {
                case "FORCE" -> isForced = true;
                case "JUSTID" -> isIdOnly = true;
                case "IDLE" -> deliveredMs = execution.timeMs() - args.integer(++i, invalid);
                case "TIME" -> deliveredMs = args.integer(++i, invalid);
                case "RETRYCOUNT" -> retryCount = args.integer(++i, invalid);
                case "LASTID" -> lastId = StreamIds.parse(args.text(++i));
                default ->
                        throw CommandException.of(
                                "Unrecognized XCLAIM option '" + args.excerpt(i) + "'");
            }
        }
        if (deliveredMs < 0 || deliveredMs > execution.timeMs()) {
            deliveredMs = execution.timeMs();
        }
        if (lastId.isAfter(editor.group().lastDeliveredId())) {
            editor.moveTo(lastId, editor.group().entriesRead());
        }
        for (int i = 5; i < optionsAt; i++) {
            claim(editor, StreamIds.parse(args.text(i)), minIdleMs);
        }
        editor.save(!claimed.isEmpty());
        return new Reply.Array(claimed);
    }

    private Reply claimIdle() {
        long minIdleMs = args.integer(4, "Invalid min-idle-time argument for XAUTOCLAIM");
        StreamId start = StreamIds.parseStart(args.text(5));
        long count = DEFAULT_COUNT;
        for (int i = 6; args.has(i); i++) {
            switch (args.option(i)) {
                case "JUSTID" -> isIdOnly = true;
                case "COUNT" -> count = args.atLeast(++i, 1, "COUNT must be > 0");
                default -> throw CommandException.syntax();
            }
            if (count > MAX_COUNT) {
                throw CommandException.of("COUNT must be > 0");
            }
        }
        GroupEditor editor = new GroupEditor(execution, args.key(), args.bytes(2), args.bytes(3));
        CountedTree<StreamGroup.Pending> pending = editor.group().pending();
        int next = editor.group().countPendingBefore(start);
        long end = Math.min(pending.size(), next + count * ATTEMPTS_PER_CLAIM);
        while (next < end && claimed.size() + deleted.size() < count) {
            claim(editor, pending.get(next++).id(), minIdleMs);
        }
        editor.save(!claimed.isEmpty());
        StreamId cursor = next < pending.size() ? pending.get(next).id() : StreamId.MIN;
        return Reply.array(
                StreamIds.reply(cursor), new Reply.Array(claimed), new Reply.Array(deleted));
    }

    private void claim(GroupEditor editor, StreamId id, long minIdleMs) {
        execution.budget().chargeReads(3);
        StreamEntry entry = editor.stream().find(id);
        StreamGroup.Pending pending = editor.group().findPending(id);
        if (entry == null) {
            editor.release(id);
            deleted.add(StreamIds.reply(id));
        } else if (pending == null ? isForced : pending.idleMs(execution.timeMs()) >= minIdleMs) {
            long deliveries = (pending == null ? 1 : pending.deliveries()) + (isIdOnly ? 0 : 1);
            editor.assign(id, deliveredMs, retryCount >= 0 ? retryCount : deliveries);
            claimed.add(isIdOnly ? StreamIds.reply(id) : StreamCommands.reply(execution, entry));
        }
    }
}
