package io.mainstay.keyspace.rules.script;

import io.mainstay.common.collection.CountedTree;
import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.rules.CommandException;
import io.mainstay.keyspace.rules.Execution;
import io.mainstay.keyspace.view.FunctionLibrary;

import java.util.List;
import java.util.Locale;

/// Checks the source of a library, and adds it to a namespace.
final class FunctionLoader {
    private FunctionLoader() {}

    /// Returns the library's name.
    static String load(Execution execution, byte[] source, boolean replaces) {
        CompiledScript.requireSize(source);
        String name = nameOf(Bytes.latin1(source));
        CountedTree<FunctionLibrary> others =
                execution.libraries().remove(library -> library.name().compareTo(name));
        require(
                replaces || others.size() == execution.libraries().size(),
                "Library '" + name + "' already exists");
        String sha = CompiledScript.sha1(source);
        FunctionRegistrations functions = new FunctionRegistrations();
        if (new ScriptRun(
                                execution,
                                ScriptCommands.COMPILED.getLibrary(sha, source, execution.budget()),
                                true,
                                functions)
                        .register()
                instanceof Reply.Failure(String message)) {
            throw new CommandException(message);
        }
        FunctionLibrary loaded = new FunctionLibrary(name, source, sha, functions.declarations());
        require(!loaded.functions().isEmpty(), "No functions registered");
        execution.budget().chargeCopy(loaded.usedBytes());
        for (FunctionLibrary other : others) {
            execution.budget().chargeReads(other.functions().size());
            for (FunctionLibrary.Declaration function : other.functions()) {
                require(
                        functions.closeAndGet(function.name()) == null,
                        "Function " + function.name() + " already exists");
            }
        }
        execution.setLibraries(others.put(library -> library.name().compareTo(name), loaded));
        return name;
    }

    private static String nameOf(String source) {
        require(source.startsWith("#!"), "Missing library metadata");
        require(source.contains("\n"), "Invalid library metadata");
        List<String> words = List.of(source.substring(0, source.indexOf('\n')).split("\\s+"));
        String name = null;
        for (String word : words.subList(1, words.size())) {
            require(
                    word.toLowerCase(Locale.ROOT).startsWith("name="),
                    "Invalid metadata value given: " + word);
            require(name == null, "Invalid metadata value, name argument was given multiple times");
            name = word.substring("name=".length()).replaceFirst("^([\"'])(\\w*)\\1$", "$2");
        }
        if (name == null) {
            throw CommandException.of("Library name was not given");
        }
        require(
                FunctionRegistrations.NAME.matcher(name).matches(),
                "Library" + FunctionRegistrations.INVALID_NAME);
        require(
                words.getFirst().equalsIgnoreCase("#!lua"),
                "Engine '" + words.getFirst().substring(2) + "' not found");
        return name;
    }

    static void require(boolean isValid, String error) {
        if (!isValid) {
            throw CommandException.of(error);
        }
    }
}
