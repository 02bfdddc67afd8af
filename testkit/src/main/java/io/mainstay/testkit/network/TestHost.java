package io.mainstay.testkit.network;

import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.JavaProcess;

import java.nio.file.Path;
import java.util.List;

/// Where a node runs.
///
/// @param java the program that starts a JVM there
/// @param flags that this JVM needs
/// @param address at which clients reach what listens there; it is one of loopback
/// @param peerAddress `host:port` at which the other nodes reach it
public record TestHost(Path java, List<String> flags, String address, String peerAddress) {

    public TestHost {
        flags = List.copyOf(flags);
    }

    /// This machine as it is, with links that nobody cuts.
    public static TestHost local() {
        return new TestHost(
                JavaProcess.sameJava(), List.of(), "127.0.0.1", "127.0.0.1:" + ReservedPorts.reserve());
    }
}
