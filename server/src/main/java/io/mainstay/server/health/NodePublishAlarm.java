package io.mainstay.server.health;

import io.mainstay.common.NamespaceName;
import io.mainstay.kernel.disk.DiskQuotaMonitor;
import io.mainstay.messaging.api.PublishAlarm;

import java.util.Objects;

/// Combines the alarm of the whole node with the disk quotas of the namespaces.
public record NodePublishAlarm(ResourceAlarm node, DiskQuotaMonitor quota) implements PublishAlarm {

    @Override
    public String reason(String vhost) {
        return node.isBlocked()
                ? node.reason()
                : Objects.requireNonNullElse(quota.rejection(NamespaceName.ofVhost(vhost)), "");
    }

    @Override
    public void addListener(Runnable listener) {
        node.addListener(listener);
        quota.addListener(listener);
    }
}
