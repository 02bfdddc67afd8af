package io.mainstay.keyspace.rules.family;

import static io.mainstay.keyspace.api.CommandFlag.ALL_KEYS;
import static io.mainstay.keyspace.api.CommandFlag.DENY_OOM;
import static io.mainstay.keyspace.api.CommandFlag.FAST;
import static io.mainstay.keyspace.api.CommandFlag.OTHER_DATABASES;
import static io.mainstay.keyspace.api.CommandFlag.WRITE;
import static io.mainstay.keyspace.api.KeyPositions.ALL;
import static io.mainstay.keyspace.api.KeyPositions.FIRST;
import static io.mainstay.keyspace.api.KeyPositions.FIRST_TWO;
import static io.mainstay.keyspace.api.KeyPositions.NONE;
import static io.mainstay.keyspace.api.KeyPositions.SECOND;

import io.mainstay.keyspace.api.NotifyFlags;
import io.mainstay.keyspace.api.RedisNumbers;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.rules.Arguments;
import io.mainstay.keyspace.rules.Budget;
import io.mainstay.keyspace.rules.CommandException;
import io.mainstay.keyspace.rules.CommandHandler;
import io.mainstay.keyspace.rules.CommandTable;
import io.mainstay.keyspace.rules.Execution;
import io.mainstay.keyspace.view.Database;
import io.mainstay.keyspace.view.HashValue;
import io.mainstay.keyspace.view.KeyEntry;
import io.mainstay.keyspace.view.KeyUsage;
import io.mainstay.keyspace.view.ListValue;
import io.mainstay.keyspace.view.SetValue;
import io.mainstay.keyspace.view.SortedSetValue;
import io.mainstay.keyspace.view.StreamValue;
import io.mainstay.keyspace.view.StringValue;
import io.mainstay.keyspace.view.Value;
import io.mainstay.keyspace.view.collection.HashTrie;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Function;

/// The commands on keys of any type.
final class KeyCommands {

    private static final String SAME_OBJECT = "source and destination objects are the same";
    private static final int MAX_LISTPACK_ELEMENTS = 128;
    private static final int MAX_EMBSTR_BYTES = 44;

    /// KEYS allocates nothing for a key that does not match, so it pays less than for a read.
    private static final int STEPS_PER_VISITED_KEY = 4;

    private KeyCommands() {}

    static void register(CommandTable table) {
        table.add("del", -2, ALL, KeyCommands::delete, WRITE, FAST);
        table.add("unlink", -2, ALL, KeyCommands::delete, WRITE, FAST);
        table.add("exists", -2, ALL, KeyCommands::exists, FAST);
        table.add("touch", -2, ALL, KeyCommands::exists, FAST);
        table.add("type", 2, FIRST, KeyCommands::type, FAST);
        table.add("rename", 3, FIRST_TWO, rename(true), WRITE, FAST);
        table.add("renamenx", 3, FIRST_TWO, rename(false), WRITE, FAST);
        table.add("copy", -3, FIRST_TWO, KeyCommands::copy, WRITE, DENY_OOM, FAST, OTHER_DATABASES);
        table.add("move", 3, FIRST, KeyCommands::move, WRITE, FAST, OTHER_DATABASES);
        table.add("keys", 2, NONE, KeyCommands::keys, ALL_KEYS);
        table.add("scan", -2, NONE, KeyCommands::scan, ALL_KEYS);
        table.add("randomkey", 1, NONE, (execution, _) -> randomKey(execution), ALL_KEYS);
        table.add(
                "object|encoding",
                3,
                SECOND,
                (execution, args) ->
                        object(value -> Reply.bulk(encoding(value, execution.hasLevel6())))
                                .run(execution, args),
                FAST);
        table.add("object|refcount", 3, SECOND, object(_ -> Reply.ONE), FAST);
        table.addHelp("object");
    }

    /// Returns the command that replies with the size of a value of `empty`'s type.
    static CommandHandler size(Value empty) {
        return (execution, args) -> Reply.of(execution.get(args.key(), empty).size());
    }

    private static Reply delete(Execution execution, Arguments args) {
        int count = 0;
        for (byte[] key : args.from(1)) {
            count += execution.delete(key) ? 1 : 0;
        }
        return Reply.of(count);
    }

    private static Reply exists(Execution execution, Arguments args) {
        int count = 0;
        for (byte[] key : args.from(1)) {
            count += execution.entry(key) == null ? 0 : 1;
        }
        return Reply.of(count);
    }

    private static Reply type(Execution execution, Arguments args) {
        KeyEntry entry = execution.entry(args.key());
        return new Reply.Status(entry == null ? "none" : entry.value().typeName());
    }

    private static CommandHandler rename(boolean replaces) {
        return (execution, args) -> {
            KeyEntry source = execution.entry(args.key());
            if (source == null) {
                throw CommandException.noSuchKey();
            }
            byte[] target = args.bytes(2);
            boolean isRenamed =
                    !Arrays.equals(args.key(), target)
                            && copyTo(execution, source, target, replaces);
            if (isRenamed) {
                execution.remove(source);
                execution.notify(NotifyFlags.GENERIC, "rename_from", args.key());
                execution.notify(NotifyFlags.GENERIC, "rename_to", target);
            }
            return replaces ? Reply.OK : Reply.oneIf(isRenamed);
        };
    }

    private static Reply copy(Execution execution, Arguments args) {
        int home = execution.database();
        int database = home;
        boolean replaces = false;
        for (int i = 3; args.has(i); i++) {
            switch (args.option(i)) {
                case "REPLACE" -> replaces = true;
                case "DB" -> database = ServerCommands.databaseIndex(args, ++i);
                default -> throw CommandException.syntax();
            }
        }
        if (database == home && Arrays.equals(args.key(), args.bytes(2))) {
            throw CommandException.of(SAME_OBJECT);
        }
        KeyEntry source = execution.entry(args.key());
        execution.select(database);
        boolean isCopied = source != null && copyTo(execution, source, args.bytes(2), replaces);
        if (isCopied) {
            execution.notify(NotifyFlags.GENERIC, "copy_to", args.bytes(2));
        }
        execution.select(home);
        return Reply.oneIf(isCopied);
    }

    private static Reply move(Execution execution, Arguments args) {
        int home = execution.database();
        int database = ServerCommands.databaseIndex(args, 2);
        if (database == home) {
            throw CommandException.of(SAME_OBJECT);
        }
        KeyEntry source = execution.entry(args.key());
        if (source == null) {
            return Reply.ZERO;
        }
        execution.select(database);
        boolean isMoved = copyTo(execution, source, args.key(), false);
        if (isMoved) {
            execution.select(home);
            execution.remove(source);
            execution.notify(NotifyFlags.GENERIC, "move_from", args.key());
            execution.select(database);
            execution.notify(NotifyFlags.GENERIC, "move_to", args.key());
        }
        execution.select(home);
        return Reply.oneIf(isMoved);
    }

    private static boolean copyTo(
            Execution execution, KeyEntry source, byte[] target, boolean replaces) {
        KeyEntry old = execution.entry(target);
        if (old != null) {
            if (!replaces) {
                return false;
            }
            execution.remove(old);
        }
        execution.put(target, source.value(), source.deadlineMs());
        return true;
    }

    private static Reply keys(Execution execution, Arguments args) {
        Budget budget = execution.budget();
        HashTrie<KeyEntry> entries = execution.selected().entries();
        budget.charge((long) entries.size() * STEPS_PER_VISITED_KEY);
        List<Reply> keys = new ArrayList<>();
        entries.forEach(
                entry -> {
                    if (ScanRequest.matches(budget, args.bytes(1), entry)
                            && !execution.isExpired(entry)) {
                        budget.chargeReads(1);
                        keys.add(Reply.bulk(entry.key()));
                    }
                });
        return new Reply.Array(keys);
    }

    private static Reply scan(Execution execution, Arguments args) {
        long cursor = ScanRequest.cursor(args, 1);
        ScanRequest request = ScanRequest.parse(args, 2);
        HashTrie.Page<KeyEntry> page = execution.selected().entries().scan(cursor, request.count());
        List<KeyEntry> found = request.filter(execution.budget(), page);
        found.removeIf(
                entry ->
                        (request.type() != null && !entry.value().typeName().equals(request.type()))
                                || execution.isExpired(entry));
        return ScanRequest.reply(page.cursor(), Replies.names(found));
    }

    private static Reply randomKey(Execution execution) {
        Database database = execution.selected();
        int start = execution.nextRandom(Math.max(1, database.size()));
        for (int i = 0; i < database.size(); i++) {
            execution.budget().chargeReads(1);
            KeyEntry entry = database.entryAt((start + i) % database.size());
            if (!execution.isExpired(entry)) {
                return Reply.bulk(entry.key());
            }
        }
        return Reply.NULL;
    }

    private static CommandHandler object(Function<Value, Reply> property) {
        return (execution, args) -> {
            KeyEntry entry = execution.entry(args.bytes(2));
            return entry == null ? Reply.NULL : property.apply(entry.value());
        };
    }

    static Reply frequency(Execution execution, Arguments args) {
        KeyEntry entry = execution.entry(args.bytes(2));
        if (entry != null && !execution.policy().isLfu()) {
            throw CommandException.of(
                    "An LFU maxmemory policy is not selected, access frequency not tracked. Please note that when switching between policies at runtime LRU and LFU data will take some time to adjust.");
        }
        return entry == null
                ? Reply.NULL
                : Reply.of(KeyUsage.frequency(entry.usage(), execution.timeMs()));
    }

    /// Returns the name of the most similar encoding of Redis.
    private static String encoding(Value value, boolean hasLevel6) {
        return switch (value) {
            case StringValue string when string.size() > MAX_EMBSTR_BYTES -> "raw";
            case StringValue string ->
                    RedisNumbers.parseLong(string.bytes()) == null ? "embstr" : "int";
            case HashValue hash -> hash.fields().isCompact() ? "listpack" : "hashtable";
            case SetValue set when set.isIntegerSet() -> "intset";
            case SetValue set -> set.members().isCompact() ? "listpack" : "hashtable";
            case ListValue _, SortedSetValue _
                    when hasLevel6 && value.size() <= MAX_LISTPACK_ELEMENTS ->
                    "listpack";
            case ListValue _ -> "quicklist";
            case SortedSetValue _ -> "skiplist";
            case StreamValue _ -> "stream";
        };
    }
}
