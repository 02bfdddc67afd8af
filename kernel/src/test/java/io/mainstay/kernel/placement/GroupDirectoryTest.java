package io.mainstay.kernel.placement;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.group.ReplicaProgress;
import io.mainstay.kernel.rpc.PeerRpc;
import io.mainstay.kernel.rpc.RpcTransport;
import io.mainstay.platform.Clock;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;

/// The directory of a node that hosts no replica.
class GroupDirectoryTest {
    private static final int GROUP = 7;
    private static final List<Integer> VOTERS = List.of(2, 3, 4);

    private final Set<Integer> connected = new HashSet<>(Set.of(2, 3, 4, 5));
    private final Peers peers = new Peers();
    private final ManualClock clock = new ManualClock();
    private final GroupDirectory directory =
            new GroupDirectory(new PeerRpc(peers), clock, null, connected::contains);

    private static final class ManualClock implements Clock {
        long nanos;

        @Override
        public long nanoTime() {
            return nanos;
        }

        @Override
        public long wallMs() {
            return 0;
        }
    }

    private static final class Peers implements RpcTransport {
        Handler handler;

        @Override
        public int self() {
            return 1;
        }

        @Override
        public Set<Integer> others() {
            return Set.of(2, 3, 4, 5);
        }

        @Override
        public CompletionStage<ByteBuffer> call(int node, ByteBuffer request, Duration timeout) {
            return new CompletableFuture<>();
        }

        @Override
        public void serve(Handler served) {
            handler = served;
        }
    }

    private void report(
            int node,
            int term,
            int leader,
            List<Integer> voters,
            long end,
            ReplicaProgress... followers) {
        ReplicaReport replica =
                new ReplicaReport(
                        GROUP,
                        term,
                        leader,
                        voters,
                        end - 1,
                        end,
                        end,
                        0,
                        0,
                        0,
                        List.of(followers));
        ByteBuffer bytes =
                GroupDirectory.REPORT
                        .requestCodec()
                        .encode(new HostReport(0, 0, List.of(replica), List.of()));
        peers.handler.onRequest(
                node,
                ByteBuffer.allocate(Integer.BYTES + bytes.remaining())
                        .putInt(GroupDirectory.REPORT.number())
                        .put(bytes)
                        .flip());
    }

    @Test
    void deposedLeaderDoesNotOverrideItsSuccessor() {
        report(3, 2, 3, VOTERS, 10);
        report(2, 1, 2, VOTERS, 12);
        assertThat(directory.leader(GROUP)).isEqualTo(3);
        assertThat(directory.group(GROUP + 1)).isNull();
    }

    @Test
    void lostLeaderIsForgottenButTheVotersAreNot() {
        report(2, 1, 2, VOTERS, 10);
        report(3, 1, 2, VOTERS, 10);
        report(5, 1, 2, List.of(2), 1);
        connected.remove(2);
        assertThat(directory.leader(GROUP)).isEqualTo(-1);
        assertThat(directory.group(GROUP).voters()).isEqualTo(VOTERS);
        assertThat(directory.nodes()).containsOnlyKeys(1, 3, 5);
    }

    @Test
    void laggingAndHungVotersAreNotInSync() {
        report(4, 1, 2, VOTERS, 10);
        clock.nanos += TimeUnit.MINUTES.toNanos(1);
        report(3, 1, 2, VOTERS, 5);
        report(2, 1, 2, VOTERS, 10, new ReplicaProgress(3, true, 5, 0, GroupState.MAX_LAG_MS + 1));
        assertThat(directory.group(GROUP).inSync()).containsExactly(2);
    }
}
