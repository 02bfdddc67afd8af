package io.mainstay.cli.log;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.NamespaceOption;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.Map;

/// `mainstay acl open`
@Command(
        name = "open",
        description =
                "Opens a resource that 'mainstay acl closed' lists to all users, within the limits of their role and of other ACLs that match it.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay acl open orders",
            "  mainstay acl open billing- --resource group --pattern prefixed"
        })
final class OpenResourceCommand extends AdminCommand {

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Parameters(paramLabel = "NAME", description = "The name, the prefix or *, as it is listed.")
    private String name = "";

    @Option(
            names = "--resource",
            paramLabel = "TYPE",
            description = "topic, group or transactional_id (default: topic).")
    private String resource = "topic";

    @Option(
            names = "--pattern",
            paramLabel = "TYPE",
            description = "literal or prefixed (default: literal).")
    private String pattern = "literal";

    @Override
    protected int run(AdminClient client) {
        printResult(
                client.post(
                        "/messaging/acls/open",
                        Map.of("resource", resource, "pattern", pattern, "name", name)),
                "opened " + resource + " " + name + "; other ACLs that match it still apply");
        return ExitCode.OK;
    }
}
