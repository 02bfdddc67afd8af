package io.mainstay.testkit.network;

import java.util.List;

/// A set of hosts that reach each other until a link is cut. The caller can always reach all of
/// them.
public interface TestNetwork extends AutoCloseable {

    List<TestHost> hosts();

    /// Drops everything that `from` sends to `to`, without notifying either side. Returns when the
    /// cut is in effect.
    void cut(int from, int to);

    /// Restores all links.
    ///
    /// @return whether every cut actually dropped traffic
    boolean heal();

    @Override
    void close();
}
