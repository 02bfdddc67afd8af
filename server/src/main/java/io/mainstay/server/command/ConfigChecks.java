package io.mainstay.server.command;

import io.mainstay.head.base.ConfiguredPort;
import io.mainstay.head.base.HeadFactory;
import io.mainstay.head.base.TlsKeyFiles;
import io.mainstay.server.config.NodeConfig;
import io.mainstay.server.config.TlsFileValidator;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/// The `doctor` checks of the configuration: ports, addresses and TLS.
final class ConfigChecks {

    private static final DoctorFinding TLS_ON = DoctorFinding.ok("tls", "on");

    /// A certificate that expires within this time causes a warning.
    private static final Duration EXPIRY_WARNING = Duration.ofDays(14);

    private ConfigChecks() {}

    static List<DoctorFinding> checkAll(NodeConfig config, Instant now) {
        List<DoctorFinding> findings = new ArrayList<>();
        findings.add(checkBind(config));
        findings.add(checkTls(config, now));
        if (config.tls() != null) {
            findings.add(checkPlaintext(config));
        }
        findings.add(checkConsole(config));
        Set<Integer> ownPorts = RunningNodeProbe.openPorts(config.dataDir());
        // With a data directory of its own, the caller means another node than the running one.
        if (ownPorts.isEmpty() && !config.values().isExplicitlySet("data.dir")) {
            Optional<Set<Integer>> reported = RunningNodeProbe.requestPorts(config);
            if (reported.filter(Set::isEmpty).isPresent()) {
                findings.add(
                        DoctorFinding.warn(
                                "ports",
                                "not checked: a node is running, and lists its ports only to its users",
                                "Pass that node's --data or --config."));
                return findings;
            }
            ownPorts = reported.orElse(ownPorts);
        }

        for (HeadFactory head : config.modules().heads()) {
            if (head.isEnabled(config.values())) {
                findings.addAll(checkPorts(config, head, ownPorts));
            }
        }
        return findings;
    }

    static DoctorFinding checkBind(NodeConfig config) {
        return config.isExposed()
                ? DoctorFinding.warn(
                        "bind",
                        config.bind() + " is reachable from other machines",
                        "Create a user ('mainstay user init'), or bind to 127.0.0.1.")
                : DoctorFinding.ok("bind", config.bind() + " is reachable only from this machine");
    }

    /// @param now the time to compare the certificate's expiry with
    static DoctorFinding checkTls(NodeConfig config, Instant now) {
        TlsKeyFiles tls = config.tls();
        if (tls == null) {
            return config.isExposed()
                    ? DoctorFinding.warn(
                            "tls",
                            "passwords are sent in clear text",
                            "Set tls.certificate and tls.key.")
                    : DoctorFinding.ok("tls", "off, and not needed on loopback");
        }
        return TlsFileValidator.findProblem(config)
                .map(
                        problem ->
                                DoctorFinding.bad(
                                        "tls",
                                        problem,
                                        "Provide a PEM certificate and its unencrypted key, both readable by this user."))
                .orElseGet(
                        () ->
                                TlsFileValidator.certificateExpiry(tls)
                                        .map(expiry -> checkExpiry(expiry, now))
                                        .orElse(TLS_ON));
    }

    static DoctorFinding checkPlaintext(NodeConfig config) {
        String ports =
                config.plaintextPorts().entrySet().stream()
                        .map(port -> port.getKey() + " (" + port.getValue() + ")")
                        .collect(Collectors.joining(", "));
        return ports.isEmpty()
                ? DoctorFinding.ok("plaintext", "every client port requires TLS")
                : DoctorFinding.warn(
                        "plaintext",
                        "these ports accept clients without TLS: " + ports,
                        "Move their clients to TLS, then set tls.required to true.");
    }

    static DoctorFinding checkExpiry(Instant expiry, Instant now) {
        String fix = "Renew the certificate and restart the node.";
        if (expiry.isBefore(now)) {
            return DoctorFinding.bad("tls", "the certificate expired at " + expiry, fix);
        }
        return expiry.isBefore(now.plus(EXPIRY_WARNING))
                ? DoctorFinding.warn(
                        "tls",
                        "the certificate expires at %s, within %d days"
                                .formatted(expiry, EXPIRY_WARNING.toDays()),
                        fix)
                : DoctorFinding.ok("tls", "on; the certificate expires at " + expiry);
    }

    static DoctorFinding checkConsole(NodeConfig config) {
        return config.values().isOn("http.enabled")
                ? DoctorFinding.ok("admin", "console and commands can reach the node")
                : DoctorFinding.warn(
                        "admin",
                        "http.enabled is false: no console, no metrics, no commands",
                        "Set http.enabled to true.");
    }

    private static List<DoctorFinding> checkPorts(
            NodeConfig config, HeadFactory head, Set<Integer> ownPorts) {
        List<DoctorFinding> findings = new ArrayList<>();
        for (ConfiguredPort port : head.enabledPorts(config.values())) {
            findings.add(
                    ownPorts.contains(port.number())
                            ? DoctorFinding.ok(
                                    "port-" + port.id(),
                                    config.bind()
                                            + ":"
                                            + port.number()
                                            + " is used by the running node")
                            : checkPort(port, config.bind()));
        }
        return findings;
    }

    static DoctorFinding checkPort(ConfiguredPort configured, String bind) {
        String id = "port-" + configured.id();
        int port = configured.number();
        if (port == 0) {
            return DoctorFinding.ok(id, "any free port");
        }
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getByName(bind), port));
            return DoctorFinding.ok(id, bind + ":" + port + " is free");
        } catch (IOException inUse) {
            return DoctorFinding.warn(
                    id,
                    bind + ":" + port + " cannot be bound: " + inUse.getMessage(),
                    "If it is your node, pass its --data or --config. Otherwise stop the process that uses the port or set "
                            + configured.key()
                            + ".");
        }
    }
}
