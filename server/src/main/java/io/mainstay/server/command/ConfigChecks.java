package io.mainstay.server.command;

import io.mainstay.head.base.HeadFactory;
import io.mainstay.head.base.TlsKeyFiles;
import io.mainstay.server.config.NodeConfig;
import io.mainstay.server.config.TlsFiles;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;

/// Checks of what is configured: ports, addresses, TLS.
final class ConfigChecks {

    private static final Finding ON = Finding.ok("tls", "on");

    /// A certificate that ends sooner is worth a word.
    private static final Duration TLS_NOTICE = Duration.ofDays(14);

    private ConfigChecks() {}

    static List<Finding> all(NodeConfig config, Instant now) {
        List<Finding> findings = new ArrayList<>();
        findings.add(bind(config));
        findings.add(tls(config, now));
        findings.add(console(config));
        for (HeadFactory head : config.house().heads()) {
            if (head.isEnabled(config.values())) {
                head.ports().stream()
                        .filter(port -> port.isEnabled(config.values()))
                        .map(port -> port(port.id(), config.bind(), port.port(config.values())))
                        .forEach(findings::add);
            }
        }
        return findings;
    }

    static Finding bind(NodeConfig config) {
        return config.beyondLoopback()
                ? Finding.warn(
                        "bind",
                        config.bind() + " can be reached from other machines",
                        "Users are needed then ('mainstay user init'); or bind to 127.0.0.1.")
                : Finding.ok("bind", config.bind() + " can be reached from this machine only");
    }

    /// @param now what the end of the certificate is compared with
    static Finding tls(NodeConfig config, Instant now) {
        TlsKeyFiles tls = config.tls();
        if (tls == null) {
            return config.beyondLoopback()
                    ? Finding.warn(
                            "tls",
                            "passwords travel in the clear",
                            "Set tls.certificate and tls.key.")
                    : Finding.ok("tls", "off, and not needed on loopback");
        }
        return TlsFiles.objection(config)
                .map(
                        objection ->
                                Finding.bad(
                                        "tls",
                                        objection,
                                        "Give a PEM certificate and its key in PKCS #8, readable by this user."))
                .orElseGet(() -> TlsFiles.end(tls).map(end -> tlsEnd(end, now)).orElse(ON));
    }

    static Finding tlsEnd(Instant end, Instant now) {
        String fix = "Renew the certificate and start the node again.";
        if (end.isBefore(now)) {
            return Finding.bad("tls", "the certificate ended at " + end, fix);
        }
        return end.isBefore(now.plus(TLS_NOTICE))
                ? Finding.warn(
                        "tls",
                        "the certificate ends at %s, within %d days"
                                .formatted(end, TLS_NOTICE.toDays()),
                        fix)
                : Finding.ok("tls", "on; the certificate ends at " + end);
    }

    static Finding console(NodeConfig config) {
        return config.values().isOn("http.enabled")
                ? Finding.ok("admin", "console and commands can reach the node")
                : Finding.warn(
                        "admin",
                        "http.enabled is false: no console, no metrics, no commands",
                        "Set http.enabled to true.");
    }

    /// @param name of the port in the configuration
    static Finding port(String name, String bind, int port) {
        String id = "port-" + name;
        if (port == 0) {
            return Finding.ok(id, "a free one");
        }
        try (ServerSocket socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getByName(bind), port));
            return Finding.ok(id, bind + ":" + port + " is free");
        } catch (IOException taken) {
            return Finding.warn(
                    id,
                    bind + ":" + port + " cannot be bound: " + taken.getMessage(),
                    "If it is not this node that runs already, stop its owner or set "
                            + name
                            + ".port.");
        }
    }
}
