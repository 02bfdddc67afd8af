package io.mainstay.spring;

import org.springframework.boot.context.properties.ConfigurationProperties;

import java.time.Duration;

/// Settings for applying gateway route policies (timeouts, retries, bulkhead, circuit breaker and
/// fallback) to load-balanced calls.
@ConfigurationProperties("mainstay.calls")
public class MainstayCallsProperties {

    /// Address of the node's admin API from which call policies are fetched, such as
    /// http://localhost:8700. Unset by default, so no policies are applied.
    private String node = "";

    /// Interval at which call policies are refreshed.
    private Duration refresh = Duration.ofSeconds(5);

    /// Whether blocking calls run on separate threads, so that a hung call is abandoned when its
    /// route's timeout elapses. Each service uses at most as many threads as its Bulkhead has
    /// permits.
    private boolean ownThreads;

    public String getNode() {
        return node;
    }

    public void setNode(String node) {
        this.node = node;
    }

    public Duration getRefresh() {
        return refresh;
    }

    public void setRefresh(Duration refresh) {
        this.refresh = refresh;
    }

    public boolean isOwnThreads() {
        return ownThreads;
    }

    public void setOwnThreads(boolean ownThreads) {
        this.ownThreads = ownThreads;
    }
}
