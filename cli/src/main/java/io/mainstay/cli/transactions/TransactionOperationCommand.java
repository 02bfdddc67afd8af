package io.mainstay.cli.transactions;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.AdminCommand;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.NamespaceOption;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.LinkedHashMap;
import java.util.Map;

/// Base class for an operator's intervention in one global (cross-service) transaction, such as a
/// retry. Requires a reason.
abstract class TransactionOperationCommand extends AdminCommand {

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Parameters(index = "0", paramLabel = "GID", description = "Global transaction id.")
    private String gid = "";

    @Option(
            names = "--reason",
            paramLabel = "TEXT",
            required = true,
            description = "Reason, recorded with the transaction.")
    private String reason = "";

    /// @param operation the last segment of the admin API path
    /// @param extraFields request fields in addition to the reason
    final int operate(AdminClient client, String operation, Map<String, String> extraFields) {
        Map<String, Object> body = new LinkedHashMap<>(extraFields);
        body.put("reason", reason);
        Object response =
                client.post(
                        "/transactions/" + AdminClient.encodeSegment(gid) + "/" + operation, body);
        printResult(response, gid + " is " + CliJson.member(response, "status"));
        return ExitCode.OK;
    }
}
