package io.mainstay.it.cluster;

import io.mainstay.it.ExamplePaths;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.DemoServiceProcess;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/// A whole Spring Boot application that knows all nodes, and what it saw of the others.
final class SpringRegistryClient implements HealthyRegistryClient {

    private final DemoServiceProcess service;

    private SpringRegistryClient(DemoServiceProcess service) {
        this.service = service;
    }

    /// With Spring Cloud's own Eureka client.
    ///
    /// @param urls of Eureka at all nodes, with commas
    static SpringRegistryClient stock(Path logs, String urls, int leaseSeconds) {
        return new SpringRegistryClient(
                DemoServiceProcess.launch(
                        JavaProcess.sameJava(),
                        ExamplePaths.demoService(),
                        logs,
                        "notification",
                        urls,
                        "--eureka.instance.lease-expiration-duration-in-seconds=" + leaseSeconds,
                        // It would wait three minutes for a machine that is gone without a word.
                        // And it gives
                        // a beat up when the next one is due, after a second here: only a call that
                        // ends sooner goes on to another node.
                        "--eureka.client.timeout.connect-timeout=400",
                        "--eureka.client.timeout.socket-timeout=400"));
    }

    /// With our starter.
    ///
    /// @param addresses of the streaming protocol at all nodes, with commas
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
