package io.mainstay.cli;

import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/// Base class for a command that resolves many transactions or jobs that a restore has parked.
public abstract class ResolveCommand extends AdminCommand {

    /// The limit of the admin API.
    private static final int MAX_NAMES = 1_000;

    @Mixin private NamespaceOption namespace = new NamespaceOption();

    @Option(
            names = "--all",
            description = "Resolves all that a restore has parked in the namespace.")
    private boolean all;

    @Option(
            names = {"-y", "--yes"},
            description = "Skips the confirmation prompt of --all.")
    private boolean yes;

    /// Returns the names for `--all`.
    protected abstract List<String> listParked(AdminClient client);

    /// @param noun such as `job`; its plural is the resource of the admin API
    /// @param fields the request's fields besides the names, with its `action`
    protected final int resolve(
            AdminClient client, String noun, List<String> given, Map<String, String> fields) {
        if (all == !given.isEmpty()) {
            throw new CliException(ExitCode.USAGE, "specify either " + noun + "s or --all");
        }
        List<String> names = all ? listParked(client) : given;
        if (all && !names.isEmpty()) {
            confirm(
                    yes,
                    "Resolve %s with '%s'?"
                            .formatted(
                                    QuantityFormatter.plural(names.size(), noun),
                                    fields.get("action")));
        }
        List<Object> resolved = new ArrayList<>();
        List<Object> unresolved = new ArrayList<>();
        for (int from = 0; from < names.size(); from += MAX_NAMES) {
            Map<String, Object> body = new LinkedHashMap<>(fields);
            body.put("names", names.subList(from, Math.min(names.size(), from + MAX_NAMES)));
            Object response = client.post("/" + noun + "s/resolve", body);
            resolved.addAll(CliJson.list(response, "resolved"));
            unresolved.addAll(CliJson.list(response, "unresolved"));
        }
        printResult(
                Map.of("resolved", resolved, "unresolved", unresolved),
                QuantityFormatter.plural(resolved.size(), noun) + " resolved");
        for (Object each : unresolved) {
            err().println(
                            "mainstay: %s was not resolved: %s"
                                    .formatted(
                                            TextTable.printableMessage(
                                                    CliJson.member(each, "name")),
                                            TextTable.printableMessage(
                                                    CliJson.member(each, "reason"))));
        }
        return unresolved.isEmpty() ? ExitCode.OK : ExitCode.CONFLICT;
    }
}
