package io.mainstay.keyspace.rules.family;

import static io.mainstay.keyspace.api.KeyPositions.SECOND;

import io.mainstay.common.collection.CountedTree;
import io.mainstay.common.collection.Weighted;
import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.rules.Arguments;
import io.mainstay.keyspace.rules.CommandTable;
import io.mainstay.keyspace.rules.Execution;
import io.mainstay.keyspace.view.StreamEntry;
import io.mainstay.keyspace.view.StreamGroup;
import io.mainstay.keyspace.view.StreamValue;

import java.util.Objects;
import java.util.function.Function;

/// XINFO.
final class StreamInfoCommands {

    private static final int DEFAULT_COUNT = 10;

    /// The cost of describing a group, a consumer or a pending entry.
    private static final int READS_PER_ITEM = 12;

    private StreamInfoCommands() {}

    static void register(CommandTable table) {
        table.add("xinfo|stream", -3, SECOND, StreamInfoCommands::stream);
        table.add("xinfo|groups", 3, SECOND, StreamInfoCommands::groups);
        table.add("xinfo|consumers", 4, SECOND, StreamInfoCommands::consumers);
        table.addHelp("xinfo");
    }

    private static Reply stream(Execution execution, Arguments args) {
        StreamValue stream = StreamCommands.require(execution, args.bytes(2));
        // Clients require the radix tree's fields. They get what Redis would about have.
        int nodes = Math.ceilDiv(stream.size(), StreamTrim.NODE_ENTRIES);
        Replies.Fields info =
                new Replies.Fields()
                        .add("length", stream.size())
                        .add("radix-tree-keys", nodes)
                        .add("radix-tree-nodes", nodes + 1L)
                        .add("last-generated-id", StreamIds.reply(stream.lastId()))
                        .add("max-deleted-entry-id", StreamIds.reply(stream.maxDeletedId()))
                        .add("entries-added", stream.entriesAdded())
                        .add("recorded-first-entry-id", StreamIds.reply(stream.firstId()));
        CountedTree<StreamEntry> entries = stream.entries();
        if (args.has(3)) {
            long count = parseFullCount(args);
            info.add(
                    "entries",
                    list(
                            execution,
                            entries,
                            count,
                            entry -> StreamCommands.reply(execution, entry)));
            info.add(
                    "groups",
                    list(
                            execution,
                            stream.groups(),
                            0,
                            group -> fullGroup(execution, stream, group, count)));
        } else {
            info.add("groups", stream.groups().size());
            info.add(
                    "first-entry",
                    entries.isEmpty()
                            ? Reply.NULL
                            : StreamCommands.reply(execution, entries.first()));
            info.add(
                    "last-entry",
                    entries.isEmpty()
                            ? Reply.NULL
                            : StreamCommands.reply(execution, entries.last()));
        }
        return info.build();
    }

    private static long parseFullCount(Arguments args) {
        if (!args.option(3).equals("FULL")
                || (args.has(4) && (args.count() != 6 || !args.option(4).equals("COUNT")))) {
            throw args.subcommandSyntaxError();
        }
        return args.has(5) && args.integer(5) >= 0 ? args.integer(5) : DEFAULT_COUNT;
    }

    private static Reply fullGroup(
            Execution execution, StreamValue stream, StreamGroup group, long count) {
        Reply pending =
                list(
                        execution,
                        group.pending(),
                        count,
                        entry ->
                                Reply.array(
                                        StreamIds.reply(entry.id()),
                                        Reply.bulk(entry.owner().array()),
                                        Reply.of(entry.deliveredMs()),
                                        Reply.of(entry.deliveries())));
        Reply consumers =
                list(
                        execution,
                        group.consumers(),
                        0,
                        consumer -> fullConsumer(execution, group, consumer, count));
        return withProgress(named(group.name()), stream, group)
                .add("pel-count", group.pending().size())
                .add("pending", pending)
                .add("consumers", consumers)
                .build();
    }

    private static Reply fullConsumer(
            Execution execution, StreamGroup group, StreamGroup.Consumer consumer, long count) {
        Reply pending =
                list(
                        execution,
                        consumer.pending(),
                        count,
                        id -> {
                            StreamGroup.Pending entry =
                                    Objects.requireNonNull(group.findPending(id));
                            return Reply.array(
                                    StreamIds.reply(id),
                                    Reply.of(entry.deliveredMs()),
                                    Reply.of(entry.deliveries()));
                        });
        return named(consumer.name())
                .add("seen-time", consumer.seenMs())
                .add("active-time", consumer.activeMs())
                .add("pel-count", consumer.pending().size())
                .add("pending", pending)
                .build();
    }

    private static Reply groups(Execution execution, Arguments args) {
        StreamValue stream = StreamCommands.require(execution, args.bytes(2));
        return list(
                execution,
                stream.groups(),
                0,
                group -> {
                    Replies.Fields info =
                            named(group.name())
                                    .add("consumers", group.consumers().size())
                                    .add("pending", group.pending().size());
                    return withProgress(info, stream, group).build();
                });
    }

    private static Reply consumers(Execution execution, Arguments args) {
        StreamGroup group =
                StreamGroupCommands.group(StreamCommands.require(execution, args.bytes(2)), args);
        return list(
                execution,
                group.consumers(),
                0,
                consumer -> consumer(consumer, execution.timeMs()));
    }

    private static Reply consumer(StreamGroup.Consumer consumer, long timeMs) {
        long inactiveMs =
                consumer.activeMs() == StreamGroup.UNKNOWN
                        ? -1
                        : Math.max(0, timeMs - consumer.activeMs());
        return named(consumer.name())
                .add("pending", consumer.pending().size())
                .add("idle", Math.max(0, timeMs - consumer.seenMs()))
                .add("inactive", inactiveMs)
                .build();
    }

    private static Replies.Fields named(Bytes name) {
        return new Replies.Fields().add("name", Reply.bulk(name.array()));
    }

    private static Replies.Fields withProgress(
            Replies.Fields info, StreamValue stream, StreamGroup group) {
        long read =
                stream.isCounterValid(group)
                        ? group.entriesRead()
                        : stream.entriesAddedThrough(group.lastDeliveredId());
        return info.add("last-delivered-id", StreamIds.reply(group.lastDeliveredId()))
                .add(
                        "entries-read",
                        group.entriesRead() == StreamGroup.UNKNOWN
                                ? Reply.NULL
                                : Reply.of(group.entriesRead()))
                .add(
                        "lag",
                        read == StreamGroup.UNKNOWN
                                ? Reply.NULL
                                : Reply.of(stream.entriesAdded() - read));
    }

    /// Describes the first `count` elements, or all for a count of 0.
    private static <E extends Weighted> Reply list(
            Execution execution, CountedTree<E> tree, long count, Function<E, Reply> describe) {
        int size = count == 0 ? tree.size() : (int) Math.min(count, tree.size());
        execution.budget().chargeReads((long) size * READS_PER_ITEM);
        return Replies.array(tree.slice(0, size), describe);
    }
}
