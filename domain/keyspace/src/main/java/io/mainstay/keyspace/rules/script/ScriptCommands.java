package io.mainstay.keyspace.rules.script;

import static io.mainstay.keyspace.api.CommandFlag.ALL_KEYS;
import static io.mainstay.keyspace.api.CommandFlag.NO_SCRIPT;
import static io.mainstay.keyspace.api.CommandFlag.OTHER_DATABASES;
import static io.mainstay.keyspace.api.CommandFlag.REPLICATED;
import static io.mainstay.keyspace.api.CommandFlag.WRITE;

import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.CommandFlag;
import io.mainstay.keyspace.api.KeyPositions;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.rules.Arguments;
import io.mainstay.keyspace.rules.CommandException;
import io.mainstay.keyspace.rules.CommandTable;
import io.mainstay.keyspace.rules.Execution;
import io.mainstay.keyspace.view.ScriptCache;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// EVAL, EVALSHA, their read-only forms, and SCRIPT.
public final class ScriptCommands {

    private static final String NO_SUCH_SCRIPT = "NOSCRIPT No matching script. Please use EVAL.";

    /// The scripts that a namespace may store even at the memory limit, or from a read-only user. A
    /// client may need a script to release a lock.
    private static final int RESERVED_BYTES = 2 << 20;

    private static final Set<String> WRITING_SCRIPTS = Set.of("eval", "evalsha", "fcall");

    static final CompiledScriptCache COMPILED = new CompiledScriptCache();

    private ScriptCommands() {}

    /// Whether a command runs a script or function that may write.
    public static boolean isWritingScript(byte[] name) {
        return name.length > 0
                && "eEfF".indexOf(name[0]) >= 0
                && WRITING_SCRIPTS.contains(Bytes.latin1(name).toLowerCase(Locale.ROOT));
    }

    /// Returns the SHA-1 of the script that a command runs, or the name of its function.
    public static String nameOf(byte[][] command) {
        if (command.length < 2) {
            return "";
        }
        return Bytes.latin1(command[0]).equalsIgnoreCase("eval")
                ? CompiledScript.sha1(command[1])
                : Bytes.latin1(Arrays.copyOf(command[1], Math.min(command[1].length, 100)));
    }

    public static void addTo(CommandTable table) {
        table.family("scripting");
        KeyPositions keys = KeyPositions.counted(2);
        CommandFlag[] logged = {REPLICATED, NO_SCRIPT, ALL_KEYS, OTHER_DATABASES};
        table.add("eval", -3, keys, (execution, args) -> eval(execution, args, false), logged);
        // It goes through the log because it stores the script.
        table.add("eval_ro", -3, keys, (execution, args) -> eval(execution, args, true), logged);
        table.add(
                "evalsha", -3, keys, (execution, args) -> evalSha(execution, args, false), logged);
        table.add(
                "evalsha_ro",
                -3,
                keys,
                (execution, args) -> evalSha(execution, args, true),
                NO_SCRIPT,
                ALL_KEYS,
                OTHER_DATABASES);
        table.add("script|load", 3, KeyPositions.NONE, ScriptCommands::load, REPLICATED, NO_SCRIPT);
        table.add("script|flush", -2, KeyPositions.NONE, ScriptCommands::flush, WRITE, NO_SCRIPT);
        table.add("script|exists", -3, KeyPositions.NONE, ScriptCommands::exists, NO_SCRIPT);
        table.add(
                "script|show",
                3,
                KeyPositions.NONE,
                (execution, args) -> Reply.bulk(stored(execution, sha(args, 2))),
                NO_SCRIPT);
        table.add(
                "script|kill",
                2,
                KeyPositions.NONE,
                (_, _) -> new Reply.Failure("NOTBUSY No scripts in execution right now."),
                NO_SCRIPT);
        table.addUnsupported("script|debug");
    }

    private static Reply eval(Execution execution, Arguments args, boolean isReadOnly) {
        int keyCount = keyCount(args);
        CompiledScript script =
                COMPILED.get(CompiledScript.sha1(args.bytes(1)), args.bytes(1), execution.budget());
        store(execution, script, false);
        return new ScriptRun(execution, script, isReadOnly).run(args, keyCount);
    }

    private static Reply evalSha(Execution execution, Arguments args, boolean isReadOnly) {
        int keyCount = keyCount(args);
        String sha = sha(args, 1);
        CompiledScript script = COMPILED.get(sha, stored(execution, sha), execution.budget());
        return new ScriptRun(execution, script, isReadOnly).run(args, keyCount);
    }

    private static Reply load(Execution execution, Arguments args) {
        CompiledScript script =
                COMPILED.get(CompiledScript.sha1(args.bytes(2)), args.bytes(2), execution.budget());
        if (store(execution, script, true)) {
            return Reply.bulk(script.sha());
        }
        return new Reply.Failure(
                execution.isReadOnly()
                        ? "NOPERM a read-only user cannot grow the script cache above "
                                + RESERVED_BYTES
                                + " bytes"
                        : Execution.OUT_OF_MEMORY);
    }

    private static Reply flush(Execution execution, Arguments args) {
        if (args.has(3) || (args.has(2) && !Set.of("SYNC", "ASYNC").contains(args.option(2)))) {
            throw CommandException.of("SCRIPT FLUSH only support SYNC|ASYNC option");
        }
        execution.setScripts(ScriptCache.EMPTY);
        return Reply.OK;
    }

    private static Reply exists(Execution execution, Arguments args) {
        List<Reply> replies = new ArrayList<>();
        for (int i = 2; args.has(i); i++) {
            replies.add(Reply.oneIf(execution.scripts().get(sha(args, i)) != null));
        }
        return new Reply.Array(replies);
    }

    /// Returns whether there was room for the script.
    private static boolean store(Execution execution, CompiledScript script, boolean isPinned) {
        ScriptCache before = execution.scripts();
        ScriptCache after = before.with(script.sha(), script.source(), isPinned);
        if (after.usedBytes() > Math.max(before.usedBytes(), RESERVED_BYTES)
                && (execution.isReadOnly() || execution.isOverMemoryLimit())) {
            return false;
        }
        if (after != before) {
            execution.setScripts(after);
        }
        return true;
    }

    private static byte[] stored(Execution execution, String sha) {
        byte[] source = execution.scripts().get(sha);
        if (source == null) {
            throw new CommandException(NO_SUCH_SCRIPT);
        }
        return source;
    }

    private static String sha(Arguments args, int index) {
        return args.text(index).toLowerCase(Locale.ROOT);
    }

    static int keyCount(Arguments args) {
        long count = args.integer(2);
        if (count < 0 || count > args.count() - 3) {
            throw CommandException.of(
                    "Number of keys can't be "
                            + (count < 0 ? "negative" : "greater than number of args"));
        }
        return (int) count;
    }
}
