package io.mainstay.server.node;

import io.mainstay.access.api.AccessControl;
import io.mainstay.access.api.AuthPort;
import io.mainstay.server.config.NodeConfig;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.util.Arrays;
import java.util.stream.Collectors;

/// What must hold, and what must be said, before a node listens where other machines can reach it.
final class NetworkExposureCheck {

    private static final Logger LOG = LoggerFactory.getLogger(NetworkExposureCheck.class);

    private NetworkExposureCheck() {}

    private static String unauthenticatedPorts(AccessControl access) {
        return Arrays.stream(AuthPort.values())
                .filter(port -> !access.portPolicy().closed().contains(port))
                .map(AuthPort::externalName)
                .collect(Collectors.joining(", "));
    }

    /// @throws NodeStartException if everybody could do everything; it says what to type
    static void check(NodeConfig config, AccessControl access) throws NodeStartException {
        if (!config.isExposed()) {
            if (!access.isAuthRequired()) {
                LOG.info(
                        "there are no users: everybody on this machine may do everything; 'mainstay user add NAME' makes an admin and closes the node");
            } else if (!unauthenticatedPorts(access).isEmpty()) {
                LOG.info(
                        "open to everybody on this machine: {}; 'mainstay access close' closes a port",
                        unauthenticatedPorts(access));
            }
            return;
        }
        if (!access.isAuthRequired()) {
            throw new NodeStartException(
                    "bind is %s, which other machines can reach, and there are no users yet: type 'mainstay user init --data %s' once, with the --config and -X of this start, which makes the user admin and prints its password; then start again."
                            .formatted(config.bind(), config.dataDir()));
        }
        if (!unauthenticatedPorts(access).isEmpty()) {
            LOG.warn(
                    "bind is {}, which other machines can reach, so these ports ask for credentials now, too: {}",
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
