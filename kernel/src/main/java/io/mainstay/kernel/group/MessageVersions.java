package io.mainstay.kernel.group;

import org.apache.kafka.common.protocol.ApiKeys;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// Which versions of the raft engine's messages a node reads. Nodes tell each other when they connect, so that the newer one writes what the older
/// one understands.
///
/// @param ranges by the number of the message's kind (`api`)
public record MessageVersions(Map<Short, Range> ranges) {

    /// What this release reads.
    public static final MessageVersions SUPPORTED = supported();

    /// @param lowest and `highest` both belong to it
    public record Range(short lowest, short highest) {}

    private static MessageVersions supported() {
        Map<Short, Range> ranges = new TreeMap<>();
        for (ApiKeys api :
                List.of(
                        ApiKeys.FETCH,
                        ApiKeys.API_VERSIONS,
                        ApiKeys.VOTE,
                        ApiKeys.BEGIN_QUORUM_EPOCH,
                        ApiKeys.END_QUORUM_EPOCH,
                        ApiKeys.FETCH_SNAPSHOT,
                        ApiKeys.ADD_RAFT_VOTER,
                        ApiKeys.REMOVE_RAFT_VOTER,
                        ApiKeys.UPDATE_RAFT_VOTER)) {
            ranges.put(
                    api.id,
                    new Range(
                            api.messageType.lowestSupportedVersion(),
                            api.messageType.highestSupportedVersion(true)));
        }
        return new MessageVersions(Map.copyOf(ranges));
    }

    /// The newest version of a message that both sides know, or -1.
    short highestCommon(short api) {
        Range theirs = ranges.get(api);
        Range own = SUPPORTED.ranges.get(api);
        if (theirs == null || own == null) {
            return -1;
        }
        short version = (short) Math.min(theirs.highest, own.highest);
        return version < theirs.lowest || version < own.lowest ? -1 : version;
    }
}
