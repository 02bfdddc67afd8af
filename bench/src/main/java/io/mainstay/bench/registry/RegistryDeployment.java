package io.mainstay.bench.registry;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/// One server or a cluster of servers, measured as a unit.
record RegistryDeployment(String name, List<RegistryTarget> servers) implements AutoCloseable {

    double cpuSeconds() {
        double sum = 0;
        for (RegistryTarget server : servers) {
            try {
                sum += server.cpuSeconds();
            } catch (IOException e) {
                throw new UncheckedIOException(
                        server.name() + " has exited; cannot read its CPU time", e);
            }
        }
        return sum;
    }

    @Override
    public void close() {
        servers.forEach(RegistryTarget::close);
    }
}
