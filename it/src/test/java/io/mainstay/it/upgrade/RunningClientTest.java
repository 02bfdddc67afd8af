package io.mainstay.it.upgrade;

import com.rabbitmq.client.Connection;

import io.mainstay.client.Credentials;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.JavaProcess;
import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;

/// Tests a client that keeps running while its node is upgraded. [UpgradeTest] covers a client
/// that was stopped during the upgrade.
@LongTest
class RunningClientTest {

    @TempDir Path directory;

    @Test
    void clientContinuesAcrossTheUpgrade() throws Exception {
        Path home = directory.resolve("node");
        int port;
        RevisionCheckingSubscriber subscriber;
        try (NodeProcess old =
                NodeProcess.start(
                        JavaProcess.sameJava(),
                        List.of(),
                        Release.firstClasspath(),
                        home,
                        UpgradeTest.settings(8))) {
            port = old.grpcPort();
            Connection open = FirstReleaseData.connect(old, "guest", "guest");
            FirstReleaseData.registry(old);
            subscriber =
                    new RevisionCheckingSubscriber(
                            port, directory.resolve("cache"), Credentials.NONE);
            subscriber.awaitStored();
            old.kill();
            open.abort();
        }
        String[] settings = {"groups.data=8", "journal.segment-bytes=16MiB", "grpc.port=" + port};
        try (subscriber;
                NodeProcess node = NodeProcess.start(home, settings)) {
            FirstReleaseData.change(node, subscriber, "");
        }
    }
}
