package io.mainstay.bench.transactions;

import java.io.IOException;
import java.net.NetworkInterface;

/// A network namespace in which there is nothing but loopback: whoever listens on all addresses there is reached by nobody else. `./mainstay bench transactions` makes it.
final class NetworkNamespaceCheck {

    private NetworkNamespaceCheck() {}

    /// @throws IOException if this process is not in one
    static void requireIsolated() throws IOException {
        for (NetworkInterface networkInterface : NetworkInterface.networkInterfaces().toList()) {
            if (networkInterface.isUp() && !networkInterface.isLoopback()) {
                throw new IOException(
                        "The Seata server would also listen on interface %s. Run ./mainstay bench transactions, which starts it in an isolated network namespace."
                                .formatted(networkInterface.getName()));
            }
        }
    }
}
