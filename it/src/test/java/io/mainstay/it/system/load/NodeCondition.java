package io.mainstay.it.system.load;

import java.util.Locale;

/// The effect of the current fault on a node.
public enum NodeCondition {
    HEALTHY,
    /// Down, paused or partitioned. Such a node may serve its last registry, documents and routes.
    DISCONNECTED,
    FULL_DISK;

    String circumstance() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
