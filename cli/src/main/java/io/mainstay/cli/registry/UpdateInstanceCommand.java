package io.mainstay.cli.registry;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliException;
import io.mainstay.cli.CliJson;
import io.mainstay.cli.ConditionalWriter;
import io.mainstay.cli.ExitCode;
import io.mainstay.cli.UpdateSupport;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/// `mainstay registry update`
@Command(
        name = "update",
        description =
                "Changes an instance that 'create' or 'register' added, and restarts its lease. Omitted options and overrides are kept. Exit code 5 if it does not exist, 6 if it registers itself.",
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay registry update BILLING old-mainframe --port 8443 --metadata version=8"
        })
final class UpdateInstanceCommand extends RegistryAdminCommand {

    /// The admin API sets the heartbeat interval to the lease duration, up to this limit.
    private static final long MAX_INTERVAL_MS = 3_600_000;

    @Parameters(
            index = "0",
            paramLabel = "SERVICE",
            description = "Name of the service, case-insensitive.")
    private String service = "";

    @Parameters(index = "1", paramLabel = "ID", description = "Id of the instance.")
    private String id = "";

    @Option(
            names = "--host",
            paramLabel = "NAME",
            description =
                    "Host name or address. Also changes an IP address that equals the old host.")
    private @Nullable String host;

    @Option(names = "--ip", paramLabel = "ADDRESS", description = "IP address.")
    private @Nullable String ip;

    @Option(names = "--port", paramLabel = "PORT", description = "Plaintext port; 0 for none.")
    private @Nullable Integer port;

    @Option(names = "--secure-port", paramLabel = "PORT", description = "TLS port; 0 for none.")
    private @Nullable Integer securePort;

    @Option(names = "--zone", paramLabel = "NAME", description = "Zone.")
    private @Nullable String zone;

    @Option(
            names = "--weight",
            paramLabel = "N",
            description = "Registered load balancing weight, 0 to 10000.")
    private @Nullable Integer weight;

    @Option(
            names = "--metadata",
            paramLabel = "KEY=VALUE",
            description = "Adds or changes one entry; may be repeated.")
    private Map<String, String> metadata = new LinkedHashMap<>();

    @Option(
            names = "--unset",
            paramLabel = "KEY",
            description = "Removes one metadata entry; may be repeated.")
    private List<String> unset = new ArrayList<>();

    @Option(names = "--lease", paramLabel = "SECONDS", description = "Lease duration, 1 to 86400.")
    private @Nullable Integer leaseSeconds;

    @Override
    protected String service() {
        return service;
    }

    @Override
    protected int run(AdminClient client) {
        UpdateSupport.requireAny(
                "--host, --ip, --port, --secure-port, --zone, --weight, --metadata, --unset or --lease",
                host,
                ip,
                port,
                securePort,
                zone,
                weight,
                metadata,
                unset,
                leaseSeconds);
        Object response =
                ConditionalWriter.of(client, instancePath(service, id)).update(this::merge);
        printResult(response, "instance " + id + " of " + service + " updated");
        return ExitCode.OK;
    }

    private void rejectSelfRegistered(@Nullable Object current) {
        if (registersItself(current)) {
            throw new CliException(
                    ExitCode.CONFLICT,
                    "instance %s of %s registers itself: change its own configuration, or override it with 'mainstay registry status' or 'mainstay registry weight'"
                            .formatted(id, service));
        }
    }

    /// Replacing a client's own registration would detach it from the client's connection and drop
    /// the attributes of its protocol.
    private static boolean registersItself(@Nullable Object instance) {
        return number(instance, "beats") > 0
                || number(instance, "leaseIntervalMs")
                        != Math.min(number(instance, "leaseDurationMs"), MAX_INTERVAL_MS);
    }

    private static long number(@Nullable Object instance, String field) {
        return CliJson.member(instance, field) instanceof Number number ? number.longValue() : 0;
    }

    private Map<String, @Nullable Object> merge(@Nullable Object current) {
        rejectSelfRegistered(current);
        boolean ipIsHost =
                Objects.equals(CliJson.member(current, "ip"), CliJson.member(current, "host"));
        Integer leaseMs =
                leaseSeconds == null ? null : RegisterInstanceCommand.leaseMs(leaseSeconds);
        Map<String, @Nullable Object> body = new LinkedHashMap<>();
        body.put("host", UpdateSupport.givenOrCurrent(host, current, "host"));
        body.put(
                "ip",
                UpdateSupport.givenOrCurrent(ip == null && ipIsHost ? host : ip, current, "ip"));
        body.put("port", UpdateSupport.givenOrCurrent(port, current, "port"));
        body.put("securePort", UpdateSupport.givenOrCurrent(securePort, current, "securePort"));
        body.put("zone", UpdateSupport.givenOrCurrent(zone, current, "zone"));
        // The fields `weight` and `status` include an operator's overrides.
        body.put("weight", UpdateSupport.givenOrCurrent(weight, current, "ownWeight"));
        body.put("status", CliJson.member(current, "declared"));
        body.put("metadata", UpdateSupport.mergeEntries(current, "metadata", metadata, unset));
        body.put(
                "leaseDurationMs",
                UpdateSupport.givenOrCurrent(leaseMs, current, "leaseDurationMs"));
        for (String field : List.of("vip", "secureVip", "labels", "attributes")) {
            body.put(field, CliJson.member(current, field));
        }
        return body;
    }
}
