package io.mainstay.cli.registry;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.ListOptions;
import io.mainstay.cli.TextTable;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// `mainstay registry services`
@Command(
        name = "services",
        description = "Lists the services with their instance counts.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay registry services",
            "  mainstay registry services --away --watch",
            "  mainstay registry services -o json"
        })
final class ListServicesCommand extends RegistryAdminCommand {

    @Mixin private ListOptions listing = new ListOptions();

    @Option(names = "--away", description = "Only services with instances that are not UP.")
    private boolean notUp;

    @Override
    protected int run(AdminClient client) {
        Object response = client.get(servicesPath());
        if (notUp) {
            response = Map.of("items", withInstancesNotUp(response));
        }
        show(response);
        return ExitCode.OK;
    }

    private static List<Object> withInstancesNotUp(@Nullable Object response) {
        List<Object> notUp = new ArrayList<>();
        for (Object service : CliJson.list(response, "items")) {
            if (!Objects.equals(
                    CliJson.member(service, "up"), CliJson.member(service, "instances"))) {
                notUp.add(service);
            }
        }
        return notUp;
    }

    private void show(@Nullable Object response) {
        show(response, () -> table(response));
    }

    private static TextTable table(@Nullable Object response) {
        TextTable table = new TextTable("service", "instances", "up", "revision");
        for (Object service : CliJson.list(response, "items")) {
            table.row(
                    CliJson.member(service, "service"),
                    CliJson.member(service, "instances"),
                    CliJson.member(service, "up"),
                    CliJson.member(service, "revision"));
        }
        return table;
    }
}
