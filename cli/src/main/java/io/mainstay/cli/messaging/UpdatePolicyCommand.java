package io.mainstay.cli.messaging;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ConditionalWriter;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.ListItemFinder;
import io.mainstay.cli.UpdateSupport;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// `mainstay policy update`
@Command(
        name = "update",
        description =
                "Changes a policy. Omitted settings and options are kept. Exit code 5 if it does not exist.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay policy update limits --definition max-length=5000 --unset message-ttl"
        })
final class UpdatePolicyCommand extends MessagingAdminCommand {

    @Parameters(index = "0", paramLabel = "POLICY", description = "Name of the policy.")
    private String name = "";

    @Option(
            names = "--pattern",
            paramLabel = "PATTERN",
            description = "Regular expression for queue and exchange names.")
    private @Nullable String pattern;

    @Option(
            names = "--definition",
            paramLabel = "KEY=VALUE",
            description = "Adds or changes one setting; may be repeated.")
    private Map<String, String> definition = new LinkedHashMap<>();

    @Option(
            names = "--unset",
            paramLabel = "KEY",
            description = "Removes one setting; may be repeated.")
    private List<String> unset = new ArrayList<>();

    @Option(
            names = "--apply-to",
            paramLabel = "WHAT",
            description = "queues, exchanges, all, classic_queues, quorum_queues or streams.")
    private @Nullable String applyTo;

    @Option(
            names = "--priority",
            paramLabel = "N",
            description = "If several policies match, the highest priority wins.")
    private @Nullable Integer priority;

    @Option(names = "--operator", description = "Changes the operator policy with this name.")
    private boolean operator;

    @Override
    protected int run(AdminClient client) {
        UpdateSupport.requireAny(
                "--pattern, --definition, --unset, --apply-to or --priority",
                pattern,
                definition,
                unset,
                applyTo,
                priority);
        String path = path("policies", name) + (operator ? "&operator=true" : "");
        Object response =
                ConditionalWriter.of(client, path, () -> findInList(client)).update(this::merge);
        printResult(response, "policy " + name + " updated");
        return ExitCode.OK;
    }

    private Object findInList(AdminClient client) {
        return ListItemFinder.find(
                client.get(path("policies")),
                (operator ? "operator policy " : "policy ") + name,
                item ->
                        name.equals(CliJson.member(item, "name"))
                                && Boolean.valueOf(operator)
                                        .equals(CliJson.member(item, "operator")));
    }

    private Object merge(@Nullable Object current) {
        Map<String, @Nullable Object> body = new LinkedHashMap<>();
        body.put("pattern", UpdateSupport.givenOrCurrent(pattern, current, "pattern"));
        body.put(
                "definition",
                UpdateSupport.mergeEntries(current, "definition", parseValues(definition), unset));
        body.put("applyTo", UpdateSupport.givenOrCurrent(applyTo, current, "applyTo"));
        body.put("priority", UpdateSupport.givenOrCurrent(priority, current, "priority"));
        body.put("operator", operator);
        return body;
    }
}
