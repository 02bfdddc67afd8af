package io.mainstay.bench.everyday;

import com.netflix.appinfo.DataCenterInfo;
import com.netflix.appinfo.InstanceInfo;
import com.netflix.appinfo.LeaseInfo;
import com.netflix.appinfo.MyDataCenterInfo;
import com.netflix.discovery.DefaultEurekaClientConfig;
import com.netflix.discovery.shared.resolver.DefaultEndpoint;
import com.netflix.discovery.shared.transport.EurekaHttpClient;
import com.netflix.discovery.shared.transport.EurekaHttpResponse;
import com.netflix.discovery.shared.transport.TransportClientFactory;
import com.netflix.discovery.shared.transport.jersey3.Jersey3TransportClientFactories;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicReference;

/// Heartbeats, lookups and changed registrations, with the HTTP transport of Netflix's Eureka
/// client. Each client has its own services.
final class RegistryWorkload implements Workload {
    private static final int SERVICES_PER_CLIENT = 30;
    private static final int INSTANCES_PER_SERVICE = 10;
    private static final int INSTANCES_PER_CLIENT = SERVICES_PER_CLIENT * INSTANCES_PER_SERVICE;
    private static final int RENEWAL_SECONDS = 30;

    /// Outlasts the phases without heartbeats.
    private static final int LEASE_SECONDS = 600;

    private final TransportClientFactory transport;
    private final List<EurekaHttpClient> clients = new ArrayList<>();

    /// The last acknowledged registrations.
    private final List<AtomicReference<InstanceInfo>> instances = new ArrayList<>();

    RegistryWorkload(List<Integer> ports) throws Exception {
        transport =
                Jersey3TransportClientFactories.getInstance()
                        .newTransportClientFactory(
                                new DefaultEurekaClientConfig(), List.of(), newInstance(0, 0));
        for (int client = 0; client < CLIENTS; client++) {
            String url = "http://" + HOST + ":" + ports.get(client) + "/eureka/";
            clients.add(transport.newClient(new DefaultEndpoint(url)));
            for (int i = 0; i < INSTANCES_PER_CLIENT; i++) {
                instances.add(new AtomicReference<>(newInstance(client, i)));
                register(client, i);
            }
        }
    }

    private static String service(int client, int sequence) {
        return "SERVICE-" + client + "-" + sequence % SERVICES_PER_CLIENT;
    }

    private static InstanceInfo newInstance(int client, int sequence) {
        int port = 20_000 + sequence % INSTANCES_PER_CLIENT;
        return InstanceInfo.Builder.newBuilder()
                .setAppName(service(client, sequence))
                .setVIPAddress(service(client, sequence))
                .setInstanceId(client + "-" + port)
                .setHostName(HOST)
                .setIPAddr(HOST)
                .setPort(port)
                .setDataCenterInfo(new MyDataCenterInfo(DataCenterInfo.Name.MyOwn))
                .setLeaseInfo(
                        LeaseInfo.Builder.newBuilder()
                                .setRenewalIntervalInSecs(RENEWAL_SECONDS)
                                .setDurationInSecs(LEASE_SECONDS)
                                .build())
                .add("version", Long.toString(System.nanoTime()))
                .build();
    }

    private AtomicReference<InstanceInfo> slot(int client, int sequence) {
        return instances.get(client * INSTANCES_PER_CLIENT + sequence % INSTANCES_PER_CLIENT);
    }

    @Override
    public List<Operation> operations() {
        int perSecond = instances.size() / RENEWAL_SECONDS;
        return List.of(
                new Operation("registry heartbeat", perSecond, this::renew),
                new Operation("registry lookup", perSecond, this::lookUp),
                new Operation("registry register", 3, this::register));
    }

    private void register(int client, int sequence) throws IOException {
        InstanceInfo instance = newInstance(client, sequence);
        requireSuccess(clients.get(client).register(instance));
        slot(client, sequence).set(instance);
    }

    private void renew(int client, int sequence) throws IOException {
        InstanceInfo instance = Objects.requireNonNull(slot(client, sequence).get());
        requireSuccess(
                clients.get(client)
                        .sendHeartBeat(instance.getAppName(), instance.getId(), instance, null));
    }

    private void lookUp(int client, int sequence) throws IOException {
        var response = clients.get(client).getApplication(service(client, sequence));
        requireSuccess(response);
        Workload.require(
                response.getEntity().size() == INSTANCES_PER_SERVICE, "A service lacks instances");
    }

    private static void requireSuccess(EurekaHttpResponse<?> response) throws IOException {
        Workload.require(
                response.getStatusCode() / 100 == 2, "HTTP status " + response.getStatusCode());
    }

    /// Reads every instance from another server than the one that registered it.
    @Override
    public void verify() throws Exception {
        for (int client = 0; client < CLIENTS; client++) {
            EurekaHttpClient other = clients.get((client + 1) % CLIENTS);
            for (int i = 0; i < INSTANCES_PER_CLIENT; i++) {
                InstanceInfo instance = Objects.requireNonNull(slot(client, i).get());
                Workload.await(
                        () -> hasReplica(other, instance),
                        "Instance " + instance.getId() + " was not replicated");
            }
        }
    }

    private static boolean hasReplica(EurekaHttpClient client, InstanceInfo instance) {
        InstanceInfo replica =
                client.getInstance(instance.getAppName(), instance.getId()).getEntity();
        return replica != null && replica.getMetadata().equals(instance.getMetadata());
    }

    @Override
    public void close() {
        transport.shutdown();
    }
}
