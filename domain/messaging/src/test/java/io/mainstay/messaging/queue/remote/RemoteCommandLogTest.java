package io.mainstay.messaging.queue.remote;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.kernel.group.Durability;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.Proposal;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.messaging.queue.state.PublishReply;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// Tests publishes that are forwarded to a leader whose disk becomes full.
class RemoteCommandLogTest implements SessionLink, QueueClusterView {

    private static final ProposalOutcome FULL =
            new ProposalOutcome.Rejected(ProposalOutcome.Reason.DISK_FULL, "full");
    private static final ProposalOutcome STORED =
            new ProposalOutcome.Applied(7, List.of(PublishReply.STORED, PublishReply.STORED));

    private final List<SessionRequest.Propose> sent = new ArrayList<>();
    private final List<String> completed = new ArrayList<>();
    private final RemoteCommandLog log =
            new RemoteCommandLog(
                    new RemoteSessionManager(this, this, 1, () -> 0, 60_000), GroupKind.DATA.id(1));

    private void publish(String... names) {
        for (String name : names) {
            Proposal proposal =
                    new Proposal(
                            Durability.QUORUM_FSYNC,
                            outcome ->
                                    completed.add(
                                            name
                                                    + (outcome instanceof ProposalOutcome.Applied
                                                            ? " stored"
                                                            : " rejected")));
            proposal.add(MachineId.QUEUES, 1, ByteBuffer.allocate(1));
            log.propose(proposal);
        }
    }

    private void respond(int index, ProposalOutcome outcome) {
        log.onResponse(new SessionResponse.Proposed(sent.get(index).call(), outcome));
    }

    @Test
    void rejectionDoesNotResendEarlierMessagesThatAwaitTheirCommit() {
        publish("a", "b", "c");

        respond(1, FULL);
        assertThat(sent).as("a may be in the log").hasSize(3);

        respond(0, STORED);
        assertThat(completed).containsExactly("a stored", "b rejected");
        assertThat(sent).hasSize(4);
        assertThat(sent.getLast().number()).as("c").isEqualTo(1);
        assertThat(sent.getLast().sender()).isNotEqualTo(sent.getFirst().sender());
    }

    @Test
    void messageBehindARejectedOneCanBeRejectedToo() {
        publish("a", "b");

        respond(0, FULL);
        respond(2, FULL);

        assertThat(completed).containsExactly("a rejected", "b rejected");
    }

    @Test
    void resentMessagesFailIfTheNextLeaderHasNoSpace() {
        publish("a", "b");
        log.onOpened();
        assertThat(sent).hasSize(4);

        respond(2, FULL);

        assertThat(completed).containsExactly("a rejected", "b rejected");
        assertThat(sent).as("b may be in the log, and must not get a new number").hasSize(4);
        publish("c");
        assertThat(sent.getLast().number()).isEqualTo(1);
        assertThat(sent.getLast().sender()).isNotEqualTo(sent.getFirst().sender());
    }

    @Override
    public void sendRequest(int node, ByteBuffer frame) {
        if (SessionRequest.CODEC.decode(new FrameSplitter().reassemble(frame).bytes())
                instanceof SessionRequest.Propose propose) {
            sent.add(propose);
        }
    }

    @Override
    public void sendResponse(int node, ByteBuffer frame) {
        throw new AssertionError("this node serves no session");
    }

    @Override
    public Leader leader(int group) {
        return new Leader(2, 1);
    }

    @Override
    public boolean isReachable(int node) {
        return true;
    }

    @Override
    public long revision() {
        return 1;
    }

    @Override
    public boolean hasQueue(long id) {
        return true;
    }
}
