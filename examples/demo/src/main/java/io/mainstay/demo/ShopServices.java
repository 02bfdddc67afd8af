package io.mainstay.demo;

import io.mainstay.testkit.DemoServiceProcess;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// The shop's instances, each a Spring Cloud application in a JVM of its own.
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

    /// The instances that run, in the order of their start.
    List<DemoServiceProcess> running() {
        return services.stream().filter(service -> service.process().isAlive()).toList();
    }

    @Override
    public void close() {
        // All at once: a service says good-bye to the registry and that takes it a moment.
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
