package io.mainstay.cli.transactions;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ResolveCommand;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/// `mainstay transaction resolve`
@Command(
        name = "resolve",
        description =
                "Commits or compensates transactions that a restore has parked. Exit code 6 if any is not resolved.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay transaction resolve commit order-4711 order-4712 --reason \"paid\"",
            "  mainstay transaction resolve compensate --all --reason \"not in the ledger\" --yes"
        })
final class ResolveTransactionsCommand extends ResolveCommand {

    @Parameters(
            index = "0",
            paramLabel = "ACTION",
            description = "commit, which resumes a saga or workflow, or compensate.")
    private String action = "";

    @Parameters(index = "1..*", paramLabel = "GID", description = "Global transaction ids.")
    private List<String> gids = new ArrayList<>();

    @Option(
            names = "--reason",
            paramLabel = "TEXT",
            required = true,
            description = "Reason, recorded with each transaction.")
    private String reason = "";

    @Override
    protected int run(AdminClient client) {
        return resolve(client, "transaction", gids, Map.of("action", action, "reason", reason));
    }

    @Override
    protected List<String> listParked(AdminClient client) {
        List<String> found = new ArrayList<>();
        Object after = "";
        while (after instanceof String cursor) {
            Object page =
                    client.get(
                            "/transactions?state=parked&limit=1000&after="
                                    + AdminClient.encodeSegment(cursor));
            for (Object each : CliJson.list(page, "items")) {
                if (Boolean.TRUE.equals(CliJson.member(each, "inDoubt"))) {
                    found.add(String.valueOf(CliJson.member(each, "gid")));
                }
            }
            after = CliJson.member(page, "next");
        }
        return found;
    }
}
