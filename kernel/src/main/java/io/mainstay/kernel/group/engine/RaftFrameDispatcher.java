package io.mainstay.kernel.group.engine;

import io.mainstay.kernel.group.proposal.ForwardedProposalHandler;
import io.mainstay.kernel.group.proposal.ProposalForwarder;
import io.mainstay.kernel.group.transport.RaftFrame;

/// Dispatches a group's incoming frames to the components that talk to other nodes. Confined to the
/// driver thread.
record RaftFrameDispatcher(
        PeerChannel channel,
        ReadIndex reads,
        ProposalForwarder forwarder,
        ForwardedProposalHandler forwardedProposals,
        QuorumMembership membership,
        FetchExpirationService expirations) {

    void dispatch(int node, RaftFrame frame) {
        switch (frame.kind()) {
            case RaftFrame.REQUEST, RaftFrame.HELD_FETCH -> channel.onRequest(node, frame);
            case RaftFrame.RESPONSE -> channel.onResponse(node, frame);
            case RaftFrame.LEADER_CHECK_REQUEST -> reads.onLeaderCheckRequest(node, frame);
            case RaftFrame.LEADER_CHECK_RESPONSE -> reads.onLeaderCheckResponse(node, frame);
            case RaftFrame.PROPOSAL -> forwardedProposals.onProposal(node, frame);
            case RaftFrame.LARGE_PROPOSAL -> forwardedProposals.onChunk(node, frame);
            case RaftFrame.PAYLOAD_RECEIVED ->
                    forwarder.onPayloadReceived(
                            frame.body().getLong(), frame.correlationId(), frame.body().getInt());
            case RaftFrame.PROPOSAL_REJECTED ->
                    forwarder.onRejected(
                            frame.body().getLong(),
                            frame.correlationId(),
                            RaftFrame.readRejection(frame.body()));
            case RaftFrame.READ_INDEX_REQUEST -> {
                channel.heldFetches.notifyPromptly(node);
                reads.onReadIndexRequest(node, frame);
            }
            case RaftFrame.READ_INDEX_RESPONSE -> reads.followerReads().onResponse(frame);
            default ->
                    throw new IllegalArgumentException("unknown raft frame kind " + frame.kind());
        }
    }
}
