package io.mainstay.cli;

import picocli.CommandLine.Command;
import picocli.CommandLine.Unmatched;

import java.util.ArrayList;
import java.util.List;

/// The `update` command of a resource that cannot be changed. Accepts any arguments, contacts no
/// node, and fails with its own description, which says what is fixed and what to do instead.
public abstract class ImmutableUpdateCommand extends AdminCommand {

    @SuppressWarnings("unused") // Its presence makes picocli accept the options of `create`.
    @Unmatched
    private List<String> ignored = new ArrayList<>();

    @Override
    protected final void prepare() {
        String description = getClass().getAnnotation(Command.class).description()[0];
        throw new CliException(
                ExitCode.USAGE,
                Character.toLowerCase(description.charAt(0)) + description.substring(1));
    }

    @Override
    protected final int run(AdminClient client) {
        throw new IllegalStateException("prepare() always fails");
    }
}
