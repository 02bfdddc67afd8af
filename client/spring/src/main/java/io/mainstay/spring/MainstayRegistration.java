package io.mainstay.spring;

import io.mainstay.client.Instance;
import io.mainstay.client.InstanceStatus;

import org.jspecify.annotations.Nullable;
import org.springframework.cloud.client.serviceregistry.Registration;

import java.net.URI;
import java.util.Map;

/// This application's own instance. Its ports are 0 until the web server is listening.
public final class MainstayRegistration implements Registration {
    private final LocalInstanceResolver resolver;
    private volatile @Nullable MainstayServiceInstance resolved;

    MainstayRegistration(LocalInstanceResolver resolver) {
        this.resolver = resolver;
    }

    /// Returns the instance with the given status. The first call after the web server has started
    /// fixes the host, ports and id.
    Instance instance(InstanceStatus status) {
        return current().instance().withStatus(status);
    }

    private MainstayServiceInstance current() {
        MainstayServiceInstance cached = resolved;
        if (cached != null) {
            return cached;
        }
        MainstayServiceInstance found =
                new MainstayServiceInstance(resolver.describe(InstanceStatus.STARTING));
        if (found.getPort() > 0) {
            resolved = found;
        }
        return found;
    }

    @Override
    public String getInstanceId() {
        return current().getInstanceId();
    }

    @Override
    public String getServiceId() {
        return current().getServiceId();
    }

    @Override
    public String getHost() {
        return current().getHost();
    }

    @Override
    public int getPort() {
        return current().getPort();
    }

    @Override
    public boolean isSecure() {
        return current().isSecure();
    }

    @Override
    public URI getUri() {
        return current().getUri();
    }

    @Override
    public Map<String, String> getMetadata() {
        return current().getMetadata();
    }
}
