package io.mainstay.server.backup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.common.backup.BackupFrame;
import io.mainstay.common.backup.BackupFrameSink;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcTransport;
import io.mainstay.platform.Platform;
import io.mainstay.platform.real.RealPlatform;
import io.mainstay.platform.sim.SimClock;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/// Tests the lease under which a node keeps its replicas pinned for another node's backup.
class BackupSourceServerTest {

    private final SimClock clock = new SimClock(0);
    private final PeerRpc rpc = new PeerRpc(RpcTransport.STANDALONE);
    private final CountDownLatch unpinned = new CountDownLatch(1);

    @TempDir Path directory;

    private final class OneRecord implements BackupSource {
        @Override
        public Size size() {
            return new Size(1, 1);
        }

        @Override
        public void writeTo(BackupFrameSink frames, Map<Integer, Long> ends) throws IOException {
            frames.write(BackupFrame.Type.RECORD);
        }

        @Override
        public void close() {
            unpinned.countDown();
        }
    }

    private BackupSourceServer serve() throws IOException {
        Platform real = RealPlatform.at(directory);
        return new BackupSourceServer(
                rpc,
                new Platform(clock, real.random(), real.disk(), real.threads()),
                _ -> new OneRecord());
    }

    @Test
    void expiredLeaseUnpinsAndFailsALateRead() throws Exception {
        try (var _ = serve();
                var source = new RemoteBackupSource(rpc, 1, 7, List.of(1))) {
            clock.advance(BackupSourceServer.LEASE_TIME);
            assertThat(unpinned.await(1, TimeUnit.MINUTES)).isTrue();
            assertThatThrownBy(() -> source.writeTo((_, _) -> {}, Map.of(1, 5L)))
                    .isInstanceOf(IOException.class);
        }
    }

    @Test
    void renewedLeaseOutlastsItsTime() throws Exception {
        try (var _ = serve();
                var source = new RemoteBackupSource(rpc, 1, 7, List.of(1))) {
            for (int i = 0; i < 5; i++) {
                clock.advance(BackupSourceServer.LEASE_TIME.dividedBy(2));
                source.renew();
            }
            List<BackupFrame.Type> frames = new ArrayList<>();
            source.writeTo((type, _) -> frames.add(type), Map.of(1, 5L));
            assertThat(frames).containsExactly(BackupFrame.Type.RECORD);
        }
    }
}
