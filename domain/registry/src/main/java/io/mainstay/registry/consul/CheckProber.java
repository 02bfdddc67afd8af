package io.mainstay.registry.consul;

import io.mainstay.registry.api.ConsulCheck;
import io.mainstay.registry.api.ConsulHealth;

import java.util.function.BiConsumer;

/// Runs an HTTP or TCP check once.
public interface CheckProber {
    /// The max number of probes that a node runs at a time.
    int MAX_PENDING = 512;

    /// Does not block.
    ///
    /// @param done receives the status and the output once, on any thread, within the check's timeout
    void probe(ConsulCheck check, BiConsumer<ConsulHealth, String> done);
}
