package io.mainstay.cli.resource;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliException;
import io.mainstay.cli.ExitCode;

import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Unmatched;

import java.util.ArrayList;
import java.util.List;

/// The `update` of a resource that cannot be changed. Accepts any arguments, contacts no node, and
/// fails with its own description.
final class ImmutableUpdateVerb extends ResourceVerb {

    @SuppressWarnings("unused") // Its presence makes picocli accept the options of `create`.
    @Unmatched
    private List<String> ignored = new ArrayList<>();

    ImmutableUpdateVerb(Resource resource, String description, String example) {
        super(resource, "update", description, example);
    }

    @Override
    public List<String> apiNames() {
        return List.of();
    }

    @Override
    void declare(CommandSpec spec) {
        // It has no arguments of its own.
    }

    @Override
    protected void prepare() {
        throw new CliException(
                ExitCode.USAGE,
                Character.toLowerCase(description.charAt(0)) + description.substring(1));
    }

    @Override
    protected int run(AdminClient client) {
        throw new IllegalStateException("prepare() always fails");
    }
}
