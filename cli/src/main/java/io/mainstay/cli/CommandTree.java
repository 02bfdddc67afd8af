package io.mainstay.cli;

import picocli.CommandLine;

import java.util.ArrayList;
import java.util.HashMap;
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

    private final CommandLine root;
    private final List<String> arguments;
    private final Map<String, List<Subcommand>> extensions = new HashMap<>();

    /// @param arguments the command line, whose first words select the command; empty for all
    public CommandTree(CommandLine root, List<String> arguments) {
        this.root = root;
        this.arguments = arguments;
    }

    /// Gives a command that is added later further subcommands, from another module.
    public CommandTree extend(String name, Class<?>... subcommands) {
        extensions.put(name, annotated(subcommands));
        return this;
    }

    /// @param name must match the name in the annotation of `command`
    public CommandTree add(String name, Supplier<Object> command) {
        if (arguments.isEmpty() || arguments.getFirst().equals(name)) {
            CommandLine line = new CommandLine(command.get());
            List<Subcommand> subcommands = new ArrayList<>(subcommandsOf(line));
            subcommands.addAll(extensions.getOrDefault(name, List.of()));
            root.addSubcommand(name, line);
            addSubcommands(line, subcommands, 1);
        }
        return this;
    }

    /// Adds the subcommand that the argument at `index` names. If it names none, adds all of them,
    /// for the help and for suggestions.
    private void addSubcommands(CommandLine parent, List<Subcommand> subcommands, int index) {
        if (index < arguments.size()) {
            for (Subcommand subcommand : subcommands) {
                if (namesOf(subcommand).contains(arguments.get(index))) {
                    addSubcommand(parent, subcommand, index + 1);
                    return;
                }
            }
        }
        for (Subcommand subcommand : subcommands) {
            addSubcommand(parent, subcommand, arguments.size());
        }
    }

    private void addSubcommand(CommandLine parent, Subcommand subcommand, int nextIndex) {
        List<String> names = namesOf(subcommand);
        CommandLine child = subcommand.build();
        child.getCommandSpec().aliases(names.subList(1, names.size()).toArray(new String[0]));
        parent.addSubcommand(names.getFirst(), child);
        addSubcommands(child, subcommandsOf(child), nextIndex);
    }

    private static List<Subcommand> subcommandsOf(CommandLine parent) {
        Class<?> type = parent.getCommandSpec().userObject().getClass();
        if (CommandGroup.class.isAssignableFrom(type)) {
            return parent.<CommandGroup>getCommand().subcommands();
        }
        Subcommands declared = type.getAnnotation(Subcommands.class);
        return declared == null ? List.of() : annotated(declared.value());
    }

    private static List<Subcommand> annotated(Class<?>[] types) {
        List<Subcommand> subcommands = new ArrayList<>();
        for (Class<?> type : types) {
            subcommands.add(Subcommand.of(type));
        }
        return subcommands;
    }

    /// Returns the command's name, followed by its aliases.
    private static List<String> namesOf(Subcommand subcommand) {
        List<String> names = new ArrayList<>(subcommand.names());
        String alias = VERB_ALIASES.get(names.getFirst());
        if (alias != null) {
            names.add(1, alias);
        }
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
