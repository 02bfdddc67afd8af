package io.mainstay.cli.transactions;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.NamespaceOption;
import io.mainstay.cli.QuantityFormatter;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.Map;

/// `mainstay transaction retry`
@Command(
        name = "retry",
        description =
                "Retries the waiting branch calls of a transaction immediately, including parked ones.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay transaction retry order-4711",
            "  mainstay transaction retry --all      after a service outage"
        })
final class RetryTransactionCommand extends AdminCommand {

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "GID",
            description = "Global transaction id.")
    private String gid = "";

    @Option(names = "--all", description = "Retries all stalled transactions, up to 1000 per run.")
    private boolean all;

    @Override
    protected int run(AdminClient client) {
        if (all == !gid.isEmpty()) {
            throw new CliException(ExitCode.USAGE, "specify either a transaction or --all");
        }
        if (!all) {
            Object response = retry(client, gid);
            printResult(response, "retrying the waiting calls of " + gid + " now");
            return ExitCode.OK;
        }
        int count = 0;
        for (Object each :
                CliJson.list(client.get("/transactions?state=held_up&limit=1000"), "items")) {
            try {
                retry(client, String.valueOf(CliJson.member(each, "gid")));
                count++;
            } catch (CliException failure) {
                if (failure.exitCode() != ExitCode.CONFLICT
                        && failure.exitCode() != ExitCode.NOT_FOUND) {
                    throw failure;
                }
                // The transaction has made progress in the meantime.
            }
        }
        printResult(
                Map.of("retried", count),
                QuantityFormatter.plural(count, "transaction") + " retried");
        return ExitCode.OK;
    }

    private static @Nullable Object retry(AdminClient client, String gid) {
        return client.post("/transactions/" + AdminClient.encodeSegment(gid) + "/retry", Map.of());
    }
}
