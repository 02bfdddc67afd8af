package io.mainstay.keyspace.rules.rdb;

import io.mainstay.common.collection.CountedTree;
import io.mainstay.keyspace.api.RedisNumbers;
import io.mainstay.keyspace.rules.Budget;
import io.mainstay.keyspace.rules.CommandException;
import io.mainstay.keyspace.rules.Execution;
import io.mainstay.keyspace.view.Blob;
import io.mainstay.keyspace.view.HashValue;
import io.mainstay.keyspace.view.ListValue;
import io.mainstay.keyspace.view.ScoredMember;
import io.mainstay.keyspace.view.SetValue;
import io.mainstay.keyspace.view.SortedSetValue;
import io.mainstay.keyspace.view.StreamValue;
import io.mainstay.keyspace.view.StringValue;
import io.mainstay.keyspace.view.Value;
import io.mainstay.keyspace.view.collection.MemberMap;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/// Converts between values and the payloads of `DUMP`. It writes the plain encoding of each type,
/// and reads those of Redis 2.6 and later, except modules and TTLs of hash fields.
public final class RdbValueCodec {
    private static final int STRING = 0;
    private static final int LIST = 1;
    private static final int SET = 2;
    private static final int TEXT_SORTED_SET = 3;
    private static final int HASH = 4;
    private static final int SORTED_SET = 5;
    private static final int LIST_ZIPLIST = 10;
    private static final int INTSET = 11;
    private static final int SORTED_SET_ZIPLIST = 12;
    private static final int HASH_ZIPLIST = 13;
    private static final int LIST_OF_ZIPLISTS = 14;
    private static final int STREAM_1 = 15;
    private static final int HASH_LISTPACK = 16;
    private static final int SORTED_SET_LISTPACK = 17;
    private static final int LIST_OF_LISTPACKS = 18;
    private static final int STREAM_2 = 19;
    private static final int SET_LISTPACK = 20;
    private static final int STREAM_3 = 21;

    private final RdbReader in;
    private final Execution execution;

    private RdbValueCodec(RdbReader in, Execution execution) {
        this.in = in;
        this.execution = execution;
    }

    public static byte[] encode(Value value, Budget budget) {
        RdbWriter out = new RdbWriter(budget);
        switch (value) {
            case StringValue string -> {
                budget.charge(string.size() / 4);
                out.length(STRING).string(string.bytes());
            }
            case ListValue list -> {
                out.length(LIST).length(list.size());
                list.elements().forEach(element -> out.string(element.bytes()));
            }
            case SetValue set -> {
                out.length(SET).length(set.size());
                set.members().forEach(member -> out.string(member.key()));
            }
            case HashValue hash -> {
                out.length(HASH).length(hash.size());
                hash.fields().forEach(field -> out.string(field.key()).string(field.value()));
            }
            case SortedSetValue set -> {
                out.length(SORTED_SET).length(set.size());
                set.byRank()
                        .forEach(
                                member ->
                                        out.string(member.key())
                                                .littleEndian(
                                                        Double.doubleToLongBits(member.score()),
                                                        Long.BYTES));
            }
            case StreamValue stream -> RdbStreamCodec.write(stream, out.length(STREAM_3));
        }
        return out.finish();
    }

    public static Value decode(byte[] payload, Execution execution) {
        RdbReader in = RdbReader.ofPayload(payload, execution.budget());
        Value value = new RdbValueCodec(in, execution).read(in.octet());
        RdbReader.require(!in.hasMore() && (value.size() > 0 || value.mayBeEmpty()));
        return value;
    }

    private Value read(int type) {
        return switch (type) {
            case STRING -> StringValue.of(in.string());
            case LIST -> list(repeat(() -> List.of(in.string())));
            case LIST_ZIPLIST -> list(ziplist());
            case LIST_OF_ZIPLISTS -> list(repeat(this::ziplist));
            // A node is one large element (1) or a listpack.
            case LIST_OF_LISTPACKS ->
                    list(repeat(() -> in.length() == 1 ? List.of(in.string()) : listpack()));
            case SET -> set(repeat(() -> List.of(in.string())));
            case INTSET -> set(RdbPackedLists.readIntset(in.nested()));
            case SET_LISTPACK -> set(listpack());
            case HASH -> hash(repeat(() -> List.of(in.string(), in.string())));
            case HASH_ZIPLIST -> hash(ziplist());
            case HASH_LISTPACK -> hash(listpack());
            case SORTED_SET ->
                    sortedSet(
                            repeat(
                                    () ->
                                            List.of(
                                                    member(
                                                            in.string(),
                                                            Double.longBitsToDouble(
                                                                    in.littleEndian(
                                                                            Long.BYTES))))));
            case TEXT_SORTED_SET ->
                    sortedSet(repeat(() -> List.of(member(in.string(), textScore()))));
            case SORTED_SET_ZIPLIST -> sortedSet(members(ziplist()));
            case SORTED_SET_LISTPACK -> sortedSet(members(listpack()));
            case STREAM_1 -> RdbStreamCodec.read(in, 1);
            case STREAM_2 -> RdbStreamCodec.read(in, 2);
            case STREAM_3 -> RdbStreamCodec.read(in, 3);
            default ->
                    throw CommandException.of(
                            "Bad data format: Mainstay does not support RDB type " + type);
        };
    }

    private <T> List<T> repeat(Supplier<List<T>> part) {
        List<T> all = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) {
            all.addAll(part.get());
        }
        return all;
    }

    private List<byte[]> ziplist() {
        return RdbPackedLists.readZiplist(in.nested());
    }

    private List<byte[]> listpack() {
        return RdbPackedLists.readListpack(in.nested());
    }

    private double textScore() {
        int length = in.octet();
        return switch (length) {
            case 253 -> Double.NaN;
            case 254 -> Double.POSITIVE_INFINITY;
            case 255 -> Double.NEGATIVE_INFINITY;
            default -> RedisNumbers.parseDouble(in.raw(length));
        };
    }

    private static Value list(List<byte[]> elements) {
        return new ListValue(CountedTree.of(elements.stream().map(Blob::new).toList()));
    }

    private Value set(List<byte[]> names) {
        in.budget.chargeBulkWrites(names.size());
        SetValue set = SetValue.EMPTY;
        for (byte[] name : names) {
            set = set.with(new SetValue.Member(name, execution.hash(name)));
        }
        RdbReader.require(set.size() == names.size());
        return set;
    }

    private Value hash(List<byte[]> pairs) {
        in.budget.chargeBulkWrites(pairs.size() / 2);
        MemberMap<HashValue.Field> fields = HashValue.EMPTY.fields();
        for (int i = 0; i + 1 < pairs.size(); i += 2) {
            fields =
                    fields.with(
                            new HashValue.Field(
                                    pairs.get(i), execution.hash(pairs.get(i)), pairs.get(i + 1)));
        }
        RdbReader.require(2 * fields.size() == pairs.size());
        return new HashValue(fields);
    }

    private ScoredMember member(byte[] name, double score) {
        RdbReader.require(!Double.isNaN(score));
        in.budget.chargeBulkWrites(1);
        return new ScoredMember(name, execution.hash(name), score);
    }

    private List<ScoredMember> members(List<byte[]> pairs) {
        RdbReader.require(pairs.size() % 2 == 0);
        return IntStream.range(0, pairs.size() / 2)
                .mapToObj(
                        i ->
                                member(
                                        pairs.get(2 * i),
                                        RedisNumbers.parseDouble(pairs.get(2 * i + 1))))
                .toList();
    }

    private static Value sortedSet(List<ScoredMember> members) {
        SortedSetValue set = SortedSetValue.of(members.stream().sorted().toList());
        RdbReader.require(set.byName().size() == members.size());
        return set;
    }
}
