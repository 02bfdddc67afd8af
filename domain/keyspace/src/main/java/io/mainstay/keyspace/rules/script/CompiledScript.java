package io.mainstay.keyspace.rules.script;

import io.mainstay.keyspace.api.Bytes;
import io.mainstay.keyspace.rules.CommandException;
import io.mainstay.lua.compiler.LuaCompiler;
import io.mainstay.lua.compiler.LuaPrototype;
import io.mainstay.lua.compiler.LuaSyntaxException;

import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;

/// A script, with the flags from a first line such as `#!lua flags=no-writes`.
record CompiledScript(
        String sha, byte[] source, LuaPrototype code, boolean hasShebang, Set<String> flags) {

    private static final int MAX_SOURCE_BYTES = 1 << 20;

    /// No replica is stale, and a split namespace rejects the keys of other slots despite the last flag.
    static final Set<String> FLAGS =
            Set.of("no-writes", "allow-oom", "allow-stale", "no-cluster", "allow-cross-slot-keys");

    /// Compiles a function library, whose first line the caller has checked.
    static CompiledScript compileLibrary(String sha, byte[] source) {
        requireSize(source);
        String text = Bytes.latin1(source);
        try {
            return new CompiledScript(
                    sha,
                    source,
                    LuaCompiler.compile(text.substring(text.indexOf('\n')), "user_function"),
                    true,
                    Set.of());
        } catch (LuaSyntaxException e) {
            throw CommandException.of("Error compiling function: " + e.getMessage());
        }
    }

    static void requireSize(byte[] source) {
        if (source.length > MAX_SOURCE_BYTES) {
            throw CommandException.of(
                    "script has " + source.length + " bytes (allowed: " + MAX_SOURCE_BYTES + ")");
        }
    }

    static CompiledScript compile(String sha, byte[] source) {
        requireSize(source);
        String text = Bytes.latin1(source);
        int start = text.startsWith("#!") ? text.indexOf('\n') : 0;
        if (start < 0) {
            throw CommandException.of("Invalid script shebang");
        }
        Set<String> flags = start > 0 ? parseShebang(text.substring(0, start)) : Set.of();
        try {
            return new CompiledScript(
                    sha,
                    source,
                    LuaCompiler.compile(text.substring(start), "user_script"),
                    start > 0,
                    flags);
        } catch (LuaSyntaxException e) {
            throw CommandException.of("Error compiling script (new function): " + e.getMessage());
        }
    }

    static String sha1(byte[] bytes) {
        try {
            return HexFormat.of().formatHex(MessageDigest.getInstance("SHA-1").digest(bytes));
        } catch (NoSuchAlgorithmException e) {
            // Not an error reply, which would differ from that of the other replicas.
            throw new AssertionError("Every JDK has SHA-1", e);
        }
    }

    boolean declaresNoWrites() {
        return flags.contains("no-writes");
    }

    boolean allowsOutOfMemory() {
        return flags.contains("allow-oom");
    }

    /// Returns the estimated heap size.
    long bytes() {
        return 512 + source.length + code.bytes();
    }

    private static Set<String> parseShebang(String line) {
        List<String> words = List.of(line.split("\\s+"));
        if (!words.getFirst().equalsIgnoreCase("#!lua")) {
            throw CommandException.of("Unexpected engine in script shebang: " + words.getFirst());
        }
        Set<String> flags = new HashSet<>();
        for (String option : words.subList(1, words.size())) {
            if (!option.startsWith("flags=")) {
                throw CommandException.of("Unknown lua shebang option: " + option);
            }
            String list = option.substring("flags=".length());
            for (String flag : list.isEmpty() ? new String[0] : list.split(",", -1)) {
                if (!FLAGS.contains(flag)) {
                    throw CommandException.of("Unexpected flag in script shebang: " + flag);
                }
                flags.add(flag);
            }
        }
        return Set.copyOf(flags);
    }
}
