package io.mainstay.keyspace.rules.family;

import static io.mainstay.keyspace.api.CommandFlag.ALL_KEYS;
import static io.mainstay.keyspace.api.CommandFlag.DENY_OOM;
import static io.mainstay.keyspace.api.CommandFlag.WRITE;
import static io.mainstay.keyspace.api.KeyPositions.FIRST;

import io.mainstay.common.collection.CountedTree;
import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.KeyPositions;
import io.mainstay.keyspace.api.RedisNumbers;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.rules.Arguments;
import io.mainstay.keyspace.rules.CommandException;
import io.mainstay.keyspace.rules.CommandHandler;
import io.mainstay.keyspace.rules.CommandTable;
import io.mainstay.keyspace.rules.Execution;
import io.mainstay.keyspace.view.Blob;
import io.mainstay.keyspace.view.HashValue;
import io.mainstay.keyspace.view.KeyEntry;
import io.mainstay.keyspace.view.ListValue;
import io.mainstay.keyspace.view.SetValue;
import io.mainstay.keyspace.view.SortedSetValue;
import io.mainstay.keyspace.view.StringValue;
import io.mainstay.keyspace.view.Value;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/// SORT: the elements of a list, set or sorted set, ordered by themselves or by other keys.
final class SortCommand {

    private record Row(byte[] element, double score, byte @Nullable [] text) {}

    private static final Comparator<Row> BY_TEXT =
            (left, right) -> Arrays.compareUnsigned(left.text, right.text);
    private static final Comparator<Row> BY_SCORE =
            Comparator.comparingDouble(Row::score)
                    .thenComparing(Row::element, Arrays::compareUnsigned);

    private final Execution execution;
    private final List<String> getPatterns = new ArrayList<>();
    private String byPattern = "#";
    private boolean isSorted = true;
    private boolean isDescending;
    private boolean isAlpha;
    private long offset;
    private long count = -1;
    private byte @Nullable [] target;

    static void register(CommandTable table) {
        CommandHandler sort = (execution, args) -> new SortCommand(execution, args).run(args.key());
        table.add("sort", -2, KeyPositions.SORT, sort, WRITE, DENY_OOM, ALL_KEYS);
        table.add("sort_ro", -2, FIRST, sort, ALL_KEYS);
    }

    private SortCommand(Execution execution, Arguments args) {
        this.execution = execution;
        for (int i = 2; args.has(i); i++) {
            switch (args.option(i)) {
                case "ASC" -> isDescending = false;
                case "DESC" -> isDescending = true;
                case "ALPHA" -> isAlpha = true;
                case "GET" -> getPatterns.add(args.text(++i));
                case "STORE" -> target = args.bytes(++i);
                case "BY" -> {
                    byPattern = args.text(++i);
                    isSorted &= byPattern.contains("*");
                }
                case "LIMIT" -> {
                    count = args.integer(i + 2);
                    offset = Math.max(0, args.integer(i + 1));
                    i += 2;
                }
                default -> throw CommandException.syntax();
            }
        }
        if (target != null && args.name().equals("sort_ro")) {
            throw CommandException.syntax();
        }
        if (getPatterns.isEmpty()) {
            getPatterns.add("#");
        }
    }

    private Reply run(byte[] key) {
        KeyEntry entry = execution.entry(key);
        List<byte[]> elements = entry == null ? List.of() : ordered(entry.value());
        IndexRange range =
                new IndexRange(0, elements.size())
                        .limit(offset, count < 0 ? Long.MAX_VALUE : count, false);
        List<Reply> results = new ArrayList<>();
        for (byte[] element : elements.subList(range.from(), range.to())) {
            getPatterns.forEach(pattern -> results.add(Reply.bulk(lookUp(pattern, element))));
        }
        if (target == null) {
            return new Reply.Array(results);
        }
        List<Blob> stored =
                results.stream()
                        .map(
                                result ->
                                        new Blob(
                                                result instanceof Reply.Bulk bulk
                                                        ? bulk.bytes()
                                                        : new byte[0]))
                        .toList();
        execution.store(target, new ListValue(CountedTree.of(stored)), "sortstore");
        return Reply.of(stored.size());
    }

    private List<byte[]> ordered(Value value) {
        execution.budget().chargeWrites(value instanceof StringValue ? 0 : value.size());
        List<byte[]> elements = new ArrayList<>();
        switch (value) {
            case ListValue list -> list.elements().forEach(blob -> elements.add(blob.bytes()));
            case SetValue set -> set.members().forEach(member -> elements.add(member.key()));
            case SortedSetValue set -> set.byRank().forEach(member -> elements.add(member.key()));
            default -> throw CommandException.wrongType();
        }
        execution.budget().chargeScan(value.usedBytes());
        if (isSorted) {
            Comparator<Row> order = isAlpha ? BY_TEXT : BY_SCORE;
            return elements.stream()
                    .map(this::row)
                    .sorted(isDescending ? order.reversed() : order)
                    .map(Row::element)
                    .toList();
        }
        if (value instanceof SetValue) {
            elements.sort(Arrays::compareUnsigned);
        }
        return isDescending ? elements.reversed() : elements;
    }

    private Row row(byte[] element) {
        byte[] weight = lookUp(byPattern, element);
        execution.budget().chargeCopy(weight == null ? 0 : weight.length);
        double score = isAlpha || weight == null ? 0 : RedisNumbers.parseDouble(weight);
        if (Double.isNaN(score)) {
            throw CommandException.of("One or more scores can't be converted into double");
        }
        return new Row(element, score == 0 ? 0 : score, weight);
    }

    /// Resolves `#`, `key*` or `key*->field`, where the element replaces the first `*`.
    private byte @Nullable [] lookUp(String pattern, byte[] element) {
        execution.budget().chargeReads(1);
        execution.budget().chargeCopy((long) pattern.length() + element.length);
        int star = pattern.indexOf('*');
        if (star < 0) {
            return pattern.equals("#") ? element : null;
        }
        int arrow = pattern.indexOf("->", star);
        boolean hasField = arrow >= 0 && arrow + 2 < pattern.length();
        String key =
                pattern.substring(0, star)
                        + Bytes.latin1(element)
                        + pattern.substring(star + 1, hasField ? arrow : pattern.length());
        KeyEntry entry = execution.entry(Bytes.latin1(key));
        Value value = entry == null ? null : entry.value();
        if (hasField && value instanceof HashValue hash) {
            return HashCommands.valueOf(
                    execution, hash, Bytes.latin1(pattern.substring(arrow + 2)));
        }
        return !hasField && value instanceof StringValue string
                ? StringCommands.content(execution, string)
                : null;
    }
}
