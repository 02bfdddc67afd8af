package io.mainstay.demo;

import io.mainstay.testkit.DemoServiceProcess;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// Runs the shop's instances, each a Spring Cloud application in its own JVM.
final class ShopServices implements AutoCloseable {
    private final ClientLibrary library;
    private final RegistryUnderTest registry;
    private final Path logs;
    private final List<DemoServiceProcess> services = new ArrayList<>();

    ShopServices(ClientLibrary library, RegistryUnderTest registry, Path logs) {
        this.library = library;
        this.registry = registry;
        this.logs = logs;
    }

    ClientLibrary library() {
        return library;
    }

    OrderLedger ledger() {
        return new OrderLedger(ClientLibrary.ledgerDirectory(logs));
    }

    DemoServiceProcess launch(String name) {
        DemoServiceProcess service = library.launcher().launch(registry, logs, name);
        services.add(service);
        return service;
    }

    /// Returns the running instances in start order.
    List<DemoServiceProcess> running() {
        return services.stream().filter(service -> service.process().isAlive()).toList();
    }

    @Override
    public void close() {
        // Stop them in parallel, because each service takes a moment to deregister.
        List<Thread> closing = new ArrayList<>();
        for (DemoServiceProcess service : running()) {
            closing.add(Thread.ofVirtual().start(service::close));
        }
        for (Thread thread : closing) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                return;
            }
        }
    }
}
