package io.mainstay.keyspace.rules.script;

import static io.mainstay.keyspace.api.CommandFlag.ALL_KEYS;
import static io.mainstay.keyspace.api.CommandFlag.DENY_OOM;
import static io.mainstay.keyspace.api.CommandFlag.NO_SCRIPT;
import static io.mainstay.keyspace.api.CommandFlag.OTHER_DATABASES;
import static io.mainstay.keyspace.api.CommandFlag.REPLICATED;
import static io.mainstay.keyspace.api.CommandFlag.WRITE;
import static io.mainstay.keyspace.api.KeyPositions.NONE;
import static io.mainstay.keyspace.rules.script.FunctionLoader.require;

import io.mainstay.common.collection.CountedTree;
import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.GlobPattern;
import io.mainstay.keyspace.api.KeyPositions;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.rules.Arguments;
import io.mainstay.keyspace.rules.CommandException;
import io.mainstay.keyspace.rules.CommandTable;
import io.mainstay.keyspace.rules.Execution;
import io.mainstay.keyspace.rules.family.Replies;
import io.mainstay.keyspace.rules.rdb.RdbReader;
import io.mainstay.keyspace.rules.rdb.RdbWriter;
import io.mainstay.keyspace.view.FunctionLibrary;
import io.mainstay.lua.compiler.LuaPrototype;

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Set;

/// FCALL, FCALL_RO and FUNCTION. Each call runs its library's top level first, because the state of
/// an interpreter is in no snapshot.
public final class FunctionCommands {
    private static final int RDB_LIBRARY = 245;

    private FunctionCommands() {}

    public static void addTo(CommandTable table) {
        table.family("scripting");
        KeyPositions keys = KeyPositions.counted(2);
        table.add(
                "fcall",
                -3,
                keys,
                (execution, args) -> call(execution, args, false),
                REPLICATED,
                NO_SCRIPT,
                ALL_KEYS,
                OTHER_DATABASES);
        table.add(
                "fcall_ro",
                -3,
                keys,
                (execution, args) -> call(execution, args, true),
                NO_SCRIPT,
                ALL_KEYS,
                OTHER_DATABASES);
        table.add("function|load", -3, NONE, FunctionCommands::load, WRITE, DENY_OOM, NO_SCRIPT);
        table.add(
                "function|restore",
                -3,
                NONE,
                FunctionCommands::restore,
                WRITE,
                DENY_OOM,
                NO_SCRIPT);
        table.add("function|delete", 3, NONE, FunctionCommands::delete, WRITE, NO_SCRIPT);
        table.add("function|flush", -2, NONE, FunctionCommands::flush, WRITE, NO_SCRIPT);
        table.add("function|list", -2, NONE, FunctionCommands::list, NO_SCRIPT);
        table.add("function|dump", 2, NONE, (execution, _) -> dump(execution), NO_SCRIPT);
        table.add("function|stats", 2, NONE, (execution, _) -> stats(execution), NO_SCRIPT);
        table.add(
                "function|kill",
                2,
                NONE,
                (_, _) -> new Reply.Failure("NOTBUSY No scripts in execution right now."),
                NO_SCRIPT);
        table.addHelp("function");
    }

    private static Reply call(Execution execution, Arguments args, boolean isReadOnly) {
        String name = args.text(1);
        for (FunctionLibrary library : execution.libraries()) {
            execution.budget().charge(library.functions().size());
            for (FunctionLibrary.Declaration function : library.functions()) {
                if (function.name().equalsIgnoreCase(name)) {
                    LuaPrototype code =
                            ScriptCommands.COMPILED
                                    .getLibrary(library.sha(), library.source(), execution.budget())
                                    .code();
                    var script =
                            new CompiledScript(
                                    function.name(),
                                    library.source(),
                                    code,
                                    true,
                                    Set.copyOf(function.flags()));
                    return new ScriptRun(execution, script, isReadOnly, new FunctionRegistrations())
                            .run(args, ScriptCommands.keyCount(args));
                }
            }
        }
        throw CommandException.of("Function not found");
    }

    private static Reply load(Execution execution, Arguments args) {
        int last = args.count() - 1;
        for (int at = 2; at < last; at++) {
            require(args.option(at).equals("REPLACE"), "Unknown option given: " + args.excerpt(at));
        }
        return Reply.bulk(FunctionLoader.load(execution, args.bytes(last), last > 2));
    }

    private static Reply delete(Execution execution, Arguments args) {
        String name = args.text(2);
        CountedTree<FunctionLibrary> rest =
                execution.libraries().remove(library -> library.name().compareTo(name));
        require(rest.size() < execution.libraries().size(), "Library not found");
        execution.setLibraries(rest);
        return Reply.OK;
    }

    private static Reply flush(Execution execution, Arguments args) {
        if (args.has(3)) {
            throw args.subcommandSyntaxError();
        }
        require(
                !args.has(2) || Set.of("SYNC", "ASYNC").contains(args.option(2)),
                "FUNCTION FLUSH only supports SYNC|ASYNC option");
        execution.setLibraries(CountedTree.empty());
        return Reply.OK;
    }

    private static Reply dump(Execution execution) {
        RdbWriter out = new RdbWriter(execution.budget());
        execution
                .libraries()
                .forEach(library -> out.littleEndian(RDB_LIBRARY, 1).string(library.source()));
        return Reply.bulk(out.finish());
    }

    private static Reply restore(Execution execution, Arguments args) {
        if (args.has(4)) {
            throw args.subcommandSyntaxError();
        }
        String policy = args.has(3) ? args.option(3) : "APPEND";
        require(
                Set.of("APPEND", "REPLACE", "FLUSH").contains(policy),
                "Wrong restore policy given, value should be either FLUSH, APPEND or REPLACE.");
        RdbReader in = RdbReader.ofPayload(args.bytes(2), execution.budget());
        if (policy.equals("FLUSH")) {
            execution.setLibraries(CountedTree.empty());
        }
        while (in.hasMore()) {
            require(in.octet() == RDB_LIBRARY, "given type is not a function");
            FunctionLoader.load(execution, in.string(), policy.equals("REPLACE"));
        }
        return Reply.OK;
    }

    private static Reply list(Execution execution, Arguments args) {
        boolean withCode = false;
        byte[] pattern = null;
        int at = 2;
        while (args.has(at)) {
            String option = args.option(at++);
            if (option.equals("WITHCODE") && !withCode) {
                withCode = true;
            } else {
                require(
                        option.equals("LIBRARYNAME") && pattern == null,
                        "Unknown argument " + args.excerpt(at - 1));
                require(args.has(at), "library name argument was not given");
                pattern = lowerCase(args.text(at++));
            }
        }
        List<Reply> found = new ArrayList<>();
        for (FunctionLibrary library : execution.libraries()) {
            execution.budget().chargeCopy(library.usedBytes());
            if (pattern == null
                    || GlobPattern.matches(
                            pattern, lowerCase(library.name()), execution.budget()::charge)) {
                found.add(describe(library, withCode));
            }
        }
        return new Reply.Array(found);
    }

    private static byte[] lowerCase(String text) {
        return Bytes.latin1(text.toLowerCase(Locale.ROOT));
    }

    private static Reply describe(FunctionLibrary library, boolean withCode) {
        Replies.Fields fields =
                new Replies.Fields()
                        .add("library_name", Reply.bulk(library.name()))
                        .add("engine", Reply.bulk("LUA"))
                        .add(
                                "functions",
                                new Reply.Array(
                                        library.functions().stream()
                                                .map(FunctionCommands::describe)
                                                .toList()));
        return (withCode ? fields.add("library_code", Reply.bulk(library.source())) : fields)
                .build();
    }

    private static Reply describe(FunctionLibrary.Declaration function) {
        return new Replies.Fields()
                .add("name", Reply.bulk(function.name()))
                .add(
                        "description",
                        function.description() == null
                                ? Reply.NULL
                                : Reply.bulk(function.description()))
                .add(
                        "flags",
                        new Reply.SetOf(
                                function.flags().stream().<Reply>map(Reply.Status::new).toList()))
                .build();
    }

    private static Reply stats(Execution execution) {
        long functions = 0;
        execution.budget().chargeReads(execution.libraries().size());
        for (FunctionLibrary library : execution.libraries()) {
            functions += library.functions().size();
        }
        Reply counts =
                new Replies.Fields()
                        .add("libraries_count", execution.libraries().size())
                        .add("functions_count", functions)
                        .build();
        return new Replies.Fields()
                .add("running_script", Reply.NULL)
                .add("engines", new Replies.Fields().add("LUA", counts).build())
                .build();
    }
}
