package io.mainstay.testkit.network;

import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.ReservedPorts;

import java.nio.file.Path;
import java.util.List;

/// A simulated host for a node.
///
/// @param java the program that starts a JVM on this host
/// @param flags the flags that this JVM needs
/// @param address the loopback address at which clients reach the host
/// @param peerAddress the `host:port` at which the other nodes reach it
public record TestHost(Path java, List<String> flags, String address, String peerAddress) {

    public TestHost {
        flags = List.copyOf(flags);
    }

    /// Returns this machine itself, whose links cannot be cut.
    public static TestHost local() {
        return new TestHost(
                JavaProcess.sameJava(),
                List.of(),
                "127.0.0.1",
                "127.0.0.1:" + ReservedPorts.reserve());
    }
}
