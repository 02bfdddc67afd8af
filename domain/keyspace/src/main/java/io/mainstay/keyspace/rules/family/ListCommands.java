package io.mainstay.keyspace.rules.family;

import static io.mainstay.keyspace.api.CommandFlag.BLOCKING;
import static io.mainstay.keyspace.api.CommandFlag.DENY_OOM;
import static io.mainstay.keyspace.api.CommandFlag.FAST;
import static io.mainstay.keyspace.api.CommandFlag.WRITE;
import static io.mainstay.keyspace.api.KeyPositions.ALL_BUT_LAST;
import static io.mainstay.keyspace.api.KeyPositions.FIRST;
import static io.mainstay.keyspace.api.KeyPositions.FIRST_TWO;

import io.mainstay.common.collection.CountedTree;
import io.mainstay.keyspace.api.KeyPositions;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.rules.Arguments;
import io.mainstay.keyspace.rules.Budget;
import io.mainstay.keyspace.rules.CommandException;
import io.mainstay.keyspace.rules.CommandHandler;
import io.mainstay.keyspace.rules.CommandTable;
import io.mainstay.keyspace.rules.Execution;
import io.mainstay.keyspace.view.Blob;
import io.mainstay.keyspace.view.ListValue;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;

/// The commands on lists.
final class ListCommands {

    private static final boolean LEFT = false;
    private static final boolean RIGHT = true;

    private ListCommands() {}

    static void register(CommandTable table) {
        table.add("lpush", -3, FIRST, push(LEFT), WRITE, DENY_OOM, FAST);
        table.add("rpush", -3, FIRST, push(RIGHT), WRITE, DENY_OOM, FAST);
        table.add("lpushx", -3, FIRST, pushIfPresent(LEFT), WRITE, DENY_OOM, FAST);
        table.add("rpushx", -3, FIRST, pushIfPresent(RIGHT), WRITE, DENY_OOM, FAST);
        table.add("lpop", -2, FIRST, pop(LEFT), WRITE, FAST);
        table.add("rpop", -2, FIRST, pop(RIGHT), WRITE, FAST);
        table.add("blpop", -3, ALL_BUT_LAST, blockingPop(LEFT), WRITE, BLOCKING, FAST);
        table.add("brpop", -3, ALL_BUT_LAST, blockingPop(RIGHT), WRITE, BLOCKING, FAST);
        table.add("lmpop", -4, KeyPositions.counted(1), multiPop(false), WRITE);
        table.add("blmpop", -5, KeyPositions.counted(2), multiPop(true), WRITE, BLOCKING);
        table.add("lmove", 5, FIRST_TWO, move(true), WRITE, DENY_OOM, FAST);
        table.add("blmove", 6, FIRST_TWO, move(true), WRITE, DENY_OOM, BLOCKING, FAST);
        table.add("rpoplpush", 3, FIRST_TWO, move(false), WRITE, DENY_OOM, FAST);
        table.add("brpoplpush", 4, FIRST_TWO, move(false), WRITE, DENY_OOM, BLOCKING, FAST);
        table.add("llen", 2, FIRST, KeyCommands.size(ListValue.EMPTY), FAST);
        table.add("lindex", 3, FIRST, ListCommands::get, FAST);
        table.add("lrange", 4, FIRST, ListCommands::range);
        table.add("lpos", -3, FIRST, ListCommands::position);
        table.add("lset", 4, FIRST, ListCommands::set, WRITE, DENY_OOM, FAST);
        table.add("linsert", 5, FIRST, ListCommands::insert, WRITE, DENY_OOM);
        table.add("lrem", 4, FIRST, ListCommands::remove, WRITE);
        table.add("ltrim", 4, FIRST, ListCommands::trim, WRITE, FAST);
    }

    private static CountedTree<Blob> elements(Execution execution, byte[] key) {
        return execution.get(key, ListValue.EMPTY).elements();
    }

    private static Reply reply(Blob element) {
        return Reply.bulk(element.bytes());
    }

    private static int add(Execution execution, byte[] key, List<byte[]> values, boolean isRight) {
        CountedTree<Blob> list = elements(execution, key);
        for (byte[] value : values) {
            list = list.insert(isRight ? list.size() : 0, new Blob(value));
        }
        execution.update(key, new ListValue(list), isRight ? "rpush" : "lpush");
        return list.size();
    }

    private static List<Reply> take(Execution execution, byte[] key, long count, boolean isRight) {
        CountedTree<Blob> list = elements(execution, key);
        IndexRange range = new IndexRange(0, list.size()).limit(0, count, isRight);
        if (range.size() > 0) {
            execution.update(
                    key,
                    new ListValue(list.removeRange(range.from(), range.to())),
                    isRight ? "rpop" : "lpop");
        }
        return Replies.map(range.read(execution, list, isRight), ListCommands::reply);
    }

    private static CommandHandler push(boolean isRight) {
        return (execution, args) -> Reply.of(add(execution, args.key(), args.from(2), isRight));
    }

    private static CommandHandler pushIfPresent(boolean isRight) {
        return (execution, args) ->
                elements(execution, args.key()).isEmpty()
                        ? Reply.ZERO
                        : push(isRight).run(execution, args);
    }

    private static CommandHandler pop(boolean isRight) {
        return (execution, args) -> {
            args.requireArity(args.count() <= 3);
            if (!args.has(2)) {
                List<Reply> taken = take(execution, args.key(), 1, isRight);
                return taken.isEmpty() ? Reply.NULL : taken.getFirst();
            }
            long count = args.nonNegative(2);
            return elements(execution, args.key()).isEmpty()
                    ? Reply.NULL_ARRAY
                    : new Reply.Array(take(execution, args.key(), count, isRight));
        };
    }

    private static CommandHandler blockingPop(boolean isRight) {
        return (execution, args) -> {
            PopRequest request = PopRequest.parseSingle(execution, args, isRight);
            return request.run(
                    execution,
                    args,
                    ListValue.EMPTY,
                    key ->
                            Reply.array(
                                    Reply.bulk(key), take(execution, key, 1, isRight).getFirst()));
        };
    }

    private static CommandHandler multiPop(boolean hasTimeout) {
        return (execution, args) -> {
            PopRequest request =
                    PopRequest.parseMulti(execution, args, hasTimeout, "LEFT", "RIGHT");
            return request.run(
                    execution,
                    args,
                    ListValue.EMPTY,
                    key -> {
                        List<Reply> taken =
                                take(execution, key, request.count(), request.isFromEnd());
                        return Reply.array(Reply.bulk(key), new Reply.Array(taken));
                    });
        };
    }

    private static CommandHandler move(boolean hasSides) {
        return (execution, args) -> {
            boolean isFromRight = !hasSides || args.isFirstOf(3, "RIGHT", "LEFT");
            boolean isToRight = hasSides && args.isFirstOf(4, "RIGHT", "LEFT");
            int timeoutAt = hasSides ? 5 : 3;
            long timeoutMs =
                    args.has(timeoutAt) ? PopRequest.timeoutMs(execution, args, timeoutAt) : 0;
            CountedTree<Blob> source = elements(execution, args.key());
            if (source.isEmpty()) {
                return execution.mayBlock()
                        ? execution.block(args.range(1, 2), "list", timeoutMs, args.raw())
                        : Reply.NULL;
            }
            execution.beforePop(args.key(), 1, isFromRight, args.bytes(2), isToRight);
            // Pushing first keeps a list that is rotated from becoming empty and losing its TTL.
            Blob element = isFromRight ? source.last() : source.first();
            add(execution, args.bytes(2), List.of(element.bytes()), isToRight);
            return take(execution, args.key(), 1, isFromRight).getFirst();
        };
    }

    /// Resolves the index in the second argument, or returns -1 if it is out of range.
    private static int index(Arguments args, int size) {
        long index = args.integer(2);
        return index < -size || index >= size ? -1 : Math.floorMod(index, size);
    }

    private static Reply get(Execution execution, Arguments args) {
        CountedTree<Blob> list = elements(execution, args.key());
        int index = list.isEmpty() ? -1 : index(args, list.size());
        return index < 0 ? Reply.NULL : reply(list.get(index));
    }

    private static Reply set(Execution execution, Arguments args) {
        CountedTree<Blob> list = elements(execution, args.key());
        if (list.isEmpty()) {
            throw CommandException.noSuchKey();
        }
        int index = index(args, list.size());
        if (index < 0) {
            throw CommandException.of("index out of range");
        }
        execution.update(
                args.key(), new ListValue(list.set(index, new Blob(args.bytes(3)))), "lset");
        return Reply.OK;
    }

    private static Reply range(Execution execution, Arguments args) {
        long start = args.integer(2);
        long end = args.integer(3);
        CountedTree<Blob> list = elements(execution, args.key());
        return Replies.array(
                IndexRange.of(start, end, list.size()).read(execution, list, false),
                ListCommands::reply);
    }

    private static Reply trim(Execution execution, Arguments args) {
        long start = args.integer(2);
        long end = args.integer(3);
        CountedTree<Blob> list = elements(execution, args.key());
        IndexRange kept = IndexRange.of(start, end, list.size());
        if (IndexRange.isAlwaysEmpty(start, end)) {
            execution.returnable().discard(args.key());
        }
        execution.update(
                args.key(),
                new ListValue(list.removeRange(kept.to(), list.size()).removeRange(0, kept.from())),
                "ltrim");
        return Reply.OK;
    }

    /// Returns the indexes of up to `count` occurrences, in the order of the search.
    private static List<Integer> search(
            Budget budget, CountedTree<Blob> list, byte[] value, long count, boolean isReversed) {
        List<Integer> found = new ArrayList<>();
        Iterator<Blob> elements = list.iterator(isReversed);
        for (int i = 0; i < list.size() && found.size() < count; i++) {
            Blob element = elements.next();
            budget.chargeScan(element.length() == value.length ? element.usedBytes() : 32);
            if (element.length() == value.length && Arrays.equals(element.bytes(), value)) {
                budget.chargeReads(1);
                found.add(isReversed ? list.size() - 1 - i : i);
            }
        }
        return found;
    }

    private static Reply insert(Execution execution, Arguments args) {
        boolean isAfter = args.isFirstOf(2, "AFTER", "BEFORE");
        CountedTree<Blob> list = elements(execution, args.key());
        List<Integer> found = search(execution.budget(), list, args.bytes(3), 1, false);
        if (found.isEmpty()) {
            return Reply.of(list.isEmpty() ? 0 : -1);
        }
        list = list.insert(found.getFirst() + (isAfter ? 1 : 0), new Blob(args.bytes(4)));
        execution.update(args.key(), new ListValue(list), "linsert");
        return Reply.of(list.size());
    }

    private static Reply remove(Execution execution, Arguments args) {
        long count = args.between(2, -Long.MAX_VALUE, Long.MAX_VALUE);
        CountedTree<Blob> list = elements(execution, args.key());
        List<Integer> found =
                search(
                        execution.budget(),
                        list,
                        args.bytes(3),
                        count == 0 ? Long.MAX_VALUE : Math.abs(count),
                        count < 0);
        execution.budget().chargeWrites(found.size());
        if (count == 0 || found.size() < Math.abs(count)) {
            execution.returnable().discardElement(args.key(), args.bytes(3));
        }
        for (int index : count < 0 ? found : found.reversed()) {
            list = list.removeRange(index, index + 1);
        }
        if (!found.isEmpty()) {
            execution.update(args.key(), new ListValue(list), "lrem");
        }
        return Reply.of(found.size());
    }

    private static Reply position(Execution execution, Arguments args) {
        long rank = 1;
        long count = -1;
        long maxLength = 0;
        for (int i = 3; args.has(i); i += 2) {
            switch (args.option(i)) {
                case "RANK" -> rank = args.between(i + 1, -Long.MAX_VALUE, Long.MAX_VALUE);
                case "COUNT" -> count = args.atLeast(i + 1, 0, "COUNT can't be negative");
                case "MAXLEN" -> maxLength = args.atLeast(i + 1, 0, "MAXLEN can't be negative");
                default -> throw CommandException.syntax();
            }
            if (rank == 0) {
                throw CommandException.of(
                        "RANK can't be zero: use 1 to start from the first match, 2 from the second ... or use negative to start from the end of the list");
            }
        }
        CountedTree<Blob> list = elements(execution, args.key());
        int size = list.size();
        IndexRange range =
                new IndexRange(0, size).limit(0, maxLength == 0 ? size : maxLength, rank < 0);
        long skipped = Math.min(Math.abs(rank) - 1, size);
        long wanted = count == 0 ? size : Math.min(Math.abs(count), size);
        CountedTree<Blob> searched =
                list.removeRange(range.to(), size).removeRange(0, range.from());
        List<Reply> found =
                search(execution.budget(), searched, args.bytes(2), skipped + wanted, rank < 0)
                        .stream()
                        .skip(skipped)
                        .map(index -> Reply.of(range.from() + index))
                        .toList();
        if (count >= 0) {
            return new Reply.Array(found);
        }
        return found.isEmpty() ? Reply.NULL : found.getFirst();
    }
}
