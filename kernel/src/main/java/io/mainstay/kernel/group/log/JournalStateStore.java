package io.mainstay.kernel.group.log;

import io.mainstay.kernel.journal.Journal;
import io.mainstay.kernel.journal.RecordType;

import org.apache.kafka.common.protocol.ByteBufferAccessor;
import org.apache.kafka.common.protocol.MessageUtil;
import org.apache.kafka.raft.ElectionState;
import org.apache.kafka.raft.QuorumStateStore;
import org.apache.kafka.raft.generated.QuorumStateData;
import org.apache.kafka.server.common.KRaftVersion;
import org.jspecify.annotations.Nullable;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Set;

/// Stores a group's election state (term, vote and leader) as journal records, ordered with its
/// batches. Confined to the driver thread.
public class JournalStateStore implements QuorumStateStore {

    private final int group;
    private final int nodeId;
    private final Journal journal;
    private @Nullable ByteBuffer encoded;
    private long writtenAt;

    public JournalStateStore(int group, int nodeId, Journal journal) {
        this.group = group;
        this.nodeId = nodeId;
        this.journal = journal;
    }

    /// Handles an election state record of the replay; the last one wins.
    public void onReplay(ByteBuffer payload) {
        encoded = ByteBuffer.allocate(payload.remaining()).put(payload.duplicate()).flip();
    }

    @Override
    public Optional<ElectionState> readElectionState() {
        if (encoded == null) {
            return Optional.empty();
        }
        ByteBuffer bytes = encoded.duplicate();
        short version = bytes.getShort();
        return Optional.of(
                adjustForRestart(
                        ElectionState.fromQuorumStateData(
                                new QuorumStateData(new ByteBufferAccessor(bytes), version))));
    }

    /// Clears the leader and our vote for ourselves if another replica won the stored term.
    /// Otherwise the engine would start as a candidate in a term that it lost, or follow a leader
    /// that it cannot locate. This is safe because that term's election is over. A vote for another
    /// replica is kept.
    private ElectionState adjustForRestart(ElectionState stored) {
        if (!stored.hasLeader() || stored.isLeader(nodeId)) {
            return stored;
        }
        return stored.optionalVotedKey()
                .filter(voted -> voted.id() != nodeId)
                .map(voted -> ElectionState.withVotedCandidate(stored.epoch(), voted, Set.of()))
                .orElseGet(() -> ElectionState.withUnknownLeader(stored.epoch(), Set.of()));
    }

    /// Returns the journal position after the last written state, or 0 if an earlier process wrote
    /// it.
    public long writtenAt() {
        return writtenAt;
    }

    @Override
    public void writeElectionState(ElectionState state, KRaftVersion kraftVersion) {
        short version = kraftVersion.quorumStateVersion();
        encoded =
                MessageUtil.toVersionPrefixedByteBuffer(version, state.toQuorumStateData(version));
        rewrite();
    }

    /// Appends the current state to the journal, so that older segments can be deleted.
    public void rewrite() {
        if (encoded != null) {
            writtenAt =
                    journal.append(
                            RecordType.ELECTION_STATE, group, 0, 0, 0, encoded.duplicate(), true);
        }
    }

    @Override
    public Path path() {
        return Path.of("journal");
    }

    @Override
    public void clear() {
        encoded = null;
    }
}
