package io.mainstay.cli.registry;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.ListOptions;
import io.mainstay.cli.QuantityFormatter;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;

/// `mainstay registry instances`
@Command(
        name = "list",
        aliases = "instances",
        description =
                "Lists the instances of one service or of all, with their last heartbeat and remaining lease.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay registry instances ORDER",
            "  mainstay registry instances --status DOWN,OUT_OF_SERVICE",
            "  mainstay registry instances ORDER --watch",
            "  mainstay registry instances ORDER -o json"
        })
final class ListInstancesCommand extends RegistryAdminCommand {

    @Mixin private ListOptions listing = new ListOptions();

    @Parameters(
            arity = "0..1",
            paramLabel = "SERVICE",
            description = "Name of the service, case-insensitive (default: all).")
    private String service = "";

    @Option(
            names = "--status",
            paramLabel = "STATUS",
            split = ",",
            description =
                    "Only instances with these statuses, comma-separated: ${COMPLETION-CANDIDATES}.")
    private Set<Status> statuses = Set.of();

    enum Status {
        UP,
        DOWN,
        STARTING,
        OUT_OF_SERVICE,
        UNKNOWN
    }

    @Override
    protected int run(AdminClient client) {
        Object response =
                service.isEmpty()
                        ? listAllServices(client)
                        : Map.of("items", matchingInstances(client, service));
        show(response, () -> table(response));
        return ExitCode.OK;
    }

    private Object listAllServices(AdminClient client) {
        List<Object> all = new ArrayList<>();
        for (Object one : CliJson.list(client.get(servicesPath()), "items")) {
            try {
                all.addAll(
                        matchingInstances(client, String.valueOf(CliJson.member(one, "service"))));
            } catch (CliException failure) {
                // The service's last instance may have deregistered in the meantime.
                if (failure.exitCode() != ExitCode.NOT_FOUND) {
                    throw failure;
                }
            }
        }
        return Map.of("items", all);
    }

    private List<Object> matchingInstances(AdminClient client, String serviceName) {
        List<Object> matching = new ArrayList<>();
        for (Object instance : CliJson.list(client.get(service(serviceName)), "items")) {
            String status = String.valueOf(CliJson.member(instance, "status"));
            if (statuses.isEmpty()
                    || statuses.stream().anyMatch(each -> each.name().equals(status))) {
                matching.add(instance);
            }
        }
        return matching;
    }

    private TextTable table(@Nullable Object response) {
        List<String> titles =
                new ArrayList<>(
                        List.of(
                                "instance",
                                "status",
                                "host",
                                "port",
                                "last heartbeat",
                                "lease left",
                                "held"));
        if (service.isEmpty()) {
            titles.addFirst("service");
        }
        TextTable table = new TextTable(titles.toArray(String[]::new));
        for (Object instance : CliJson.list(response, "items")) {
            List<@Nullable Object> row = new ArrayList<>();
            if (service.isEmpty()) {
                row.add(CliJson.member(instance, "service"));
            }
            Collections.addAll(
                    row,
                    CliJson.member(instance, "instanceId"),
                    CliJson.member(instance, "status"),
                    CliJson.member(instance, "host"),
                    CliJson.member(instance, "port"),
                    millis(CliJson.member(instance, "lastBeatAgeMs")),
                    millis(CliJson.member(instance, "leaseLeftMs")),
                    CliJson.member(instance, "held"));
            table.row(row.toArray());
        }
        return table;
    }

    private static @Nullable String millis(@Nullable Object value) {
        return value instanceof Number ms ? QuantityFormatter.millis(ms.longValue()) : null;
    }
}
