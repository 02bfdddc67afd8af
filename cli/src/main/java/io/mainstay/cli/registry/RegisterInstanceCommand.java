package io.mainstay.cli.registry;

import io.mainstay.cli.AdminClient;
import io.mainstay.cli.CliException;
import io.mainstay.cli.ExitCode;

import org.jspecify.annotations.Nullable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

import java.util.LinkedHashMap;
import java.util.Map;

/// `mainstay registry register`
@Command(
        name = "register",
        description = {
            "Registers an instance that cannot register itself, for 24 h or the --lease duration. Replaces an instance with the same id, so run the command again to renew the lease."
        },
        footerHeading = "%nExamples:%n",
        footer = {
            "  mainstay registry register BILLING old-mainframe --host 10.0.0.9 --port 8080",
            "  mainstay registry register BILLING old-mainframe --host 10.0.0.9 --port 8080 --lease 3600 --metadata version=7"
        })
class RegisterInstanceCommand extends RegistryAdminCommand {

    private static final int MAX_LEASE_SECONDS = 86_400;

    @Parameters(
            index = "0",
            paramLabel = "SERVICE",
            description = "Name of the service; converted to upper case.")
    private String service = "";

    @Parameters(index = "1", paramLabel = "ID", description = "Id of the instance.")
    private String id = "";

    @Option(
            names = "--host",
            paramLabel = "NAME",
            required = true,
            description = "Host name or address.")
    private String host = "";

    @Option(names = "--ip", paramLabel = "ADDRESS", description = "IP address (default: the host).")
    private @Nullable String ip;

    @Option(names = "--port", paramLabel = "PORT", description = "Plaintext port.")
    private @Nullable Integer port;

    @Option(names = "--secure-port", paramLabel = "PORT", description = "TLS port.")
    private @Nullable Integer securePort;

    @Option(names = "--zone", paramLabel = "NAME", description = "Zone (default: none).")
    private @Nullable String zone;

    @Option(
            names = "--weight",
            paramLabel = "N",
            description = "Load balancing weight, 0 to 10000 (default 100).")
    private @Nullable Integer weight;

    @Option(
            names = "--metadata",
            paramLabel = "KEY=VALUE",
            description = "One entry; may be repeated.")
    private Map<String, String> metadata = new LinkedHashMap<>();

    @Option(
            names = "--lease",
            paramLabel = "SECONDS",
            description =
                    "Lease duration: expires after this long without a heartbeat, 1 to 86400 (default 86400).")
    private int leaseSeconds = MAX_LEASE_SECONDS;

    final String path() {
        return instancePath(service, id);
    }

    final String description() {
        return "instance " + id + " of " + service;
    }

    @Nullable Object write(AdminClient client, Object body) {
        return client.put(path(), body);
    }

    @Override
    protected int run(AdminClient client) {
        if (port == null && securePort == null) {
            throw new CliException(ExitCode.USAGE, "--port or --secure-port is required");
        }
        Object response = write(client, body());
        printResult(
                response,
                "registered %s of %s for %d s: register it again before the lease expires"
                        .formatted(id, service, leaseSeconds));
        return ExitCode.OK;
    }

    private Map<String, Object> body() {
        Map<String, Object> body = new LinkedHashMap<>();
        body.put("host", host);
        putIfGiven(body, "ip", ip);
        putIfGiven(body, "port", port);
        putIfGiven(body, "securePort", securePort);
        putIfGiven(body, "zone", zone);
        putIfGiven(body, "weight", weight);
        if (!metadata.isEmpty()) {
            body.put("metadata", metadata);
        }
        body.put("leaseDurationMs", leaseMs(leaseSeconds));
        return body;
    }

    /// Validates the value of `--lease` and converts it to milliseconds.
    static int leaseMs(int seconds) {
        if (seconds < 1 || seconds > MAX_LEASE_SECONDS) {
            throw new CliException(
                    ExitCode.USAGE, "--lease is " + seconds + ", allowed: 1 to 86400 seconds");
        }
        return seconds * 1_000;
    }

    private static void putIfGiven(Map<String, Object> body, String name, @Nullable Object value) {
        if (value != null) {
            body.put(name, value);
        }
    }
}
