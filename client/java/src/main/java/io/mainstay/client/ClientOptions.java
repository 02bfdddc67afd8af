package io.mainstay.client;

import org.jspecify.annotations.Nullable;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.UUID;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Connection options for a [MainstayClient]. Immutable; create them with [#builder()].
///
/// @param addresses node addresses as `host:port`; the client connects to one and fails over to the
///     next
/// @param namespace the namespace of all registrations and subscriptions; empty for the user's
///     home namespace
/// @param clientId identifies this process across reconnects
/// @param description a label for operators, such as "orders 2.3 on host-17"
/// @param beat the heartbeat interval
/// @param lease the time without a heartbeat after which the node considers this process dead
/// @param grace the time allowed to reconnect after the connection breaks
/// @param maxBackOff the max delay between connection attempts
/// @param cacheDirectory stores the latest views across restarts of this process; `null` disables
///     the cache
/// @param tls the TLS settings; `null` for plaintext
public record ClientOptions(
        List<String> addresses,
        String namespace,
        String clientId,
        String description,
        Credentials credentials,
        @Nullable Tls tls,
        Duration beat,
        Duration lease,
        Duration grace,
        Duration maxBackOff,
        @Nullable Path cacheDirectory,
        ClientListener listener) {

    private static final Pattern ADDRESS = Pattern.compile("(\\[[^]]+]|[^:\\s]+):(\\d{1,5})");

    public ClientOptions {
        addresses = List.copyOf(addresses);
        if (addresses.isEmpty()) {
            throw new IllegalArgumentException("At least one node address is required.");
        }
        for (String address : addresses) {
            Matcher parts = ADDRESS.matcher(address);
            if (!parts.matches() || Integer.parseInt(parts.group(2)) > 65_535) {
                throw new IllegalArgumentException(
                        "Invalid address '%s': expected host:port, such as localhost:8701."
                                .formatted(address));
            }
        }
        if (beat.toMillis() < 100 || lease.compareTo(beat) < 0) {
            throw new IllegalArgumentException(
                    "The heartbeat interval must be at least 100 ms, and the lease (%s) must not be shorter than the heartbeat interval (%s)."
                            .formatted(lease, beat));
        }
    }

    public static Builder builder() {
        return new Builder();
    }

    /// Builds [ClientOptions]. Options that are not set have the protocol's defaults.
    public static final class Builder {
        private List<String> addresses = List.of("localhost:8701");
        private String namespace = "";
        private String clientId = UUID.randomUUID().toString();
        private String description = "";
        private Credentials credentials = Credentials.NONE;
        private @Nullable Tls tls;
        private Duration heartbeat = Duration.ofSeconds(1);
        private Duration lease = Duration.ofSeconds(5);
        private Duration grace = Duration.ofSeconds(2);
        private Duration maxBackOff = Duration.ofSeconds(5);
        private @Nullable Path cacheDirectory;
        private ClientListener listener = new ClientListener() {};

        private Builder() {}

        public Builder addresses(String... hostAndPort) {
            addresses = List.of(hostAndPort);
            return this;
        }

        public Builder addresses(List<String> hostAndPort) {
            addresses = List.copyOf(hostAndPort);
            return this;
        }

        public Builder namespace(String name) {
            namespace = Objects.requireNonNull(name);
            return this;
        }

        public Builder clientId(String id) {
            clientId = id;
            return this;
        }

        public Builder description(String text) {
            description = text;
            return this;
        }

        public Builder credentials(Credentials value) {
            credentials = value;
            return this;
        }

        public Builder tls(Tls value) {
            tls = value;
            return this;
        }

        /// Sets the heartbeat interval.
        ///
        /// @param interval at least 100 ms
        public Builder beat(Duration interval) {
            heartbeat = interval;
            return this;
        }

        public Builder lease(Duration duration) {
            lease = duration;
            return this;
        }

        /// Sets the time allowed to reconnect after the connection breaks.
        ///
        /// @param time at most one minute
        public Builder grace(Duration time) {
            grace = time;
            return this;
        }

        public Builder maxBackOff(Duration time) {
            maxBackOff = time;
            return this;
        }

        public Builder cacheDirectory(@Nullable Path directory) {
            cacheDirectory = directory;
            return this;
        }

        public Builder listener(ClientListener value) {
            listener = value;
            return this;
        }

        /// @throws IllegalArgumentException if an option is invalid
        public ClientOptions build() {
            return new ClientOptions(
                    addresses,
                    namespace,
                    clientId,
                    description,
                    credentials,
                    tls,
                    heartbeat,
                    lease,
                    grace,
                    maxBackOff,
                    cacheDirectory,
                    listener);
        }
    }
}
