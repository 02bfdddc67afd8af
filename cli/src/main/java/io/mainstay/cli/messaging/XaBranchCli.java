package io.mainstay.cli.messaging;

import io.mainstay.cli.CommandGroup;
import io.mainstay.cli.Subcommand;
import io.mainstay.cli.resource.Resource;

import picocli.CommandLine.Command;

import java.util.List;

/// `mainstay jms xa`
@Command(
        name = "xa",
        description = "Manages unfinished XA branches.",
        synopsisSubcommandLabel = "COMMAND",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay jms xa list"})
public final class XaBranchCli extends CommandGroup {
    private static final Resource RESOURCE =
            Resource.named("XA branch", "/messaging/jms/xa", Resource.Scope.VHOST, "BRANCH");

    @Override
    protected List<Subcommand> subcommands() {
        return List.of(
                RESOURCE.list(
                        "Lists unfinished XA branches.",
                        "jms xa list",
                        "branch=name",
                        "state",
                        "user",
                        "xid"),
                RESOURCE.foundInList().show("Shows an XA branch.", "jms xa show 5f0c2a9e41d7b863"),
                RESOURCE.post(
                                "Commits a prepared branch whose transaction manager will not return.",
                                "jms xa commit 5f0c2a9e41d7b863",
                                List.of())
                        .printing("XA branch {name} committed")
                        .named("commit"),
                RESOURCE.delete(
                                "Rolls back a branch whose transaction manager will not return.",
                                "jms xa rollback 5f0c2a9e41d7b863 --yes")
                        .confirming(
                                "This rolls back XA branch {name}, even if other resources have committed.")
                        .printing("XA branch {name} rolled back")
                        .named("rollback"));
    }
}
