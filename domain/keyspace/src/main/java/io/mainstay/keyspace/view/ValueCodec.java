package io.mainstay.keyspace.view;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.collection.CountedTree;
import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.view.collection.KeyHasher;
import io.mainstay.keyspace.view.collection.Keyed;
import io.mainstay.keyspace.view.collection.MemberMap;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;

/// The snapshot encoding of a value: the number of its type, and then
///
/// ```
/// string     = count chunk*
/// list       = count element*
/// hash       = compact count (field value)*
/// set        = integer-set compact count member*
/// sorted set = count (member score)*
/// stream     = count (id count field*)* last-id max-deleted-id entries-added count group*
/// group      = name last-delivered-id entries-read count consumer*
/// consumer   = name seen active count (id delivered deliveries)*
/// ```
///
/// A score is its IEEE 754 bits in reverse order, which gives round numbers a short varint.
final class ValueCodec {

    private static final int STRING = 1;
    private static final int LIST = 2;
    private static final int HASH = 3;
    private static final int SET = 4;
    private static final int SORTED_SET = 5;
    private static final int STREAM = 6;

    /// The deliveries of a [returned][StreamGroup#returned] entry, from format level 6.
    private static final long RETURNED = -1;

    private ValueCodec() {}

    static void write(Value value, FieldWriter out, Consumer<FieldWriter> drain) {
        switch (value) {
            case StringValue string -> {
                int chunks = Math.ceilDiv(string.size(), StringValue.CHUNK_BYTES);
                out.number(STRING).number(chunks);
                for (int i = 0; i < chunks; i++) {
                    drain.accept(out.bytes(string.chunk(i)));
                }
            }
            case ListValue list -> {
                out.number(LIST).number(list.size());
                list.elements().forEach(element -> drain.accept(out.bytes(element.bytes())));
            }
            case HashValue hash -> {
                out.number(HASH).flag(hash.fields().isCompact()).number(hash.size());
                hash.fields()
                        .forEach(
                                field -> drain.accept(out.bytes(field.key()).bytes(field.value())));
            }
            case SetValue set -> {
                out.number(SET).flag(set.isIntegerSet()).flag(set.members().isCompact());
                out.number(set.size());
                set.members().forEach(member -> drain.accept(out.bytes(member.key())));
            }
            case SortedSetValue set -> {
                out.number(SORTED_SET).number(set.size());
                for (ScoredMember member : set.byRank()) {
                    long score = Long.reverse(Double.doubleToLongBits(member.score()));
                    drain.accept(out.bytes(member.key()).number(score));
                }
            }
            case StreamValue stream -> writeStream(stream, out.number(STREAM), drain);
        }
    }

    static Value read(FieldReader in, KeyHasher hasher) {
        int type = (int) in.number();
        return switch (type) {
            case STRING -> readString(in);
            case LIST -> new ListValue(CountedTree.of(readList(in, () -> new Blob(in.bytes()))));
            case HASH ->
                    new HashValue(
                            readMembers(
                                    in,
                                    name ->
                                            new HashValue.Field(
                                                    name, hasher.hash(name), in.bytes())));
            case SET -> {
                boolean isIntegerSet = in.flag();
                yield new SetValue(
                        readMembers(in, name -> new SetValue.Member(name, hasher.hash(name))),
                        isIntegerSet);
            }
            case SORTED_SET -> SortedSetValue.of(readList(in, () -> readScoredMember(in, hasher)));
            case STREAM ->
                    new StreamValue(
                            CountedTree.of(readList(in, () -> readEntry(in))),
                            readId(in),
                            readId(in),
                            in.number(),
                            CountedTree.of(readList(in, () -> readGroup(in))));
            default -> throw new IllegalArgumentException("Unknown type of value: " + type);
        };
    }

    private static StringValue readString(FieldReader in) {
        StringValue string = StringValue.EMPTY;
        for (int left = in.count(1); left > 0; left--) {
            string = string.overwrite(string.size(), in.bytes());
        }
        return string;
    }

    private static <E extends Keyed> MemberMap<E> readMembers(
            FieldReader in, Function<byte[], E> memberNamed) {
        MemberMap<E> members = MemberMap.empty(in.flag());
        for (int left = in.count(1); left > 0; left--) {
            members = members.with(memberNamed.apply(in.bytes()));
        }
        return members;
    }

    private static ScoredMember readScoredMember(FieldReader in, KeyHasher hasher) {
        byte[] name = in.bytes();
        return new ScoredMember(
                name, hasher.hash(name), Double.longBitsToDouble(Long.reverse(in.number())));
    }

    private static void writeStream(
            StreamValue stream, FieldWriter out, Consumer<FieldWriter> drain) {
        out.number(stream.size());
        for (StreamEntry entry : stream.entries()) {
            writeId(entry.id(), out).number(entry.fieldCount());
            for (byte[] field : entry.fields()) {
                drain.accept(out.bytes(field));
            }
        }
        writeId(stream.lastId(), out);
        writeId(stream.maxDeletedId(), out).number(stream.entriesAdded());
        out.number(stream.groups().size());
        stream.groups().forEach(group -> writeGroup(group, out, drain));
    }

    private static StreamEntry readEntry(FieldReader in) {
        return StreamEntry.of(readId(in), readList(in, in::bytes).toArray(byte[][]::new));
    }

    private static void writeGroup(
            StreamGroup group, FieldWriter out, Consumer<FieldWriter> drain) {
        out.bytes(group.name().array());
        writeId(group.lastDeliveredId(), out).number(group.entriesRead());
        drain.accept(out.number(group.consumers().size()));
        for (StreamGroup.Consumer consumer : group.consumers()) {
            out.bytes(consumer.name().array())
                    .number(consumer.seenMs())
                    .number(consumer.activeMs());
            drain.accept(out.number(consumer.pending().size()));
            for (StreamId id : consumer.pending()) {
                StreamGroup.Pending pending = Objects.requireNonNull(group.findPending(id));
                drain.accept(
                        writeId(id, out)
                                .number(pending.deliveredMs())
                                .number(group.isReturned(id) ? RETURNED : pending.deliveries()));
            }
        }
    }

    private static StreamGroup readGroup(FieldReader in) {
        StreamGroup group = StreamGroup.empty(new Bytes(in.bytes()), readId(in), in.number());
        for (int consumers = in.count(1); consumers > 0; consumers--) {
            Bytes name = new Bytes(in.bytes());
            group =
                    group.withConsumer(
                            new StreamGroup.Consumer(
                                    name, in.number(), in.number(), CountedTree.empty()));
            for (int left = in.count(1); left > 0; left--) {
                StreamId id = readId(in);
                long deliveredMs = in.number();
                long deliveries = in.number();
                group =
                        deliveries == RETURNED
                                ? group.withReturned(id, name, deliveredMs)
                                : group.withPending(id, name, deliveredMs, deliveries);
            }
        }
        return group;
    }

    private static FieldWriter writeId(StreamId id, FieldWriter out) {
        return out.number(id.ms()).number(id.sequence());
    }

    private static StreamId readId(FieldReader in) {
        return new StreamId(in.number(), in.number());
    }

    private static <E> List<E> readList(FieldReader in, Supplier<E> element) {
        List<E> elements = new ArrayList<>();
        for (int left = in.count(1); left > 0; left--) {
            elements.add(element.get());
        }
        return elements;
    }
}
