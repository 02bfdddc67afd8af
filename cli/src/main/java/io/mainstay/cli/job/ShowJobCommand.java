package io.mainstay.cli.job;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.ListItemFinder;
import io.mainstay.cli.NamespaceOption;
import io.mainstay.cli.TextTable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Parameters;

/// `mainstay job show`
@Command(
        name = "show",
        description = "Shows one job.",
        footerHeading = "%nExamples:%n",
        footer = {"  mainstay job show nightly-report"})
final class ShowJobCommand extends AdminCommand {

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Parameters(index = "0", paramLabel = "JOB", description = "Name of the job.")
    private String name = "";

    /// Fetches a job; fails with "not found" if there is none.
    static Object find(AdminClient client, String name) {
        return ListItemFinder.find(
                client.get("/jobs"),
                "job " + name,
                item -> name.equals(CliJson.member(item, "name")));
    }

    @Override
    protected int run(AdminClient client) {
        Object found = find(client, name);
        show(found, () -> new TextTable("field", "value").addFlattened("", found));
        return ExitCode.OK;
    }
}
