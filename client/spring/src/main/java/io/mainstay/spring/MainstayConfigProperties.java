package io.mainstay.spring;

import org.springframework.boot.context.properties.ConfigurationProperties;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;

/// Settings for `spring.config.import=mainstay:`.
@ConfigurationProperties("mainstay.config")
public class MainstayConfigProperties {
    /// Whether a changed document refreshes the application.
    private boolean refresh = true;

    /// Time to wait for a node at startup.
    private Duration timeout = Duration.ofSeconds(30);

    /// Labels of this instance, which gray releases select.
    private final Map<String, String> labels = new LinkedHashMap<>();

    public boolean isRefresh() {
        return refresh;
    }

    public void setRefresh(boolean refresh) {
        this.refresh = refresh;
    }

    public Duration getTimeout() {
        return timeout;
    }

    public void setTimeout(Duration timeout) {
        this.timeout = timeout;
    }

    public Map<String, String> getLabels() {
        return labels;
    }
}
