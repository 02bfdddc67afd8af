package io.mainstay.it.upgrade;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.client.ClientOptions;
import io.mainstay.client.Credentials;
import io.mainstay.client.Instance;
import io.mainstay.client.MainstayClient;
import io.mainstay.client.ServiceView;
import io.mainstay.client.Subscription;
import io.mainstay.testkit.Conditions;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentLinkedQueue;

/// A Java client subscribed to unchanged, changing and removed services. Checks that their
/// revisions never decrease.
final class RevisionCheckingSubscriber implements AutoCloseable {

    private final MainstayClient client;
    private final TreeMap<String, Subscription> subscriptions = new TreeMap<>();
    private final Queue<String> violations = new ConcurrentLinkedQueue<>();

    /// @param cache the directory in which the client persists its views
    RevisionCheckingSubscriber(int port, Path cache, Credentials credentials) {
        ClientOptions.Builder options =
                ClientOptions.builder()
                        .addresses("127.0.0.1:" + port)
                        .maxBackOff(Duration.ofSeconds(1))
                        .credentials(credentials)
                        .cacheDirectory(cache);
        client = MainstayClient.connect(options.build());
        for (String service : List.of("S1", "S7", "S8")) {
            long[] last = {0};
            subscriptions.put(
                    service,
                    client.subscribe(service)
                            .onChange(
                                    view -> {
                                        if (view.revision() < last[0]) {
                                            violations.add(
                                                    service + " went back to " + view.revision());
                                        }
                                        last[0] = view.revision();
                                    }));
        }
    }

    void await(String service, Set<String> ids) {
        Subscription subscription = subscriptions.get(service);
        Conditions.await(
                "instances " + ids + " of " + service,
                Duration.ofSeconds(60),
                () -> subscription.view().live() && ids(subscription.view()).equals(ids));
    }

    long revision(String service) {
        return subscriptions.get(service).view().revision();
    }

    private static Set<String> ids(ServiceView view) {
        Set<String> ids = new TreeSet<>();
        view.instances().stream().map(Instance::instanceId).forEach(ids::add);
        return ids;
    }

    void awaitStored() {
        await("S1", Set.of("a", "b"));
        await("S7", Set.of());
        await("S8", Set.of("a"));
    }

    void assertRevisionsNeverDecreased() {
        assertThat(violations).isEmpty();
    }

    @Override
    public void close() {
        client.close();
    }
}
