package io.mainstay.spring;

import org.springframework.boot.context.properties.ConfigurationProperties;

import java.net.URI;
import java.time.Duration;
import java.util.List;

/// Settings for distributed locks. The credentials come from `mainstay.client`.
@ConfigurationProperties("mainstay.locks")
public class MainstayLockProperties {

    /// Admin API addresses of the nodes of one cluster. The client fails over between them and
    /// keeps its locks.
    private List<URI> addresses = List.of(URI.create("http://localhost:8700"));

    /// Session timeout: the time without a heartbeat after which this process's locks are released.
    private Duration session = Duration.ofSeconds(15);

    public List<URI> getAddresses() {
        return addresses;
    }

    public void setAddresses(List<URI> addresses) {
        this.addresses = addresses;
    }

    public Duration getSession() {
        return session;
    }

    public void setSession(Duration session) {
        this.session = session;
    }
}
