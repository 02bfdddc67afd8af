package io.mainstay.keyspace.rules.family;

import static io.mainstay.keyspace.api.CommandFlag.DENY_OOM;
import static io.mainstay.keyspace.api.CommandFlag.FAST;
import static io.mainstay.keyspace.api.CommandFlag.WRITE;
import static io.mainstay.keyspace.api.KeyPositions.FIRST;

import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.rules.Arguments;
import io.mainstay.keyspace.rules.CommandException;
import io.mainstay.keyspace.rules.CommandHandler;
import io.mainstay.keyspace.rules.CommandTable;
import io.mainstay.keyspace.rules.Execution;
import io.mainstay.keyspace.view.StreamEntry;
import io.mainstay.keyspace.view.StreamId;
import io.mainstay.keyspace.view.StreamValue;

import org.jspecify.annotations.Nullable;

import java.util.Arrays;
import java.util.List;

/// Adds, removes and lists the entries of streams.
final class StreamCommands {

    private StreamCommands() {}

    static void register(CommandTable table) {
        table.add("xadd", -5, FIRST, StreamCommands::add, WRITE, DENY_OOM, FAST);
        table.add("xtrim", -4, FIRST, StreamCommands::trim, WRITE, FAST);
        table.add("xdel", -3, FIRST, StreamCommands::delete, WRITE, FAST);
        table.add("xsetid", -3, FIRST, StreamCommands::setId, WRITE, DENY_OOM, FAST);
        table.add("xlen", 2, FIRST, KeyCommands.size(StreamValue.EMPTY), FAST);
        table.add("xrange", -4, FIRST, range(false));
        table.add("xrevrange", -4, FIRST, range(true));
    }

    static StreamValue require(Execution execution, byte[] key) {
        StreamValue stream = execution.find(key, StreamValue.class);
        if (stream == null) {
            throw CommandException.noSuchKey();
        }
        return stream;
    }

    static Reply reply(Execution execution, StreamEntry entry) {
        execution.budget().chargeReads(2L + entry.fieldCount());
        return Reply.array(
                StreamIds.reply(entry.id()),
                Replies.array(Arrays.asList(entry.fields()), Reply::bulk));
    }

    static Reply reply(Execution execution, List<StreamEntry> entries) {
        return Replies.array(entries, entry -> reply(execution, entry));
    }

    private static Reply add(Execution execution, Arguments args) {
        StreamTrim trim = new StreamTrim();
        boolean creates = true;
        int at = 2;
        while (args.has(at)) {
            int next = trim.parseOption(args, at);
            if (next > at) {
                at = next;
            } else if (args.option(at).equals("NOMKSTREAM")) {
                creates = false;
                at++;
            } else {
                break;
            }
        }
        String idText = args.has(at) ? args.text(at) : "*";
        boolean picksSequence = idText.endsWith("-*");
        StreamId given =
                idText.equals("*")
                        ? null
                        : StreamIds.parse(picksSequence ? idText.replace("-*", "-0") : idText);
        trim.validate(false);
        args.requireArity(args.has(at + 2) && (args.count() - at) % 2 == 1);
        if (StreamId.MIN.equals(given) && !picksSequence) {
            throw CommandException.of("The ID specified in XADD must be greater than 0-0");
        }
        if (!creates && execution.entry(args.key()) == null) {
            return Reply.NULL;
        }
        StreamValue stream = execution.get(args.key(), StreamValue.EMPTY);
        StreamId id = nextId(stream.lastId(), given, picksSequence, execution.timeMs());
        stream =
                stream.append(
                        StreamEntry.of(id, Arrays.copyOfRange(args.raw(), at + 1, args.count())));
        execution.update(args.key(), stream, "xadd");
        trim.apply(execution, args.key(), stream);
        return StreamIds.reply(id);
    }

    private static StreamId nextId(
            StreamId last, @Nullable StreamId given, boolean picksSequence, long timeMs) {
        if (last.equals(StreamId.MAX)) {
            throw CommandException.of(
                    "The stream has exhausted the last possible ID, unable to add more items");
        }
        if (given == null) {
            StreamId now = new StreamId(timeMs, 0);
            return now.isAfter(last) ? now : last.next();
        }
        StreamId id =
                picksSequence && given.ms() == last.ms()
                        ? new StreamId(last.ms(), last.sequence() + 1)
                        : given;
        if (!id.isAfter(last)) {
            throw CommandException.of(
                    "The ID specified in XADD is equal or smaller than the target stream top item");
        }
        return id;
    }

    private static Reply trim(Execution execution, Arguments args) {
        StreamTrim trim = new StreamTrim();
        int at = 2;
        while (args.has(at)) {
            int next = trim.parseOption(args, at);
            if (next == at) {
                throw CommandException.syntax();
            }
            at = next;
        }
        trim.validate(true);
        return Reply.of(
                trim.apply(execution, args.key(), execution.get(args.key(), StreamValue.EMPTY)));
    }

    private static Reply delete(Execution execution, Arguments args) {
        StreamValue stream = execution.find(args.key(), StreamValue.class);
        if (stream == null) {
            return Reply.ZERO;
        }
        int before = stream.size();
        for (int i = 2; args.has(i); i++) {
            execution.budget().chargeWrites(1);
            stream = stream.withoutEntry(StreamIds.parse(args.text(i)));
        }
        if (stream.size() < before) {
            execution.update(args.key(), stream, "xdel");
        }
        return Reply.of(before - stream.size());
    }

    private static Reply setId(Execution execution, Arguments args) {
        StreamId id = StreamIds.parse(args.text(2));
        StreamId maxDeleted = StreamId.MIN;
        long added = -1;
        for (int i = 3; args.has(i); i += 2) {
            if (args.isFirstOf(i, "ENTRIESADDED", "MAXDELETEDID")) {
                added = args.integer(i + 1);
                if (added < 0) {
                    throw CommandException.of("entries_added must be positive");
                }
            } else {
                maxDeleted = StreamIds.parse(args.text(i + 1));
                requireNotBefore(id, maxDeleted, "the provided max_deleted_entry_id");
            }
        }
        StreamValue stream = require(execution, args.key());
        requireNotBefore(id, stream.maxDeletedId(), "current max_deleted_entry_id");
        if (stream.size() > 0) {
            requireNotBefore(id, stream.entries().last().id(), "the target stream top item");
        }
        if (added >= 0 && added < stream.size()) {
            throw CommandException.of(
                    "The entries_added specified in XSETID is smaller than the target stream length");
        }
        execution.update(
                args.key(),
                new StreamValue(
                        stream.entries(),
                        id,
                        maxDeleted.equals(StreamId.MIN) ? stream.maxDeletedId() : maxDeleted,
                        added < 0 ? stream.entriesAdded() : added,
                        stream.groups()),
                "xsetid");
        return Reply.OK;
    }

    private static void requireNotBefore(StreamId id, StreamId min, String description) {
        if (id.isBefore(min)) {
            throw CommandException.of("The ID specified in XSETID is smaller than " + description);
        }
    }

    private static CommandHandler range(boolean isReversed) {
        return (execution, args) -> {
            StreamId start = StreamIds.parseStart(args.text(isReversed ? 3 : 2));
            StreamId end = StreamIds.parseEnd(args.text(isReversed ? 2 : 3));
            long count = Long.MAX_VALUE;
            for (int i = 4; args.has(i); i += 2) {
                if (!args.option(i).equals("COUNT")) {
                    throw CommandException.syntax();
                }
                count = args.integer(i + 1);
            }
            StreamValue stream = execution.find(args.key(), StreamValue.class);
            if (stream == null) {
                return Reply.EMPTY_ARRAY;
            }
            if (count <= 0) {
                return Reply.NULL_ARRAY;
            }
            IndexRange range =
                    new IndexRange(stream.countBefore(start), stream.countThrough(end))
                            .limit(0, count, isReversed);
            return reply(execution, range.read(execution, stream.entries(), isReversed));
        };
    }
}
