package io.mainstay.registry.lease;

import io.mainstay.common.outbound.OutboundPolicy;

import java.util.function.Consumer;

/// Checks whether an instance is still running after it stopped sending heartbeats together with
/// many others.
@FunctionalInterface
public interface InstanceProbe {

    /// Probes nothing, so evictions stay suspended until protection ends.
    InstanceProbe NONE = (_, _, _, done) -> done.accept(ProbeResult.INCONCLUSIVE);

    /// Tries to open a TCP connection, if probing that address is allowed. Does not block; `done`
    /// is called once, on any thread, within a few seconds.
    ///
    /// @param address the address that the instance declares; untrusted
    /// @param from the source IP address of its heartbeats or registration; empty if unknown
    void probe(String address, int port, String from, Consumer<ProbeResult> done);

    /// Like [#probe], for a trusted registration: resolves the host, and connects to any address
    /// that `policy` allows.
    default void probeWithin(
            OutboundPolicy policy, String host, int port, Consumer<ProbeResult> done) {
        done.accept(ProbeResult.INCONCLUSIVE);
    }

    enum ProbeResult {
        /// The connection succeeded: the process is running.
        ALIVE,
        /// The host refused the connection: nothing is listening, so the process is dead.
        REFUSED,
        /// The connection timed out or the host is unreachable, which says nothing about the
        /// instance.
        UNREACHABLE,
        /// No probe was made.
        INCONCLUSIVE
    }
}
