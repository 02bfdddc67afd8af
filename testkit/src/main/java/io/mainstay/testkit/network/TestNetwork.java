package io.mainstay.testkit.network;

import java.util.List;

/// Some hosts, each of which reaches the others until a link is cut. The caller reaches all of them, always.
public interface TestNetwork extends AutoCloseable {

    List<TestHost> hosts();

    /// Nothing that `from` sends arrives at `to` any more, and neither side is told. Returns when it is so.
    void cut(int from, int to);

    /// Ends all cuts.
    ///
    /// @return whether each of them has kept something from arriving
    boolean heal();

    @Override
    void close();
}
