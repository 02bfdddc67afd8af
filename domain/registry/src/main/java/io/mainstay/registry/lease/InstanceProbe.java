package io.mainstay.registry.lease;

import java.util.function.Consumer;

/// A second opinion on an instance whose beats stopped while many others' did too.
@FunctionalInterface
public interface InstanceProbe {

    /// Asks nobody: what protection holds stays held until it clears.
    InstanceProbe NONE = (_, _, _, done) -> done.accept(ProbeResult.INCONCLUSIVE);

    /// Tries to open a TCP connection, if that address may be asked at all. Does not block; `done` is called once, on any thread, within some
    /// seconds.
    ///
    /// @param address what the instance says of itself: a stranger's word
    /// @param from IP address that its beats or its registration came from, empty if it is not known
    void probe(String address, int port, String from, Consumer<ProbeResult> done);

    enum ProbeResult {
        /// Connected: the process is there.
        ALIVE,
        /// Refused by its host: nobody listens, the process is gone.
        REFUSED,
        /// Time-out or unreachable: says nothing about the instance.
        INCONCLUSIVE
    }
}
