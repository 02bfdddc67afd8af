package io.mainstay.bench.registry;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;

/// Servers that know of each other, under one measurement.
record RegistryDeployment(String name, List<RegistryTarget> servers) implements AutoCloseable {

    double cpuSeconds() {
        double sum = 0;
        for (RegistryTarget server : servers) {
            try {
                sum += server.cpuSeconds();
            } catch (IOException e) {
                throw new UncheckedIOException(server.name() + " has exited; cannot read its CPU time", e);
            }
        }
        return sum;
    }

    @Override
    public void close() {
        servers.forEach(RegistryTarget::close);
    }
}
