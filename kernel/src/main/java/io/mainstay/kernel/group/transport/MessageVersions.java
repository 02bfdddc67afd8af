package io.mainstay.kernel.group.transport;

import org.apache.kafka.common.protocol.ApiKeys;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/// The versions of the raft engine's messages that a node supports. Nodes exchange them when they
/// connect, so that the newer node uses versions that the older one can read.
///
/// @param ranges the supported versions by Kafka API key
public record MessageVersions(Map<Short, Range> ranges) {

    /// The versions that this release supports.
    public static final MessageVersions SUPPORTED = supported();

    /// A range of versions; both bounds are inclusive.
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

    /// Returns the highest version of a message that both nodes support, or -1.
    public short highestCommon(short api) {
        Range theirs = ranges.get(api);
        Range own = SUPPORTED.ranges.get(api);
        if (theirs == null || own == null) {
            return -1;
        }
        short version = (short) Math.min(theirs.highest, own.highest);
        return version < theirs.lowest || version < own.lowest ? -1 : version;
    }
}
