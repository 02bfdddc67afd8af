package io.mainstay.bench.changes;

/// Drives a registry under test: subscribers of one service, and instances that are added and
/// removed. Each method that makes a change returns its monotonic start time in nanoseconds, taken
/// before anything is sent.
public interface DiscoveryDriver extends AutoCloseable {

    /// The ways in which an instance is added or removed.
    enum Change {
        REGISTER,
        CANCEL,
        /// The instance's connection is closed without deregistering.
        KILL,
        /// The instance stops sending while its connection stays open. Measured from the expiry of
        /// its lease.
        SILENCE
    }

    /// Makes subscribers report to `timer` from now on. Only one timer is active at a time.
    void watch(PropagationTimer timer);

    int subscribers();

    /// Registers an instance whose process stays alive.
    long register(String id) throws Exception;

    long cancel(String id) throws Exception;

    /// Registers an instance that is killed later. Returns when it is registered.
    void registerKillable(String id) throws Exception;

    long kill(String id) throws Exception;

    /// Registers an instance that sends nothing afterwards. Returns the time at which its lease
    /// expires.
    long registerSilent(String id) throws Exception;

    boolean supports(Change change);
}
