package io.mainstay.cli.log;

import io.mainstay.cli.CommandGroup;
import io.mainstay.cli.Subcommand;
import io.mainstay.cli.resource.Resource;
import io.mainstay.cli.resource.Resource.Scope;

import picocli.CommandLine.Command;

import java.util.List;

/// `mainstay acl`
@Command(
        name = "acl",
        description =
                "Lists and opens the topics, groups and transactional ids that have lost their last ALLOW. Change ACLs with kafka-acls.sh or in the console.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay acl closed", "  mainstay acl open orders"})
public final class AclCli extends CommandGroup {

    @Override
    protected List<Subcommand> subcommands() {
        return List.of(
                Resource.at("/messaging/acls/closed", Scope.NAMESPACE)
                        .list(
                                "Lists the resources that have lost their last ALLOW. They stay closed until they are opened.",
                                "acl closed",
                                "resource",
                                "pattern",
                                "name")
                        .named("closed"),
                Subcommand.of(OpenResourceCommand.class));
    }
}
