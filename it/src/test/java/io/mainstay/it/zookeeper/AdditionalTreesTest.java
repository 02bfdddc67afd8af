package io.mainstay.it.zookeeper;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.InProcessCli;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.ReservedPorts;
import io.mainstay.testkit.TestCertificate;
import io.mainstay.testkit.TestNode;

import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.common.ClientX509Util;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Tests an additional znode tree on its own TLS port, through clients and the CLI.
@LongTest
class AdditionalTreesTest {

    @TempDir Path directory;

    @Test
    void aTreeHasAPortOverTlsAndCommandsReachIt() throws Exception {
        TestCertificate certificate = TestCertificate.create(directory.resolve("tls"), "EC");
        int port = ReservedPorts.reserve();
        try (TestNode node =
                        EmbeddedNode.start(
                                directory.resolve("node"),
                                "tls.certificate=" + certificate.certificate(),
                                "tls.key=" + certificate.key(),
                                "zookeeper-tls.port=0",
                                "zookeeper-tls.tree-ports=" + port);
                ZooKeeper client = client(port, certificate)) {
            client.create(
                    "/apart", new byte[] {'a'}, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            Map<String, String> environment =
                    Map.of(
                            "MAINSTAY_SERVER",
                            node.httpUrl(),
                            "MAINSTAY_CA",
                            certificate.certificate().toString());
            InProcessCli program = new InProcessCli(environment);
            assertThat(program.run("znode", "tree", "--tree", "2").out()).contains("  apart  1 B");
            assertThat(program.run("znode", "tree").out()).doesNotContain("apart");
        }
    }

    private static ZooKeeper client(int port, TestCertificate certificate) throws Exception {
        ZKClientConfig settings = new ZKClientConfig();
        settings.setProperty(ZKClientConfig.SECURE_CLIENT, "true");
        settings.setProperty(
                ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET,
                "org.apache.zookeeper.ClientCnxnSocketNetty");
        try (ClientX509Util names = new ClientX509Util()) {
            settings.setProperty(
                    names.getSslTruststoreLocationProperty(), certificate.trustStore().toString());
            settings.setProperty(names.getSslTruststorePasswdProperty(), TestCertificate.PASSWORD);
            settings.setProperty(names.getSslTruststoreTypeProperty(), "PKCS12");
        }
        CountDownLatch connected = new CountDownLatch(1);
        ZooKeeper client =
                new ZooKeeper(
                        "127.0.0.1:" + port,
                        40_000,
                        event -> {
                            if (event.getState() == KeeperState.SyncConnected) {
                                connected.countDown();
                            }
                        },
                        settings);
        assertThat(connected.await(1, TimeUnit.MINUTES)).isTrue();
        return client;
    }
}
