package io.mainstay.cli;

import picocli.CommandLine;
import picocli.CommandLine.Command;

import java.util.ArrayList;
import java.util.List;

/// A subcommand that is not built yet. [CommandTree] builds only the invoked one.
public interface Subcommand {

    /// Returns its name, followed by its own aliases.
    List<String> names();

    CommandLine build();

    /// Returns the subcommand that an annotated class implements.
    static Subcommand of(Class<?> type) {
        return new Subcommand() {
            @Override
            public List<String> names() {
                Command command = type.getAnnotation(Command.class);
                List<String> names = new ArrayList<>(List.of(command.name()));
                names.addAll(List.of(command.aliases()));
                return names;
            }

            @Override
            public CommandLine build() {
                return new CommandLine(type);
            }
        };
    }
}
