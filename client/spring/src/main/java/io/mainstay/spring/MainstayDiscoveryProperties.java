package io.mainstay.spring;

import io.mainstay.client.InstanceStatus;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/// Settings for this application's registration and for the discovery of other services.
@ConfigurationProperties("mainstay.discovery")
public class MainstayDiscoveryProperties {

    /// Whether this application uses the registry at all.
    private boolean enabled = true;

    /// Whether this application registers itself.
    private boolean register = true;

    /// Service name to register under. Defaults to spring.application.name.
    private @Nullable String service;

    /// Instance id, unique within the service. Defaults to host:service:port.
    private @Nullable String instanceId;

    /// Host name to advertise. Detected automatically if not set.
    private @Nullable String hostname;

    /// IP address of this instance. Detected automatically if not set.
    private @Nullable String ipAddress;

    /// Whether to advertise the IP address instead of the host name.
    private boolean preferIpAddress;

    /// Port to advertise, if it differs from the port that the web server listens on.
    private @Nullable Integer port;

    /// TLS port to advertise. Defaults to the web server's port if server.ssl is configured.
    private @Nullable Integer securePort;

    /// Zone of this instance. Load balancers prefer instances in their own zone.
    private String zone = "";

    /// Relative share of traffic, 0 to 10,000.
    private int weight = 100;

    /// Name of the machine, the same for all instances that run on it. Detected automatically on
    /// Linux if not set.
    private String machine = "";

    /// Labels that subscribers can filter by.
    private Map<String, String> labels = new LinkedHashMap<>();

    /// Free-form metadata that other services can read.
    private Map<String, String> metadata = new LinkedHashMap<>();

    /// Status from the start of the web server until the application is ready.
    private InstanceStatus initialStatus = InstanceStatus.STARTING;

    /// Time to wait on shutdown between going out of service and stopping the web server.
    private Duration drainWait = Duration.ofMillis(500);

    /// Max time for which the first lookup of a service waits for its instances.
    private Duration firstViewTimeout = Duration.ofSeconds(2);

    /// Interval at which the list of service names is polled. Instances are pushed, not polled.
    private Duration catalogInterval = Duration.ofSeconds(10);

    /// Order of this discovery client relative to others.
    private int order = 0;

    private final HealthCheck healthCheck = new HealthCheck();

    /// Settings for deriving the instance's status from the application's health.
    public static class HealthCheck {

        /// Whether the status follows the application's health. Requires the actuator.
        private boolean enabled = true;

        /// Interval between health checks.
        private Duration interval = Duration.ofSeconds(5);

        /// Health group to check, such as "readiness". Defaults to the overall health.
        private @Nullable String group;

        public boolean isEnabled() {
            return enabled;
        }

        public void setEnabled(boolean enabled) {
            this.enabled = enabled;
        }

        public Duration getInterval() {
            return interval;
        }

        public void setInterval(Duration interval) {
            this.interval = interval;
        }

        public @Nullable String getGroup() {
            return group;
        }

        public void setGroup(@Nullable String group) {
            this.group = group;
        }
    }

    public boolean isEnabled() {
        return enabled;
    }

    public void setEnabled(boolean enabled) {
        this.enabled = enabled;
    }

    public boolean isRegister() {
        return register;
    }

    public void setRegister(boolean register) {
        this.register = register;
    }

    public @Nullable String getService() {
        return service;
    }

    public void setService(@Nullable String service) {
        this.service = service;
    }

    public @Nullable String getInstanceId() {
        return instanceId;
    }

    public void setInstanceId(@Nullable String instanceId) {
        this.instanceId = instanceId;
    }

    public @Nullable String getHostname() {
        return hostname;
    }

    public void setHostname(@Nullable String hostname) {
        this.hostname = hostname;
    }

    public @Nullable String getIpAddress() {
        return ipAddress;
    }

    public void setIpAddress(@Nullable String ipAddress) {
        this.ipAddress = ipAddress;
    }

    public boolean isPreferIpAddress() {
        return preferIpAddress;
    }

    public void setPreferIpAddress(boolean preferIpAddress) {
        this.preferIpAddress = preferIpAddress;
    }

    public @Nullable Integer getPort() {
        return port;
    }

    public void setPort(@Nullable Integer port) {
        this.port = port;
    }

    public @Nullable Integer getSecurePort() {
        return securePort;
    }

    public void setSecurePort(@Nullable Integer securePort) {
        this.securePort = securePort;
    }

    public String getZone() {
        return zone;
    }

    public void setZone(String zone) {
        this.zone = zone;
    }

    public int getWeight() {
        return weight;
    }

    public void setWeight(int weight) {
        this.weight = weight;
    }

    public Map<String, String> getLabels() {
        return labels;
    }

    public void setLabels(Map<String, String> labels) {
        this.labels = labels;
    }

    public String getMachine() {
        return machine;
    }

    public void setMachine(String machine) {
        this.machine = machine;
    }

    public Map<String, String> getMetadata() {
        return metadata;
    }

    public void setMetadata(Map<String, String> metadata) {
        this.metadata = metadata;
    }

    public InstanceStatus getInitialStatus() {
        return initialStatus;
    }

    public void setInitialStatus(InstanceStatus initialStatus) {
        this.initialStatus = initialStatus;
    }

    public Duration getDrainWait() {
        return drainWait;
    }

    public void setDrainWait(Duration drainWait) {
        this.drainWait = drainWait;
    }

    public Duration getFirstViewTimeout() {
        return firstViewTimeout;
    }

    public void setFirstViewTimeout(Duration firstViewTimeout) {
        this.firstViewTimeout = firstViewTimeout;
    }

    public Duration getCatalogInterval() {
        return catalogInterval;
    }

    public void setCatalogInterval(Duration catalogInterval) {
        this.catalogInterval = catalogInterval;
    }

    public int getOrder() {
        return order;
    }

    public void setOrder(int order) {
        this.order = order;
    }

    public HealthCheck getHealthCheck() {
        return healthCheck;
    }
}
