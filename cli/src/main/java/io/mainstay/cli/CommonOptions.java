package io.mainstay.cli;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine;
import picocli.CommandLine.Model.OptionSpec;

import java.lang.reflect.Field;
import java.util.List;

/// The sets of options that many commands share. Only `mainstay --help` describes them.
public enum CommonOptions {
    CONNECTION("Connection", ServerOptions.class),
    OUTPUT("Output", AdminCommand.class),
    LIST("List", ListOptions.class);

    private final String title;
    private final Class<?> declaringClass;

    CommonOptions(String title, Class<?> declaringClass) {
        this.title = title;
        this.declaringClass = declaringClass;
    }

    public String title() {
        return title;
    }

    /// Returns the set that an option belongs to; null for `--help` and for a command's own option.
    static @Nullable CommonOptions of(OptionSpec option) {
        if (!option.usageHelp() && option.userObject() instanceof Field field) {
            for (CommonOptions set : values()) {
                if (set.declaringClass == field.getDeclaringClass()) {
                    return set;
                }
            }
        }
        return null;
    }

    /// Returns the options of this set, from the first command in the tree that has them.
    public List<OptionSpec> optionsIn(CommandLine tree) {
        List<OptionSpec> options =
                tree.getCommandSpec().options().stream()
                        .filter(option -> of(option) == this)
                        .toList();
        for (CommandLine child : tree.getSubcommands().values()) {
            if (options.isEmpty()) {
                options = optionsIn(child);
            }
        }
        return options;
    }
}
