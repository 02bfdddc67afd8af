package io.mainstay.messaging.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.question.RpcTransport;
import io.mainstay.kernel.question.PeerRpc;
import io.mainstay.messaging.api.Topology;
import io.mainstay.messaging.api.TopologyChange;
import io.mainstay.messaging.api.TopologyOutcome;
import io.mainstay.messaging.api.TopologyView;
import io.mainstay.messaging.topology.view.Permissions;
import io.mainstay.messaging.topology.view.PersistentMap;
import io.mainstay.messaging.topology.view.PublishedTopology;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/// A change is answered when the other nodes have said that they show it, and not earlier.
class TopologyEverywhereTest {

    private static final ByteBuffer YES = ByteBuffer.allocate(1).put(0, (byte) 1);

    /// Answers changes when the test says so.
    private static final class Here implements Topology {
        final Queue<CompletableFuture<TopologyOutcome>> changes = new ArrayDeque<>();
        private long revision;

        @Override
        public TopologyView view() {
            return new PublishedTopology(
                    revision,
                    PersistentMap.empty(),
                    PersistentMap.empty(),
                    Permissions.NONE,
                    Map.of());
        }

        @Override
        public CompletableFuture<TopologyOutcome> change(TopologyChange change) {
            CompletableFuture<TopologyOutcome> answer = new CompletableFuture<>();
            changes.add(answer);
            return answer;
        }

        @Override
        public CompletableFuture<Void> latest() {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public CompletableFuture<TopologyOutcome> connectionClosed(String owner) {
            throw new UnsupportedOperationException();
        }
    }

    /// One other node, which answers when the test says so.
    private static final class OneOther implements RpcTransport {
        final Queue<CompletableFuture<ByteBuffer>> asked = new ArrayDeque<>();

        @Override
        public int self() {
            return 1;
        }

        @Override
        public Set<Integer> others() {
            return Set.of(2);
        }

        @Override
        public CompletionStage<ByteBuffer> call(int node, ByteBuffer request, Duration timeout) {
            CompletableFuture<ByteBuffer> answer = new CompletableFuture<>();
            asked.add(answer);
            return answer;
        }

        @Override
        public void serve(Handler handler) {}
    }

    private final Here here = new Here();
    private final OneOther other = new OneOther();
    private final TopologyEverywhere everywhere =
            new TopologyEverywhere(here, new PeerRpc(other), node -> true);

    private CompletableFuture<TopologyOutcome> change() {
        return everywhere.change(new TopologyChange.DeleteVhost("any"));
    }

    private void isShownHere() {
        here.revision++;
        everywhere.shown(here.revision);
    }

    private void isAnsweredByTheLog() {
        here.changes.remove().complete(TopologyOutcome.Done.CHANGED);
    }

    private void theOtherShowsIt() {
        other.asked.remove().complete(YES.duplicate());
    }

    @Test
    void isAnsweredWhenTheOtherNodeShowsIt() {
        CompletableFuture<TopologyOutcome> first = change();
        isShownHere();
        isAnsweredByTheLog();
        assertThat(first).isNotDone();
        theOtherShowsIt();
        assertThat(first).isCompleted();
    }

    @Test
    void whatIsShownHereBehindTheQuestionIsAskedAnew() {
        CompletableFuture<TopologyOutcome> first = change();
        CompletableFuture<TopologyOutcome> second = change();
        isShownHere();
        isAnsweredByTheLog();
        isShownHere();
        theOtherShowsIt();
        assertThat(first).isCompleted();
        isAnsweredByTheLog();
        assertThat(second).isNotDone();
        theOtherShowsIt();
        assertThat(second).isCompleted();
    }

    @Test
    void aNodeThatDoesNotAnswerIsWaitedForOnce() {
        CompletableFuture<TopologyOutcome> first = change();
        isShownHere();
        isAnsweredByTheLog();
        other.asked.remove().completeExceptionally(new IllegalStateException("too late"));
        assertThat(first).isCompleted();
        CompletableFuture<TopologyOutcome> second = change();
        isShownHere();
        isAnsweredByTheLog();
        assertThat(second).isCompleted();
    }
}
