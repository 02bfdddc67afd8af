package io.mainstay.keyspace.rules.family;

import static io.mainstay.keyspace.api.CommandFlag.DENY_OOM;
import static io.mainstay.keyspace.api.CommandFlag.FAST;
import static io.mainstay.keyspace.api.CommandFlag.WRITE;
import static io.mainstay.keyspace.api.KeyPositions.FIRST;
import static io.mainstay.keyspace.api.KeyPositions.SECOND;

import io.mainstay.common.collection.CountedTree;
import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.NotifyFlags;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.rules.Arguments;
import io.mainstay.keyspace.rules.CommandException;
import io.mainstay.keyspace.rules.CommandTable;
import io.mainstay.keyspace.rules.Execution;
import io.mainstay.keyspace.view.KeyEntry;
import io.mainstay.keyspace.view.StreamGroup;
import io.mainstay.keyspace.view.StreamId;
import io.mainstay.keyspace.view.StreamValue;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/// XGROUP, XACK and XPENDING.
final class StreamGroupCommands {

    private record Options(boolean createsStream, long entriesRead) {

        static Options parse(Arguments args, boolean isCreate) {
            boolean createsStream = false;
            long entriesRead = StreamGroup.UNKNOWN;
            for (int i = 5; args.has(i); i++) {
                if (isCreate && args.option(i).equals("MKSTREAM")) {
                    createsStream = true;
                } else if (args.option(i).equals("ENTRIESREAD") && args.has(i + 1)) {
                    entriesRead = args.integer(++i);
                } else {
                    throw args.subcommandSyntaxError();
                }
                if (entriesRead < StreamGroup.UNKNOWN) {
                    throw CommandException.of("value for ENTRIESREAD must be positive or -1");
                }
            }
            return new Options(createsStream, entriesRead);
        }
    }

    private StreamGroupCommands() {}

    static void register(CommandTable table) {
        table.add("xgroup|create", -5, SECOND, StreamGroupCommands::create, WRITE, DENY_OOM);
        table.add("xgroup|setid", -5, SECOND, StreamGroupCommands::setId, WRITE);
        table.add("xgroup|destroy", 4, SECOND, StreamGroupCommands::destroy, WRITE);
        table.add(
                "xgroup|createconsumer",
                5,
                SECOND,
                StreamGroupCommands::addConsumer,
                WRITE,
                DENY_OOM);
        table.add("xgroup|delconsumer", 5, SECOND, StreamGroupCommands::removeConsumer, WRITE);
        table.addHelp("xgroup");
        table.add("xack", -4, FIRST, StreamGroupCommands::acknowledge, WRITE, FAST);
        table.add("xpending", -3, FIRST, StreamGroupCommands::pending);
    }

    /// Returns the group that a subcommand names after its key.
    static StreamGroup group(StreamValue stream, Arguments args) {
        StreamGroup group = stream.group(new Bytes(args.bytes(3)));
        if (group == null) {
            throw new CommandException(
                    "NOGROUP No such consumer group '%s' for key name '%s'"
                            .formatted(args.text(3), args.text(2)));
        }
        return group;
    }

    private static StreamValue stream(Execution execution, Arguments args) {
        StreamValue stream = execution.find(args.bytes(2), StreamValue.class);
        if (stream == null) {
            throw CommandException.of(
                    "The XGROUP subcommand requires the key to exist. Note that for CREATE you may want to use the MKSTREAM option to create an empty stream automatically.");
        }
        return stream;
    }

    private static void save(
            Execution execution, Arguments args, StreamValue stream, String event) {
        execution.updateGroups(args.bytes(2), stream);
        execution.notify(NotifyFlags.STREAM, event, args.bytes(2));
        execution.signalReady(args.bytes(2));
    }

    private static Reply create(Execution execution, Arguments args) {
        Options options = Options.parse(args, true);
        if (options.createsStream && execution.entry(args.bytes(2)) == null) {
            execution.put(args.bytes(2), StreamValue.EMPTY, KeyEntry.NO_DEADLINE);
        }
        StreamValue stream = stream(execution, args);
        StreamId id = args.text(4).equals("$") ? stream.lastId() : StreamIds.parse(args.text(4));
        Bytes name = new Bytes(args.bytes(3));
        if (stream.group(name) != null) {
            throw new CommandException("BUSYGROUP Consumer Group name already exists");
        }
        execution.returnable().discardDeliveries(args.bytes(2), name);
        save(
                execution,
                args,
                stream.withGroup(StreamGroup.empty(name, id, options.entriesRead)),
                "xgroup-create");
        return Reply.OK;
    }

    private static Reply setId(Execution execution, Arguments args) {
        Options options = Options.parse(args, false);
        StreamValue stream = stream(execution, args);
        StreamGroup group = group(stream, args);
        StreamId id =
                args.text(4).equals("$") ? stream.lastId() : StreamIds.parseBound(args.text(4), 0);
        execution.returnable().discardDeliveries(args.bytes(2), group.name());
        save(
                execution,
                args,
                stream.withGroup(
                        group.withPosition(id, options.entriesRead)
                                .withReturned(CountedTree.empty())),
                "xgroup-setid");
        return Reply.OK;
    }

    private static Reply destroy(Execution execution, Arguments args) {
        StreamValue stream = stream(execution, args);
        Bytes name = new Bytes(args.bytes(3));
        if (stream.group(name) == null) {
            return Reply.ZERO;
        }
        save(execution, args, stream.withoutGroup(name), "xgroup-destroy");
        return Reply.ONE;
    }

    private static Reply addConsumer(Execution execution, Arguments args) {
        if (group(stream(execution, args), args).consumer(new Bytes(args.bytes(4))) != null) {
            return Reply.ZERO;
        }
        new GroupEditor(execution, args.bytes(2), args.bytes(3), args.bytes(4)).save(false);
        return Reply.ONE;
    }

    private static Reply removeConsumer(Execution execution, Arguments args) {
        StreamValue stream = stream(execution, args);
        StreamGroup group = group(stream, args);
        StreamGroup.Consumer consumer = group.consumer(new Bytes(args.bytes(4)));
        if (consumer == null) {
            return Reply.ZERO;
        }
        execution.budget().chargeWrites(consumer.pending().size());
        StreamGroup rest = group.withoutConsumer(consumer);
        save(execution, args, stream.withGroup(rest), "xgroup-delconsumer");
        return Reply.of(group.pending().size() - rest.pending().size());
    }

    private static Reply acknowledge(Execution execution, Arguments args) {
        StreamValue stream = execution.get(args.key(), StreamValue.EMPTY);
        StreamGroup group = stream.group(new Bytes(args.bytes(2)));
        if (group == null) {
            return Reply.ZERO;
        }
        int before = group.pending().size();
        for (int i = 3; args.has(i); i++) {
            group = GroupEditor.release(execution.budget(), group, StreamIds.parse(args.text(i)));
        }
        if (group.pending().size() < before) {
            execution.updateGroups(args.key(), stream.withGroup(group));
        }
        return Reply.of(before - group.pending().size());
    }

    private static StreamGroup pendingGroup(Execution execution, Arguments args) {
        return GroupEditor.require(
                execution.get(args.key(), StreamValue.EMPTY), args.key(), args.bytes(2), "");
    }

    private static Reply pending(Execution execution, Arguments args) {
        if (!args.has(3)) {
            return summary(execution, pendingGroup(execution, args));
        }
        boolean hasIdle = args.has(5) && args.option(3).equals("IDLE");
        long minIdleMs = hasIdle ? args.integer(4) : 0;
        int at = hasIdle ? 5 : 3;
        args.requireAtMost(at + 4);
        long count = args.integer(at + 2);
        StreamId start = StreamIds.parseStart(args.text(at));
        StreamId end = StreamIds.parseEnd(args.text(at + 1));
        StreamGroup group = pendingGroup(execution, args);
        StreamGroup.Consumer owner =
                args.has(at + 3) ? group.consumer(new Bytes(args.bytes(at + 3))) : null;
        if (args.has(at + 3) && owner == null) {
            return Reply.EMPTY_ARRAY;
        }
        int size = owner == null ? group.pending().size() : owner.pending().size();
        int first =
                owner == null
                        ? group.countPendingBefore(start)
                        : owner.pending().countWhile(id -> id.isBefore(start));
        List<Reply> items = new ArrayList<>();
        for (int i = first; i < size && items.size() < count; i++) {
            execution.budget().chargeReads(1);
            StreamGroup.Pending entry =
                    owner == null
                            ? group.pending().get(i)
                            : Objects.requireNonNull(group.findPending(owner.pending().get(i)));
            if (entry.id().isAfter(end)) {
                break;
            }
            long idleMs = entry.idleMs(execution.timeMs());
            if (idleMs >= minIdleMs) {
                execution.budget().chargeReads(4);
                items.add(
                        Reply.array(
                                StreamIds.reply(entry.id()),
                                Reply.bulk(entry.owner().array()),
                                Reply.of(idleMs),
                                Reply.of(entry.deliveries())));
            }
        }
        return new Reply.Array(items);
    }

    private static Reply summary(Execution execution, StreamGroup group) {
        CountedTree<StreamGroup.Pending> pending = group.pending();
        if (pending.isEmpty()) {
            return Reply.array(Reply.ZERO, Reply.NULL, Reply.NULL, Reply.NULL_ARRAY);
        }
        execution.budget().chargeReads(3L * group.consumers().size());
        List<Reply> owners = new ArrayList<>();
        for (StreamGroup.Consumer consumer : group.consumers()) {
            if (!consumer.pending().isEmpty()) {
                owners.add(
                        Reply.array(
                                Reply.bulk(consumer.name().array()),
                                Reply.bulk(Integer.toString(consumer.pending().size()))));
            }
        }
        return Reply.array(
                Reply.of(pending.size()),
                StreamIds.reply(pending.first().id()),
                StreamIds.reply(pending.last().id()),
                new Reply.Array(owners));
    }
}
