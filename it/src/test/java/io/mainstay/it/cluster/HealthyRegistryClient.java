package io.mainstay.it.cluster;

import java.util.List;

/// A registry client whose instance is healthy throughout a test.
interface HealthyRegistryClient extends AutoCloseable {

    /// Returns the instance id as it appears in Eureka responses.
    String id();

    /// Returns what this client saw that a healthy client must never see; empty if all was well.
    List<String> violations();

    @Override
    void close();
}
