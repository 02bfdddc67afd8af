package io.mainstay.it.system.load;

import com.netflix.discovery.shared.resolver.DefaultEndpoint;
import com.netflix.discovery.shared.transport.TransportClientFactory;

import io.mainstay.it.cluster.Marks;
import io.mainstay.it.cluster.NetflixEurekaClient;
import io.mainstay.it.cluster.RegistryPoller;
import io.mainstay.it.system.check.Anomaly;
import io.mainstay.it.system.check.Violation;
import io.mainstay.testkit.NodeProcess;

import java.io.IOException;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;

/// Registers Eureka instances whose leases outlast the test, and expects them on every node.
final class RegistrationLoad extends LoopingLoad {

    /// Later registrations repeat the ids, so that a soak test does not fill the heap.
    private static final int MAX_INSTANCES = 2_000;

    private static final int LEASE_SECONDS = 24 * 3_600;

    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final TransportClientFactory transports = NetflixEurekaClient.transports();
    private int next;

    RegistrationLoad(LoadContext context) {
        super(context);
        onMark(() -> Marks.of(acknowledged));
        own(transports::shutdown);
        repeat("registrations", this::register);
    }

    private void register(NodeProcess node) throws Exception {
        String application = "KNOWN" + next % 5;
        String id = "known-" + next % MAX_INSTANCES;
        int status =
                transports
                        .newClient(new DefaultEndpoint(node.eurekaUrl()))
                        .register(NetflixEurekaClient.instance(application, id, LEASE_SECONDS))
                        .getStatusCode();
        if (status != 204) {
            throw new IOException("Registration failed with status " + status);
        }
        acknowledged.add(id);
        next++;
    }

    @Override
    public void verify() throws Exception {
        for (NodeProcess node : context.nodes()) {
            context.drain(() -> RegistryPoller.fetchIds(node).containsAll(acknowledged));
            Set<String> missing = new TreeSet<>(acknowledged);
            missing.removeAll(RegistryPoller.fetchIds(node));
            for (String id : missing) {
                context.report(
                        new Violation(
                                "eureka-instances",
                                Anomaly.LOSS,
                                "acknowledged",
                                id + " is missing at " + node.eurekaUrl()));
            }
        }
    }
}
