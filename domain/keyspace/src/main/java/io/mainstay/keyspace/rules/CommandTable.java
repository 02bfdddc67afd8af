package io.mainstay.keyspace.rules;

import io.mainstay.common.Check;
import io.mainstay.keyspace.api.CommandFlag;
import io.mainstay.keyspace.api.CommandSpec;
import io.mainstay.keyspace.api.KeyPositions;
import io.mainstay.keyspace.api.Reply;

import org.jspecify.annotations.Nullable;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;

/// The commands by name. It is filled once, before it is shared.
public final class CommandTable {

    private static final int MAX_QUOTED_CHARACTERS = 128;

    // All keyed by names in upper case.
    private final Map<String, CommandSpec> commands = new HashMap<>();
    private final Set<String> containers = new HashSet<>();
    private final Set<String> unsupported = new HashSet<>();

    private String family = "";

    /// Sets the family of the commands that are added next.
    public void family(String name) {
        family = name;
    }

    /// Adds a command; see [CommandSpec] for the parameters.
    public void add(
            String name,
            int arity,
            KeyPositions keys,
            CommandHandler handler,
            CommandFlag... flags) {
        Set<CommandFlag> flagSet = EnumSet.noneOf(CommandFlag.class);
        Collections.addAll(flagSet, flags);
        String upper = name.toUpperCase(Locale.ROOT);
        Check.that(!commands.containsKey(upper), "duplicate command %s", name);
        commands.put(upper, new CommandSpec(name, family, arity, keys, flagSet, handler));
        if (upper.contains("|")) {
            containers.add(upper.substring(0, upper.indexOf('|')));
        }
    }

    /// Adds commands that are rejected by name, separated by white space.
    public void addUnsupported(String names) {
        Collections.addAll(unsupported, names.strip().toUpperCase(Locale.ROOT).split("\\s+"));
    }

    /// Adds the subcommand HELP, which lists the subcommands that were added before.
    public void addHelp(String container) {
        String upper = container.toUpperCase(Locale.ROOT);
        List<Reply> lines = new ArrayList<>();
        lines.add(new Reply.Status(upper + " <subcommand> [<arg> ...]. Subcommands are:"));
        for (String name : new TreeSet<>(commands.keySet())) {
            if (name.startsWith(upper + "|")) {
                lines.add(new Reply.Status(name.substring(upper.length() + 1)));
            }
        }
        add(container + "|help", 2, KeyPositions.NONE, (_, _) -> new Reply.Array(lines));
    }

    public List<CommandSpec> all() {
        return commands.values().stream().sorted(Comparator.comparing(CommandSpec::name)).toList();
    }

    public @Nullable CommandSpec find(byte[][] args) {
        CommandSpec spec = commands.get(fullName(new Arguments(args)));
        return spec != null && spec.acceptsArgumentCount(args.length) ? spec : null;
    }

    public Reply.Failure rejection(byte[][] raw) {
        Arguments args = new Arguments(raw);
        String name = fullName(args);
        if (commands.containsKey(name) || containers.contains(name)) {
            return CommandException.wrongArity(name.toLowerCase(Locale.ROOT)).reply();
        }
        if (unsupported.contains(name)) {
            // Clients detect a missing feature by the words "unknown command".
            return new Reply.Failure(
                    "ERR unknown command '"
                            + name.replace('|', ' ')
                            + "': not supported by Mainstay");
        }
        if (name.contains("|")) {
            return new Reply.Failure(
                    "ERR unknown subcommand '"
                            + args.excerpt(1)
                            + "'. Try "
                            + args.option(0)
                            + " HELP.");
        }
        StringBuilder quoted = new StringBuilder();
        for (int i = 1; args.has(i) && quoted.length() < MAX_QUOTED_CHARACTERS; i++) {
            quoted.append('\'').append(args.excerpt(i)).append("' ");
        }
        return new Reply.Failure(
                "ERR unknown command '"
                        + (args.has(0) ? args.excerpt(0) : "")
                        + "', with args beginning with: "
                        + quoted);
    }

    private String fullName(Arguments args) {
        String name = args.has(0) ? args.option(0) : "";
        if (name.indexOf('|') >= 0) {
            return "";
        }
        return args.has(1) && containers.contains(name) ? name + "|" + args.option(1) : name;
    }
}
