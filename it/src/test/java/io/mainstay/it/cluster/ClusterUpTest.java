package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.mainstay.platform.sim.LongTest;
import io.mainstay.server.Main;
import io.mainstay.testkit.AotStartCache;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.network.NamespaceNetwork;
import io.mainstay.testkit.tools.TestTools;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

import java.io.File;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/// Runs `mainstay cluster up` with its fixed ports, in a network namespace.
@LongTest
@ExtendWith(ClusterPermit.class)
class ClusterUpTest {

    private static final int DTM_GRPC_PORT_OF_NODE_2 = 36_890;
    private static final String LAST_LINE = "kill a process";

    /// Runs the command while an outgoing connection has one of the cluster's ports.
    static final class BesideAConnection {
        public static void main(String[] arguments) throws Exception {
            assertThat(
                            new ProcessBuilder(TestTools.require("ip"), "link", "set", "lo", "up")
                                    .start()
                                    .waitFor())
                    .isZero();
            InetAddress loopback = InetAddress.getLoopbackAddress();
            try (ServerSocket server = new ServerSocket(0, 1, loopback);
                    Socket _ =
                            new Socket(
                                    loopback,
                                    server.getLocalPort(),
                                    loopback,
                                    DTM_GRPC_PORT_OF_NODE_2)) {
                Main.main(arguments);
            }
        }
    }

    @Test
    void sixNodesStartAlthoughAnEphemeralPortIsTaken(@TempDir Path directory) {
        assumeTrue(NamespaceNetwork.isSupported(), "needs root, iproute2 and nftables");
        List<String> flags = new ArrayList<>(JavaProcess.quickStartFlags("256m"));
        flags.add("--enable-native-access=ALL-UNNAMED");
        flags.addAll(AotStartCache.flags());
        try (JavaProcess up =
                JavaProcess.start(
                        new JavaProcess.Command(
                                "cluster up",
                                NamespaceNetwork.isolatedJava(directory),
                                flags,
                                JavaProcess.sameClasspath()
                                        + File.pathSeparator
                                        + "target/test-classes",
                                BesideAConnection.class.getName(),
                                List.of(
                                        "cluster",
                                        "up",
                                        "--nodes",
                                        "6",
                                        "--data",
                                        directory.toString()),
                                directory.resolve("up.log")))) {
            Conditions.await(
                    "six nodes",
                    Duration.ofMinutes(10),
                    () -> !up.isAlive() || up.log().contains(LAST_LINE));
            up.kill();

            assertThat(up.log())
                    .contains(
                            "A cluster of 6 is ready", "node-2 uses a free port for dtm-grpc.port");
            assertThat(directory.resolve("node-2.json"))
                    .content()
                    .contains("dtm-grpc", ":5772")
                    .doesNotContain(":" + DTM_GRPC_PORT_OF_NODE_2);
        }
    }
}
