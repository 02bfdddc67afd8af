package io.mainstay.transactions.spring;

import org.springframework.boot.context.properties.ConfigurationProperties;

import java.time.Duration;

/// Settings for distributed transactions.
@ConfigurationProperties("mainstay.transactions")
public class MainstayTransactionsProperties {

    /// Address of the node's transaction API, or those of a cluster's nodes, separated by commas. Put
    /// `user:password@` before each host if the nodes require authentication.
    private String node = "http://localhost:36789";

    /// Address at which the node calls this application to compensate steps: a URL, or lb://
    /// followed by the registered service name. Defaults to lb:// and spring.application.name.
    private String address = "";

    /// Whether to create the tables barrier, outbox_message and outbox_publisher at startup.
    private boolean createTables = true;

    /// Retention of barrier rows. Older rows are deleted at startup.
    private Duration keep = Duration.ofDays(30);

    /// Interval at which the outbox is polled for messages left by other instances, and the retry
    /// delay after a failure.
    private Duration outboxPause = Duration.ofSeconds(1);

    /// Interval at which this application reports its completed branches to the node, to detect
    /// discrepancies with the node's log. 0 disables reports.
    private Duration reportEvery = Duration.ofHours(1);

    public String getNode() {
        return node;
    }

    public void setNode(String node) {
        this.node = node;
    }

    public String getAddress() {
        return address;
    }

    public void setAddress(String address) {
        this.address = address;
    }

    public boolean isCreateTables() {
        return createTables;
    }

    public void setCreateTables(boolean createTables) {
        this.createTables = createTables;
    }

    public Duration getKeep() {
        return keep;
    }

    public void setKeep(Duration keep) {
        this.keep = keep;
    }

    public Duration getReportEvery() {
        return reportEvery;
    }

    public void setReportEvery(Duration reportEvery) {
        this.reportEvery = reportEvery;
    }

    public Duration getOutboxPause() {
        return outboxPause;
    }

    public void setOutboxPause(Duration outboxPause) {
        this.outboxPause = outboxPause;
    }
}
