package io.mainstay.cli;

import picocli.CommandLine;
import picocli.CommandLine.Command;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// Registers subcommands on the root command: either all, or only the invoked one. Introspecting
/// the options of all commands takes longer than most commands run.
///
/// Resources share the verbs `list`, `show`, `create`, `update` and `delete`. This class adds their
/// aliases, so a command declares only its further names.
public final class CommandTree {

    private static final Map<String, String> VERB_ALIASES =
            Map.of("list", "ls", "show", "describe", "create", "add", "delete", "remove");

    /// The commands whose arguments are record data, in which picocli must not expand `@file`.
    private static final List<String> LITERAL_COMMANDS =
            List.of("topic produce ", "topic consume ", "topic tail ");

    private final CommandLine root;
    private final List<String> arguments;

    /// @param arguments the command line, whose first words select the command; empty for all
    public CommandTree(CommandLine root, List<String> arguments) {
        this.root = root;
        this.arguments = arguments;
        root.setExpandAtFiles(
                LITERAL_COMMANDS.stream().noneMatch(String.join(" ", arguments)::startsWith));
    }

    /// @param name must match the name in the annotation of `command`
    /// @param extraSubcommands subcommands from another module, after those in [Subcommands]
    public CommandTree add(String name, Supplier<Object> command, Class<?>... extraSubcommands) {
        if (arguments.isEmpty() || arguments.getFirst().equals(name)) {
            Object created = command.get();
            List<Class<?>> subcommands = subcommandsOf(created.getClass());
            subcommands.addAll(List.of(extraSubcommands));
            CommandLine line = new CommandLine(created);
            root.addSubcommand(name, line);
            addSubcommands(line, subcommands, 1);
        }
        return this;
    }

    /// Adds the subcommand that the argument at `index` names. If it names none, adds all of them,
    /// for the help and for suggestions.
    private void addSubcommands(CommandLine parent, List<Class<?>> types, int index) {
        if (index < arguments.size()) {
            for (Class<?> type : types) {
                if (namesOf(type).contains(arguments.get(index))) {
                    addSubcommand(parent, type, index + 1);
                    return;
                }
            }
        }
        for (Class<?> type : types) {
            addSubcommand(parent, type, arguments.size());
        }
    }

    private void addSubcommand(CommandLine parent, Class<?> type, int nextIndex) {
        List<String> names = namesOf(type);
        CommandLine child = new CommandLine(type);
        child.getCommandSpec().aliases(names.subList(1, names.size()).toArray(new String[0]));
        parent.addSubcommand(names.getFirst(), child);
        addSubcommands(child, subcommandsOf(type), nextIndex);
    }

    private static List<Class<?>> subcommandsOf(Class<?> type) {
        Subcommands declared = type.getAnnotation(Subcommands.class);
        return declared == null ? new ArrayList<>() : new ArrayList<>(List.of(declared.value()));
    }

    /// Returns the command's name, followed by its aliases.
    private static List<String> namesOf(Class<?> type) {
        Command command = type.getAnnotation(Command.class);
        List<String> names = new ArrayList<>(List.of(command.name()));
        String alias = VERB_ALIASES.get(command.name());
        if (alias != null) {
            names.add(alias);
        }
        names.addAll(List.of(command.aliases()));
        return names;
    }

    /// Whether no command matched the first argument.
    public boolean isEmpty() {
        return root.getSubcommands().isEmpty();
    }

    public CommandLine root() {
        return root;
    }
}
