package io.mainstay.it.cluster;

import io.mainstay.it.ExamplePaths;
import io.mainstay.testkit.DemoServiceProcess;
import io.mainstay.testkit.JavaProcess;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// A complete Spring Boot application that is configured with all nodes and records which other
/// instances it saw.
final class SpringRegistryClient implements HealthyRegistryClient {

    private final DemoServiceProcess service;

    private SpringRegistryClient(DemoServiceProcess service) {
        this.service = service;
    }

    /// Launches an application with Spring Cloud's own Eureka client.
    ///
    /// @param urls the Eureka URLs of all nodes, comma-separated
    static SpringRegistryClient stock(Path logs, String urls, int leaseSeconds) {
        return new SpringRegistryClient(
                DemoServiceProcess.launch(
                        JavaProcess.sameJava(),
                        ExamplePaths.demoService(),
                        logs,
                        "notification",
                        urls,
                        "--eureka.instance.lease-expiration-duration-in-seconds=" + leaseSeconds,
                        // By default the client waits three minutes for an unreachable machine. It
                        // also abandons a heartbeat when the next is due, after one second here, so
                        // only a call that fails sooner is retried on another node.
                        "--eureka.client.timeout.connect-timeout=400",
                        "--eureka.client.timeout.socket-timeout=400"));
    }

    /// Launches an application with our starter.
    ///
    /// @param addresses the streaming protocol addresses of all nodes, comma-separated
    static SpringRegistryClient starter(Path logs, String addresses) {
        return new SpringRegistryClient(
                DemoServiceProcess.launchStreaming(
                        JavaProcess.sameJava(),
                        ExamplePaths.demoServiceStreaming(),
                        logs,
                        "inventory",
                        addresses));
    }

    void awaitStarted() {
        service.awaitStarted();
    }

    @Override
    public String id() {
        return service.id();
    }

    @Override
    public List<String> violations() {
        List<String> all = new ArrayList<>();
        try {
            for (DemoServiceProcess.DiscoveryEvent sighting : service.discoveryEvents()) {
                if (!sighting.present()) {
                    all.add(id() + " saw " + sighting.id() + " go at " + sighting.atMs());
                }
            }
        } catch (IOException e) {
            all.add(id() + " does not answer: " + e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return all;
    }

    @Override
    public void close() {
        service.close();
    }
}
