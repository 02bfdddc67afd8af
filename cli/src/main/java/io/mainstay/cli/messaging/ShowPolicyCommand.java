package io.mainstay.cli.messaging;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.ListItemFinder;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/// `mainstay policy show`
@Command(
        name = "show",
        description = "Shows one policy with its definition.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay policy show short-queues"})
final class ShowPolicyCommand extends MessagingAdminCommand {

    @Parameters(index = "0", paramLabel = "POLICY", description = "Name of the policy.")
    private String name = "";

    @Option(names = "--operator", description = "Shows the operator policy with this name.")
    private boolean operator;

    @Override
    protected int run(AdminClient client) {
        Object policy = find(client.get(path("policies")), name, operator);
        show(policy, () -> new TextTable("field", "value").addFlattened("", policy));
        return ExitCode.OK;
    }

    /// Finds a policy in the list response. An operator policy may share its name with a policy.
    static Object find(@Nullable Object policies, String name, boolean operator) {
        return ListItemFinder.find(
                policies,
                (operator ? "operator policy " : "policy ") + name,
                item ->
                        name.equals(CliJson.member(item, "name"))
                                && Boolean.valueOf(operator)
                                        .equals(CliJson.member(item, "operator")));
    }
}
