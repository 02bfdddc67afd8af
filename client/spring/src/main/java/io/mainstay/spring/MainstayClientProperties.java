package io.mainstay.spring;

import io.mainstay.client.ClientOptions;
import io.mainstay.client.Credentials;
import io.mainstay.client.Tls;

import org.jspecify.annotations.Nullable;
import org.springframework.boot.context.properties.ConfigurationProperties;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/// Settings for the connection to the nodes.
@ConfigurationProperties("mainstay.client")
public class MainstayClientProperties {

    /// Node addresses, as host:port. The client connects to one and fails over to the next.
    private List<String> addresses = List.of("localhost:8701");

    /// Namespace of all registrations and lookups. If empty, the user's home namespace.
    private String namespace = "";

    /// User name. Requires a password.
    private @Nullable String username;

    /// Password of the user.
    private @Nullable String password;

    /// Bearer token, as an alternative to user name and password.
    private @Nullable String token;

    /// Heartbeat interval, at least 100 ms.
    private Duration heartbeat = Duration.ofSeconds(1);

    /// Time without a heartbeat after which the node considers this process dead.
    private Duration lease = Duration.ofSeconds(5);

    /// Time allowed to reconnect after the connection breaks, before the node considers this
    /// process dead. At most 1 minute.
    private Duration grace = Duration.ofSeconds(2);

    /// Max delay between connection attempts.
    private Duration maxBackOff = Duration.ofSeconds(5);

    /// Directory in which service views are cached across restarts of this process. Unset by
    /// default.
    private @Nullable Path cacheDirectory;

    private final TlsProperties tls = new TlsProperties();

    /// TLS settings for the connection.
    public static class TlsProperties {

        /// Whether to use TLS.
        private boolean enabled;

        /// PEM file with the trusted CA certificates. Defaults to the JVM's trust store.
        private @Nullable Path trusted;

        public boolean isEnabled() {
            return enabled;
        }

        public void setEnabled(boolean enabled) {
            this.enabled = enabled;
        }

        public @Nullable Path getTrusted() {
            return trusted;
        }

        public void setTrusted(@Nullable Path trusted) {
            this.trusted = trusted;
        }
    }

    /// @throws IllegalStateException if the properties conflict
    ClientOptions.Builder options() {
        ClientOptions.Builder options =
                ClientOptions.builder()
                        .addresses(addresses)
                        .namespace(namespace)
                        .credentials(credentials())
                        .beat(getHeartbeat())
                        .lease(lease)
                        .grace(grace)
                        .maxBackOff(maxBackOff)
                        .cacheDirectory(cacheDirectory);
        return tls.enabled ? options.tls(new Tls(tls.trusted)) : options;
    }

    Credentials credentials() {
        String user = username;
        String secret = password;
        String bearer = token;
        if (bearer != null && user != null) {
            throw new IllegalStateException(
                    "mainstay.client.token and mainstay.client.username are both set; use only one of them.");
        }
        if (bearer != null) {
            return Credentials.token(() -> bearer);
        }
        if (user == null && secret == null) {
            return Credentials.NONE;
        }
        if (user == null || secret == null) {
            throw new IllegalStateException(
                    "mainstay.client.username and mainstay.client.password must be set together; one of them is missing.");
        }
        return Credentials.basic(user, secret);
    }

    public List<String> getAddresses() {
        return addresses;
    }

    public void setAddresses(List<String> addresses) {
        this.addresses = addresses;
    }

    public String getNamespace() {
        return namespace;
    }

    public void setNamespace(String namespace) {
        this.namespace = namespace;
    }

    public @Nullable String getUsername() {
        return username;
    }

    public void setUsername(@Nullable String username) {
        this.username = username;
    }

    public @Nullable String getPassword() {
        return password;
    }

    public void setPassword(@Nullable String password) {
        this.password = password;
    }

    public @Nullable String getToken() {
        return token;
    }

    public void setToken(@Nullable String token) {
        this.token = token;
    }

    public Duration getHeartbeat() {
        return heartbeat;
    }

    public void setHeartbeat(Duration heartbeat) {
        this.heartbeat = heartbeat;
    }

    /// Rejects the removed property, which Spring would otherwise ignore.
    void setBeat(String value) {
        throw new IllegalArgumentException(
                "mainstay.client.beat was removed: set mainstay.client.heartbeat=" + value);
    }

    public Duration getLease() {
        return lease;
    }

    public void setLease(Duration lease) {
        this.lease = lease;
    }

    public Duration getGrace() {
        return grace;
    }

    public void setGrace(Duration grace) {
        this.grace = grace;
    }

    public Duration getMaxBackOff() {
        return maxBackOff;
    }

    public void setMaxBackOff(Duration maxBackOff) {
        this.maxBackOff = maxBackOff;
    }

    public @Nullable Path getCacheDirectory() {
        return cacheDirectory;
    }

    public void setCacheDirectory(@Nullable Path cacheDirectory) {
        this.cacheDirectory = cacheDirectory;
    }

    public TlsProperties getTls() {
        return tls;
    }
}
