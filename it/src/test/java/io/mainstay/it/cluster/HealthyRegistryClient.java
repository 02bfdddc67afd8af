package io.mainstay.it.cluster;

import java.util.List;

/// A client with an instance in the registry that is healthy all the time.
interface HealthyRegistryClient extends AutoCloseable {

    /// Of its instance, as Eureka's answers have it.
    String id();

    /// What it has seen that nobody who is healthy may see; empty if all was well.
    List<String> violations();

    @Override
    void close();
}
