package io.mainstay.server.node;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.AuthPort;
import io.mainstay.server.config.NodeConfig;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Arrays;
import java.util.stream.Collectors;

/// Enforces the security preconditions for listening on an address that other machines can reach,
/// and logs the related warnings.
final class NetworkExposureCheck {

    private static final Logger LOG = LoggerFactory.getLogger(NetworkExposureCheck.class);

    private NetworkExposureCheck() {}

    private static String unauthenticatedPorts(AccessControl access) {
        return Arrays.stream(AuthPort.values())
                .filter(port -> !access.portPolicy().closed().contains(port))
                .map(AuthPort::externalName)
                .collect(Collectors.joining(", "));
    }

    /// @throws NodeStartException if the node would be exposed without users; the message gives the
    ///     command that creates one
    static void check(NodeConfig config, AccessControl access) throws NodeStartException {
        if (!config.isExposed()) {
            if (!access.isAuthRequired()) {
                LOG.info(
                        "No users exist, so every client on this machine has full access; 'mainstay user create NAME' creates an admin and enables authentication");
            } else if (!unauthenticatedPorts(access).isEmpty()) {
                LOG.info(
                        "Ports without authentication for clients on this machine: {}; 'mainstay access close' enables authentication on a port",
                        unauthenticatedPorts(access));
            }
            return;
        }
        if (!access.isAuthRequired()) {
            throw new NodeStartException(
                    "bind is %s, which other machines can reach, but there are no users yet: run 'mainstay user init --data %s' once, with the same --config and -X options, to create the user admin and print its password. Then start the node again."
                            .formatted(config.bind(), config.dataDir()));
        }
        if (!unauthenticatedPorts(access).isEmpty()) {
            LOG.warn(
                    "bind is {}, which other machines can reach, so these ports now also require credentials: {}",
                    config.bind(),
                    unauthenticatedPorts(access));
        }
        if (config.tls() == null) {
            LOG.warn(
                    "bind is {}, which other machines can reach, and TLS is off: passwords and tokens cross the network in clear text. Set tls.certificate and tls.key.",
                    config.bind());
        }
    }
}
