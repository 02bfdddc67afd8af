package io.mainstay.it.consul;

import io.mainstay.testkit.ConsulProcess;

import java.io.IOException;
import java.nio.file.Path;

/// A [ConsulProcess] for a test, which is skipped without the program.
public final class ConsulServer implements AutoCloseable {
    private final ConsulProcess process;

    public ConsulServer(Path directory) throws IOException {
        process = new ConsulProcess(directory, false);
    }

    public ConsulClient client() {
        return new ConsulClient(process.port());
    }

    public int dnsPort() {
        return process.dnsPort();
    }

    @Override
    public void close() {
        process.close();
    }
}
