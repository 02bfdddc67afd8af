package io.mainstay.cli.messaging;

import io.mainstay.cli.CommandGroup;
import io.mainstay.cli.Subcommand;
import io.mainstay.cli.resource.Resource;
import io.mainstay.cli.resource.Resource.Scope;

import picocli.CommandLine.Command;

import java.util.List;

/// `mainstay policy`
@Command(
        name = "policy",
        description = "Manages policies for queues and exchanges.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay policy list"})
public final class PolicyCli extends CommandGroup {

    private static final Resource POLICY =
            Resource.named("policy", "/messaging/policies", Scope.VHOST, "POLICY");

    @Override
    protected List<Subcommand> subcommands() {
        return List.of(
                POLICY.list(
                        "Lists the policies of a virtual host, including operator policies.",
                        "policy list",
                        "policy=name",
                        "pattern",
                        "applies to=applyTo",
                        "priority",
                        "operator"),
                Subcommand.of(ShowPolicyCommand.class),
                Subcommand.of(CreatePolicyCommand.class),
                Subcommand.of(UpdatePolicyCommand.class),
                POLICY.delete("Deletes a policy.", "policy delete limits --yes")
                        .flag(
                                "--operator",
                                "operator",
                                "Deletes the operator policy with this name.")
                        .confirming("This deletes policy %s."));
    }
}
