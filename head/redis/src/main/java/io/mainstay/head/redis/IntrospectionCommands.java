package io.mainstay.head.redis;

import io.mainstay.keyspace.api.CommandFlag;
import io.mainstay.keyspace.api.CommandSpec;
import io.mainstay.keyspace.api.KeyPositions;
import io.mainstay.keyspace.api.RedisCommands;
import io.mainstay.keyspace.api.Reply;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;

/// `COMMAND` and its subcommands, from which cluster clients learn the positions of keys.
final class IntrospectionCommands {
    private static final Map<CommandFlag, String> FLAG_NAMES =
            Map.of(
                    CommandFlag.WRITE,
                    "write",
                    CommandFlag.DENY_OOM,
                    "denyoom",
                    CommandFlag.FAST,
                    "fast",
                    CommandFlag.BLOCKING,
                    "blocking",
                    CommandFlag.NO_SCRIPT,
                    "noscript",
                    CommandFlag.PUBSUB,
                    "pubsub");
    private static final Reply EMPTY_SET = new Reply.SetOf(List.of());
    private static final int MAX_NAMES = 1_000;

    private record Description(int arity, List<String> flags, KeyPositions keys) {}

    /// By name, with subcommands as `client|list`.
    private final SortedMap<String, Description> commands = new TreeMap<>();

    private IntrospectionCommands() {}

    /// Call after all other commands are registered.
    static void register(CommandRouter router) {
        IntrospectionCommands table = new IntrospectionCommands();
        router.add("command", -1, (_, _) -> table.describe(table.topLevelNames()));
        router.add(
                "command|info",
                -2,
                (_, args) ->
                        table.describe(
                                args.length == 2
                                        ? table.topLevelNames()
                                        : Replies.from(args, 2).stream()
                                                .map(Replies::keyword)
                                                .toList()));
        router.add("command|count", 2, (_, _) -> Reply.of(table.topLevelNames().size()));
        router.add("command|list", 2, (_, _) -> Replies.array(table.commands.keySet().toArray()));
        router.add(
                "command|getkeys", -3, (_, args) -> keys(Arrays.copyOfRange(args, 2, args.length)));
        router.serverCommands()
                .forEach(command -> table.add(command.name(), descriptionOf(command)));
        CommandRouter.TRANSACTION_COMMANDS.forEach(
                (name, arity) ->
                        table.add(
                                name,
                                new Description(
                                        arity,
                                        List.of("noscript"),
                                        name.equals("watch")
                                                ? KeyPositions.ALL
                                                : KeyPositions.NONE)));
        RedisCommands.all()
                .forEach(
                        spec ->
                                table.add(
                                        spec.name(),
                                        new Description(spec.arity(), flags(spec), spec.keys())));
    }

    private static Description descriptionOf(ServerCommand command) {
        return new Description(
                command.arity(),
                command.name().endsWith("subscribe")
                        ? List.of("pubsub", "noscript")
                        : List.of("noscript"),
                command.name().matches("s(un)?subscribe") ? KeyPositions.ALL : KeyPositions.NONE);
    }

    private void add(String name, Description description) {
        commands.put(name, description);
        commands.putIfAbsent(
                name.split("\\|", -1)[0], new Description(-2, List.of(), KeyPositions.NONE));
    }

    private static List<String> flags(CommandSpec spec) {
        List<String> flags = new ArrayList<>();
        if (spec.isRead()) {
            flags.add("readonly");
        }
        spec.flags().stream()
                .sorted()
                .map(FLAG_NAMES::get)
                .filter(Objects::nonNull)
                .forEach(flags::add);
        if (spec.keys().countAt() != 0) {
            flags.add("movablekeys");
        }
        return flags;
    }

    private List<String> topLevelNames() {
        return commands.keySet().stream().filter(name -> !name.contains("|")).toList();
    }

    private Reply describe(Collection<String> names) {
        return names.size() > MAX_NAMES
                ? Replies.error("COMMAND INFO accepts at most " + MAX_NAMES + " names")
                : new Reply.Array(names.stream().map(this::describe).toList());
    }

    private Reply describe(String name) {
        Description command = commands.get(name);
        if (command == null) {
            return Reply.NULL;
        }
        // The empty sets are ACL categories, tips and key specifications.
        return Replies.array(
                name,
                command.arity,
                new Reply.SetOf(command.flags.stream().<Reply>map(Reply.Status::new).toList()),
                command.keys.first(),
                command.keys.last(),
                command.keys.step(),
                EMPTY_SET,
                EMPTY_SET,
                EMPTY_SET,
                describe(commands.subMap(name + "|", name + "|~").keySet()));
    }

    private static Reply keys(byte[][] command) {
        CommandSpec spec = RedisCommands.find(command);
        if (spec == null) {
            return Replies.error("Invalid arguments specified for command");
        }
        List<byte[]> keys = spec.keys().keysOf(command);
        boolean runsScript = spec.family().equals("scripting") && spec.keys().countAt() > 0;
        return keys.isEmpty() && !runsScript
                ? Replies.error("The command has no key arguments")
                : new Reply.Array(keys.stream().map(Reply::bulk).toList());
    }
}
