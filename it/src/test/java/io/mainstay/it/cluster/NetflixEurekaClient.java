package io.mainstay.it.cluster;

import com.google.common.collect.Iterators;
import com.netflix.appinfo.ApplicationInfoManager;
import com.netflix.appinfo.InstanceInfo;
import com.netflix.appinfo.InstanceInfo.InstanceStatus;
import com.netflix.appinfo.MyDataCenterInstanceConfig;
import com.netflix.appinfo.providers.EurekaConfigBasedInstanceInfoProvider;
import com.netflix.discovery.CacheRefreshedEvent;
import com.netflix.discovery.DefaultEurekaClientConfig;
import com.netflix.discovery.DiscoveryClient;
import com.netflix.discovery.shared.transport.TransportClientFactory;
import com.netflix.discovery.shared.transport.jersey3.Jersey3TransportClientFactories;

import org.glassfish.jersey.internal.ServiceFinder;

import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;

/// Netflix's unmodified Eureka client, configured with all nodes.
public final class NetflixEurekaClient implements HealthyRegistryClient {

    private static final int TIMEOUT_SECONDS = 2;

    static {
        ServiceFinder.setIteratorProvider(new WithoutFastjson());
    }

    private final String id;
    private final DiscoveryClient client;
    private final Set<String> residents;
    private final Set<String> seen = new HashSet<>();
    private final Queue<String> violations = new ConcurrentLinkedQueue<>();

    /// @param residents the ids of instances that must stay visible once this client has seen them
    public NetflixEurekaClient(
            String id, List<String> urls, int leaseSeconds, Set<String> residents) {
        this.id = id;
        this.residents = Set.copyOf(residents);
        Instance instance = new Instance(id, leaseSeconds);
        ApplicationInfoManager manager =
                new ApplicationInfoManager(
                        instance, new EurekaConfigBasedInstanceInfoProvider(instance).get());
        client =
                new DiscoveryClient(
                        manager, new Client(urls), Jersey3TransportClientFactories.getInstance());
        client.registerEventListener(
                event -> {
                    if (event instanceof CacheRefreshedEvent) {
                        onFetch();
                    }
                });
        manager.setInstanceStatus(InstanceStatus.UP);
    }

    /// Hides the extensions of fastjson, which RocketMQ's client brings. They are written for
    /// `javax.ws.rs`, and make every request of Jersey 3 fail.
    private static final class WithoutFastjson extends ServiceFinder.ServiceIteratorProvider {
        private final ServiceFinder.ServiceIteratorProvider all =
                new ServiceFinder.DefaultServiceIteratorProvider();

        @Override
        public <T> Iterator<T> createIterator(
                Class<T> service, String name, ClassLoader loader, boolean ignoresMissing) {
            return all.createIterator(service, name, loader, ignoresMissing);
        }

        @Override
        public <T> Iterator<Class<T>> createClassIterator(
                Class<T> service, String name, ClassLoader loader, boolean ignoresMissing) {
            return Iterators.filter(
                    all.createClassIterator(service, name, loader, ignoresMissing),
                    type -> !type.getName().startsWith("com.alibaba.fastjson"));
        }
    }

    private static final class Instance extends MyDataCenterInstanceConfig {
        private final String id;
        private final int leaseSeconds;

        Instance(String id, int leaseSeconds) {
            this.id = id;
            this.leaseSeconds = leaseSeconds;
        }

        @Override
        public String getInstanceId() {
            return id;
        }

        @Override
        public String getAppname() {
            return "netflix";
        }

        @Override
        public String getHostName(boolean refresh) {
            return "127.0.0.1";
        }

        @Override
        public String getIpAddress() {
            return "127.0.0.1";
        }

        @Override
        public int getLeaseRenewalIntervalInSeconds() {
            return 1;
        }

        @Override
        public int getLeaseExpirationDurationInSeconds() {
            return leaseSeconds;
        }
    }

    private static final class Client extends DefaultEurekaClientConfig {
        private final List<String> urls;

        Client(List<String> urls) {
            this.urls = List.copyOf(urls);
        }

        @Override
        public List<String> getEurekaServerServiceUrls(String zone) {
            return urls;
        }

        @Override
        public int getRegistryFetchIntervalSeconds() {
            return 1;
        }

        @Override
        public int getInitialInstanceInfoReplicationIntervalSeconds() {
            return 1;
        }

        @Override
        public int getEurekaServerReadTimeoutSeconds() {
            return TIMEOUT_SECONDS;
        }

        @Override
        public int getEurekaServerConnectTimeoutSeconds() {
            return TIMEOUT_SECONDS;
        }
    }

    /// Returns the factory of the client's transport, which reports the status of each request.
    public static TransportClientFactory transports() {
        return Jersey3TransportClientFactories.getInstance()
                .newTransportClientFactory(
                        new Client(List.of()), List.of(), instance("netflix", "transport", 1));
    }

    public static InstanceInfo instance(String application, String id, int leaseSeconds) {
        return new InstanceInfo.Builder(
                        new EurekaConfigBasedInstanceInfoProvider(new Instance(id, leaseSeconds))
                                .get())
                .setAppName(application)
                .setStatus(InstanceStatus.UP)
                .build();
    }

    /// Returns an instance's metadata from the client's cache.
    public Map<String, String> metadata(String application, String instanceId) {
        return client.getApplication(application).getByInstanceId(instanceId).getMetadata();
    }

    /// Runs on the client's fetch thread.
    private void onFetch() {
        Set<String> now = new HashSet<>();
        client.getApplications()
                .getRegisteredApplications()
                .forEach(app -> app.getInstances().forEach(one -> now.add(one.getInstanceId())));
        for (String resident : residents) {
            if (now.contains(resident)) {
                seen.add(resident);
            } else if (seen.remove(resident)) {
                violations.add(id + " saw " + resident + " go");
            }
        }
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
        client.shutdown();
    }
}
