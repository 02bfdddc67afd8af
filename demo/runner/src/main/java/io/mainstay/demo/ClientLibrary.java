package io.mainstay.demo;

import io.mainstay.testkit.DemoServiceProcess;

import java.nio.file.Path;

/// The discovery library that the shop's services use. The services themselves are the same with
/// each library.
///
/// @param displayName the name in the output
/// @param failureDetection describes how the registry detects a killed process
/// @param launcher starts a service
record ClientLibrary(String displayName, String failureDetection, Launcher launcher) {

    /// Starts one instance of the service `name` against a registry, without waiting for it.
    @FunctionalInterface
    interface Launcher {
        DemoServiceProcess launch(RegistryUnderTest registry, Path logs, String name);
    }

    /// @param target the build directory of `demo/service`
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

    /// @param target the build directory of `demo/service-streaming`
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

    /// Returns the directory in which the shop's instances record their processing steps.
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
