package io.mainstay.keyspace.rules.rdb;

import io.mainstay.common.collection.CountedTree;
import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.RedisNumbers;
import io.mainstay.keyspace.rules.Budget;
import io.mainstay.keyspace.view.StreamEntry;
import io.mainstay.keyspace.view.StreamGroup;
import io.mainstay.keyspace.view.StreamId;
import io.mainstay.keyspace.view.StreamValue;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The RDB encoding of a stream. Parts in brackets exist from the given version on.
///
/// ```
/// stream   = count (base-id node)* length last-id [2: first-id max-deleted-id entries-added] count group*
/// node     = a listpack: live deleted count name* 0 entry*
/// entry    = flags ms-delta sequence-delta (value* | count (name value)*) items
/// group    = name last-id [2: entries-read] count (id delivered deliveries)* count consumer*
/// consumer = name seen [3: active] count id*
/// ```
final class RdbStreamCodec {
    private static final int ENTRIES_PER_NODE = 100;
    private static final int DELETED = 1;
    private static final int HAS_NAMES_OF_NODE = 2;

    private RdbStreamCodec() {}

    static void write(StreamValue stream, RdbWriter out) {
        out.length(Math.ceilDiv(stream.size(), ENTRIES_PER_NODE));
        for (int from = 0; from < stream.size(); from += ENTRIES_PER_NODE) {
            writeNode(
                    stream.entries().slice(from, Math.min(stream.size(), from + ENTRIES_PER_NODE)),
                    out);
        }
        out.length(stream.size());
        for (StreamId id : List.of(stream.lastId(), stream.firstId(), stream.maxDeletedId())) {
            out.length(id.ms()).length(id.sequence());
        }
        out.length(stream.entriesAdded()).length(stream.groups().size());
        for (StreamGroup group : stream.groups()) {
            out.budget.chargeWrites(group.pending().size());
            out.string(group.name().array())
                    .length(group.lastDeliveredId().ms())
                    .length(group.lastDeliveredId().sequence())
                    .length(group.entriesRead())
                    .length(group.pending().size());
            group.pending()
                    .forEach(
                            pending ->
                                    writeRawId(pending.id(), out)
                                            .littleEndian(pending.deliveredMs(), Long.BYTES)
                                            .length(pending.deliveries()));
            out.length(group.consumers().size());
            for (StreamGroup.Consumer consumer : group.consumers()) {
                out.string(consumer.name().array())
                        .littleEndian(consumer.seenMs(), Long.BYTES)
                        .littleEndian(consumer.activeMs(), Long.BYTES)
                        .length(consumer.pending().size());
                consumer.pending().forEach(id -> writeRawId(id, out));
            }
        }
    }

    private static void writeNode(List<StreamEntry> entries, RdbWriter out) {
        StreamId base = entries.getFirst().id();
        List<byte[]> items = new ArrayList<>();
        // One name that no entry refers to.
        addNumbers(items, entries.size(), 0, 1, 0, 0);
        for (StreamEntry entry : entries) {
            out.budget.charge(entry.usedBytes() / 4);
            addNumbers(
                    items,
                    0,
                    entry.id().ms() - base.ms(),
                    entry.id().sequence() - base.sequence(),
                    entry.fieldCount() / 2);
            Collections.addAll(items, entry.fields());
            addNumbers(items, entry.fieldCount() + 4L);
        }
        writeRawId(base, out.length(2L * Long.BYTES))
                .string(RdbPackedLists.writeListpack(items, out.budget));
    }

    private static void addNumbers(List<byte[]> items, long... numbers) {
        for (long number : numbers) {
            items.add(Bytes.latin1(Long.toString(number)));
        }
    }

    private static RdbWriter writeRawId(StreamId id, RdbWriter out) {
        return out.bigEndian(id.ms(), Long.BYTES).bigEndian(id.sequence(), Long.BYTES);
    }

    static StreamValue read(RdbReader in, int version) {
        List<StreamEntry> entries = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) {
            readNode(
                    readRawId(in.nested()),
                    RdbPackedLists.readListpack(in.nested()).iterator(),
                    entries,
                    in.budget);
        }
        RdbReader.require(in.length() == entries.size());
        StreamId lastId = readId(in);
        StreamId maxDeletedId = StreamId.MIN;
        long added = entries.size();
        if (version >= 2) {
            readId(in);
            maxDeletedId = readId(in);
            added = in.length();
        }
        RdbReader.require(entries.isEmpty() || !entries.getLast().id().isAfter(lastId));
        StreamValue stream =
                new StreamValue(
                        CountedTree.of(entries), lastId, maxDeletedId, added, CountedTree.empty());
        for (int left = in.count(); left > 0; left--) {
            in.budget.chargeWrites(1);
            Bytes name = new Bytes(in.string());
            StreamId position = readId(in);
            RdbReader.require(stream.group(name) == null);
            stream =
                    stream.withGroup(
                            readConsumers(
                                    in,
                                    version,
                                    StreamGroup.empty(
                                            name,
                                            position,
                                            version >= 2
                                                    ? in.length()
                                                    : stream.entriesAddedThrough(position))));
        }
        return stream;
    }

    private static void readNode(
            StreamId base, Iterator<byte[]> items, List<StreamEntry> entries, Budget budget) {
        long count = number(items) + number(items);
        List<byte[]> names = new ArrayList<>();
        for (long left = number(items); left > 0; left--) {
            names.add(next(items));
        }
        RdbReader.require(number(items) == 0);
        for (; count > 0; count--) {
            long flags = number(items);
            StreamId id = new StreamId(base.ms() + number(items), base.sequence() + number(items));
            boolean sharesNames = (flags & HAS_NAMES_OF_NODE) != 0;
            long pairs = sharesNames ? names.size() : number(items);
            List<byte[]> fields = new ArrayList<>();
            for (int i = 0; i < pairs; i++) {
                fields.add(sharesNames ? names.get(i) : next(items));
                budget.charge(fields.getLast().length / 4);
                fields.add(next(items));
            }
            next(items);
            if ((flags & DELETED) == 0) {
                RdbReader.require(
                        pairs > 0
                                && id.isAfter(
                                        entries.isEmpty() ? StreamId.MIN : entries.getLast().id()));
                entries.add(StreamEntry.of(id, fields.toArray(byte[][]::new)));
            }
        }
        RdbReader.require(!items.hasNext());
    }

    private static StreamGroup readConsumers(RdbReader in, int version, StreamGroup empty) {
        Map<StreamId, StreamGroup.Pending> unowned = new TreeMap<>();
        for (int left = in.count(); left > 0; left--) {
            in.budget.chargeWrites(2);
            StreamId id = readRawId(in);
            unowned.put(
                    id,
                    new StreamGroup.Pending(
                            id,
                            empty.name(),
                            in.littleEndian(Long.BYTES),
                            Math.max(0, in.length())));
        }
        StreamGroup group = empty;
        for (int consumers = in.count(); consumers > 0; consumers--) {
            in.budget.chargeWrites(1);
            Bytes name = new Bytes(in.string());
            long seenMs = in.littleEndian(Long.BYTES);
            RdbReader.require(group.consumer(name) == null);
            group =
                    group.withConsumer(
                            new StreamGroup.Consumer(
                                    name,
                                    seenMs,
                                    version >= 3 ? in.littleEndian(Long.BYTES) : seenMs,
                                    CountedTree.empty()));
            for (int left = in.count(); left > 0; left--) {
                in.budget.chargeLookup(name.array());
                StreamGroup.Pending pending = unowned.remove(readRawId(in));
                if (pending == null) {
                    throw RdbReader.malformed();
                }
                group =
                        group.withPending(
                                pending.id(), name, pending.deliveredMs(), pending.deliveries());
            }
        }
        RdbReader.require(unowned.isEmpty());
        return group;
    }

    private static byte[] next(Iterator<byte[]> items) {
        RdbReader.require(items.hasNext());
        return items.next();
    }

    private static long number(Iterator<byte[]> items) {
        Long number = RedisNumbers.parseLong(next(items));
        if (number == null) {
            throw RdbReader.malformed();
        }
        return number;
    }

    private static StreamId readId(RdbReader in) {
        return new StreamId(in.length(), in.length());
    }

    private static StreamId readRawId(RdbReader in) {
        return new StreamId(in.bigEndian(Long.BYTES), in.bigEndian(Long.BYTES));
    }
}
