package io.mainstay.it.cluster;

import io.mainstay.client.ClientOptions;
import io.mainstay.client.Instance;
import io.mainstay.client.MainstayClient;
import io.mainstay.client.ServiceView;

import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;

/// A client of our Java library that registers an instance and subscribes to a service whose
/// instances are always healthy.
final class StreamingRegistryClient implements HealthyRegistryClient {

    private final String id;
    private final MainstayClient client;
    private final Set<String> seen = new HashSet<>();
    private final Queue<String> violations = new ConcurrentLinkedQueue<>();

    /// @param addresses the streaming protocol addresses of all nodes
    StreamingRegistryClient(String id, List<String> addresses, String watched) {
        this.id = id;
        this.client = MainstayClient.connect(ClientOptions.builder().addresses(addresses).build());
        client.register(Instance.of("library", id, "127.0.0.1", 8080).build());
        client.subscribe(watched).onChange(this::onChange);
    }

    /// Runs on the client's single listener thread.
    private void onChange(ServiceView view) {
        Set<String> now = new HashSet<>();
        view.instances().forEach(instance -> now.add(instance.instanceId()));
        seen.stream()
                .filter(known -> !now.contains(known))
                .forEach(gone -> violations.add(id + " saw " + gone + " go"));
        seen.clear();
        seen.addAll(now);
    }

    @Override
    public String id() {
        return id;
    }

    @Override
    public List<String> violations() {
        return List.copyOf(violations);
    }

    @Override
    public void close() {
        client.close();
    }
}
