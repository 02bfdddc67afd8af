package io.mainstay.keyspace.rules.family;

import static io.mainstay.keyspace.api.CommandFlag.BLOCKING;
import static io.mainstay.keyspace.api.CommandFlag.WRITE;

import io.mainstay.common.collection.CountedTree;
import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.KeyPositions;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.rules.Arguments;
import io.mainstay.keyspace.rules.CommandException;
import io.mainstay.keyspace.rules.CommandHandler;
import io.mainstay.keyspace.rules.CommandTable;
import io.mainstay.keyspace.rules.Execution;
import io.mainstay.keyspace.view.StreamEntry;
import io.mainstay.keyspace.view.StreamGroup;
import io.mainstay.keyspace.view.StreamId;
import io.mainstay.keyspace.view.StreamValue;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;

/// XREAD and XREADGROUP.
final class StreamReadCommand {

    /// Stands for the ID `>`: the entries that the group has not delivered yet.
    private static final StreamId UNDELIVERED = StreamId.MAX;

    private final Execution execution;
    private final Arguments args;
    private final boolean isGroupRead;
    private final List<byte[]> keys;
    private long count = Long.MAX_VALUE;
    private long timeoutMs = -1;
    private int groupAt;
    private boolean isNoAck;

    static void register(CommandTable table) {
        CommandHandler read = (execution, args) -> new StreamReadCommand(execution, args).run();
        table.add("xread", -4, KeyPositions.STREAMS, read, BLOCKING);
        table.add("xreadgroup", -7, KeyPositions.STREAMS, read, WRITE, BLOCKING);
    }

    private StreamReadCommand(Execution execution, Arguments args) {
        this.execution = execution;
        this.args = args;
        this.isGroupRead = args.name().equals("xreadgroup");
        int at = 1;
        while (!args.option(at).equals("STREAMS") || !args.has(at + 1)) {
            at += parseOption(at);
        }
        int remaining = args.count() - at - 1;
        if (remaining % 2 != 0) {
            throw CommandException.of(
                    "Unbalanced '%s' list of streams: for each stream key an ID or '%s' must be specified."
                            .formatted(args.name(), isGroupRead ? ">" : "$"));
        }
        if (isGroupRead && groupAt == 0) {
            throw CommandException.of("Missing GROUP option for XREADGROUP");
        }
        keys = args.range(at + 1, at + 1 + remaining / 2);
    }

    /// Parses an option, and returns its number of arguments.
    private int parseOption(int at) {
        String option = args.option(at);
        if (option.equals("BLOCK")) {
            timeoutMs =
                    PopRequest.requireTimeout(
                            execution,
                            args.integer(at + 1, "timeout is not an integer or out of range"));
            return 2;
        }
        if (option.equals("COUNT")) {
            count = args.integer(at + 1) > 0 ? args.integer(at + 1) : Long.MAX_VALUE;
            return 2;
        }
        if (option.equals("NOACK")) {
            isNoAck = true;
        } else if (option.equals("GROUP") && args.has(at + 2)) {
            groupAt = at + 1;
        } else {
            throw CommandException.syntax();
        }
        if (!isGroupRead) {
            throw CommandException.of(
                    "The "
                            + option
                            + " option is only supported by XREADGROUP. You called XREAD instead.");
        }
        return option.equals("GROUP") ? 3 : 1;
    }

    private Reply run() {
        byte[][] retry = args.raw().clone();
        List<Reply> items = new ArrayList<>();
        for (int i = 0; i < keys.size(); i++) {
            byte[] key = keys.get(i);
            int idAt = args.count() - keys.size() + i;
            StreamValue stream = execution.get(key, StreamValue.EMPTY);
            Reply entries;
            if (isGroupRead) {
                GroupEditor.require(
                        stream, key, args.bytes(groupAt), " in XREADGROUP with GROUP option");
                entries = readAsConsumer(key, parseGroupId(args.text(idAt)));
            } else {
                StreamId after = parseId(args.text(idAt), stream);
                retry[idAt] = Bytes.latin1(after.toString());
                entries = replyOrNull(entriesAfter(stream, after, count));
            }
            if (entries != null) {
                Collections.addAll(items, Reply.bulk(key), entries);
            }
        }
        if (!items.isEmpty()) {
            return replyOf(execution, items);
        }
        if (timeoutMs < 0) {
            return Reply.NULL_ARRAY;
        }
        return isGroupRead
                ? execution.block(keys, "stream", timeoutMs, retry, args.bytes(groupAt))
                : execution.block(keys, "stream", timeoutMs, retry);
    }

    /// @param items keys and their entries, alternating
    static Reply replyOf(Execution execution, List<Reply> items) {
        if (execution.isResp3()) {
            return new Reply.MapOf(items);
        }
        List<Reply> pairs = new ArrayList<>();
        for (int i = 0; i < items.size(); i += 2) {
            pairs.add(Reply.array(items.get(i), items.get(i + 1)));
        }
        return new Reply.Array(pairs);
    }

    private static StreamId parseId(String text, StreamValue stream) {
        return switch (text) {
            case "$" -> stream.lastId();
            case "+" ->
                    stream.size() == 0 ? stream.lastId() : stream.entries().last().id().previous();
            case ">" ->
                    throw CommandException.of(
                            "The > ID can be specified only when calling XREADGROUP using the GROUP <group> <consumer> option.");
            default -> StreamIds.parse(text);
        };
    }

    private static StreamId parseGroupId(String text) {
        if (text.equals("$") || text.equals("+")) {
            throw CommandException.of(
                    "The "
                            + text
                            + " ID is meaningless in the context of XREADGROUP: use > for new entries, or an ID for this consumer's history");
        }
        return text.equals(">") ? UNDELIVERED : StreamIds.parse(text);
    }

    private List<StreamEntry> entriesAfter(StreamValue stream, StreamId id, long max) {
        return new IndexRange(stream.countThrough(id), stream.size())
                .limit(0, max, false)
                .read(execution, stream.entries(), false);
    }

    private @Nullable Reply replyOrNull(List<StreamEntry> entries) {
        return entries.isEmpty() ? null : StreamCommands.reply(execution, entries);
    }

    private @Nullable Reply readAsConsumer(byte[] key, StreamId after) {
        GroupEditor editor =
                new GroupEditor(execution, key, args.bytes(groupAt), args.bytes(groupAt + 1));
        if (!after.equals(UNDELIVERED)) {
            return redeliver(editor, after);
        }
        StreamValue stream = editor.stream();
        List<StreamEntry> entries = takeReturned(editor);
        List<StreamEntry> fresh =
                entriesAfter(stream, editor.group().lastDeliveredId(), count - entries.size());
        entries.addAll(fresh);
        StreamDeliveries.record(execution, key, editor, entries, isNoAck);
        for (StreamEntry entry : fresh) {
            StreamGroup group = editor.group();
            boolean isConsecutive =
                    stream.isCounterValid(group)
                            && !group.lastDeliveredId().isBefore(stream.firstId());
            editor.moveTo(
                    entry.id(),
                    isConsecutive
                            ? group.entriesRead() + 1
                            : stream.entriesAddedThrough(entry.id()));
            if (!isNoAck) {
                editor.assign(entry.id(), execution.timeMs(), 1);
            }
        }
        editor.save(!entries.isEmpty() && !isNoAck);
        return replyOrNull(entries);
    }

    private List<StreamEntry> takeReturned(GroupEditor editor) {
        List<StreamEntry> entries = new ArrayList<>();
        while (entries.size() < count && !editor.group().returned().isEmpty()) {
            StreamId id = editor.group().returned().first();
            editor.release(id);
            if (editor.stream().find(id) instanceof StreamEntry entry) {
                entries.add(entry);
                if (!isNoAck) {
                    editor.assign(id, execution.timeMs(), 1);
                }
            }
        }
        return entries;
    }

    private Reply redeliver(GroupEditor editor, StreamId after) {
        CountedTree<StreamId> ids = editor.consumer().pending();
        IndexRange range = new IndexRange(ids.countWhile(id -> !id.isAfter(after)), ids.size());
        List<Reply> items = new ArrayList<>();
        for (StreamId id : range.limit(0, count, false).read(execution, ids, false)) {
            StreamEntry entry = editor.stream().find(id);
            if (entry == null) {
                execution.budget().chargeReads(2);
                items.add(Reply.array(StreamIds.reply(id), Reply.NULL_ARRAY));
            } else {
                StreamGroup.Pending pending =
                        Objects.requireNonNull(editor.group().findPending(id));
                editor.assign(id, execution.timeMs(), pending.deliveries() + 1);
                items.add(StreamCommands.reply(execution, entry));
            }
        }
        editor.save(false);
        return new Reply.Array(items);
    }
}
