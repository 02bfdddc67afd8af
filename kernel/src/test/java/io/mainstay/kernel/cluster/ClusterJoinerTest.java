package io.mainstay.kernel.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.kernel.group.RaftGroupsConfig;
import io.mainstay.kernel.peer.CallKind;
import io.mainstay.kernel.peer.TcpPeerLink;
import io.mainstay.platform.Platform;
import io.mainstay.platform.real.RealPlatform;
import io.mainstay.platform.real.SystemClock;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;

class ClusterJoinerTest {

    @Test
    void joinIsRetriedWhileTheMemberStartsButNotAfterAFinalRejection(@TempDir Path directory)
            throws Exception {
        Platform platform = RealPlatform.at(directory);
        ClusterCa ca = ClusterCa.create("cluster", Instant.now());
        BootstrapEndpoint starting = new BootstrapEndpoint(new MembersMachine());
        AtomicInteger requests = new AtomicInteger();
        try (TcpPeerLink member = new TcpPeerLink(platform.threads())) {
            member.enableTls(ca.issueKeys("cluster", 1, Instant.now()), new SystemClock());
            member.joinCalls()
                    .serve(
                            CallKind.CLUSTER,
                            (_, request) ->
                                    requests.incrementAndGet() == 1
                                            ? starting.onRequest(request)
                                            : CompletableFuture.failedFuture(
                                                    new IOException("final rejection")));
            int port = member.listen(new InetSocketAddress("127.0.0.1", 0)).getPort();
            JoinTarget target =
                    new JoinTarget(
                            "127.0.0.1:" + port,
                            JoinToken.of(ca, new byte[JoinToken.SECRET_BYTES]).encode());

            assertThatThrownBy(
                            () ->
                                    ClusterJoiner.join(
                                            platform,
                                            target,
                                            "two",
                                            "127.0.0.1:1",
                                            "test",
                                            0,
                                            RaftGroupsConfig.DEFAULT,
                                            true,
                                            null))
                    .hasMessageContaining("final rejection");
            assertThat(requests).hasValue(2);
        }
    }
}
