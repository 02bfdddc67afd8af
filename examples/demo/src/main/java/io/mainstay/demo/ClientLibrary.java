package io.mainstay.demo;

import io.mainstay.testkit.DemoServiceProcess;

import java.nio.file.Path;

/// With which client library the shop's services find each other. The services are the same.
///
/// @param displayName for people
/// @param failureDetection what tells the registry that a process was killed
/// @param launcher starts a service
record ClientLibrary(String displayName, String failureDetection, Launcher launcher) {

    /// Starts one instance of the part `name` on a registry; returns at once.
    @FunctionalInterface
    interface Launcher {
        DemoServiceProcess launch(RegistryUnderTest registry, Path logs, String name);
    }

    /// @param target build folder of `examples/demo-service`
    static ClientLibrary eureka(Path java, Path target) {
        return new ClientLibrary(
                "the stock Eureka starter",
                "detected only when its 3 s lease expires",
                (registry, logs, name) ->
                        DemoServiceProcess.launch(
                                java,
                                target,
                                logs,
                                name,
                                registry.clientUrls(),
                                queueArguments(registry, logs)));
    }

    /// @param target build folder of `examples/demo-service-streaming`
    static ClientLibrary streaming(Path java, Path target) {
        return new ClientLibrary(
                "Mainstay's starter",
                "detected by its closed connection, after a 2 s grace period",
                (registry, logs, name) ->
                        DemoServiceProcess.launchStreaming(
                                java,
                                target,
                                logs,
                                name,
                                registry.streamingAddresses(),
                                queueArguments(registry, logs)));
    }

    /// Where the shop's instances note what they have done.
    static Path ledgerDirectory(Path logs) {
        return logs.resolve("books");
    }

    private static String[] queueArguments(RegistryUnderTest registry, Path logs) {
        return registry.amqpAddresses().isEmpty()
                ? new String[0]
                : new String[] {
                    "--spring.profiles.active=queue",
                    "--spring.rabbitmq.addresses=" + registry.amqpAddresses(),
                    "--shop.books=" + ledgerDirectory(logs)
                };
    }
}
