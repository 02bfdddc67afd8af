package io.mainstay.server.health;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.RaftGroup.GroupStatus;
import io.mainstay.kernel.host.RaftGroups;

import java.util.ArrayList;
import java.util.List;

/// One node's view of one raft group.
///
/// @param leader the leader's node id; -1 if unknown
/// @param applied the last applied offset
/// @param end the log end offset
public record RaftGroupReport(
        int id, String name, int term, int leader, List<Integer> voters, long applied, long end) {

    /// Reports all hosted groups that can have replicas on other nodes.
    static List<RaftGroupReport> of(RaftGroups groups) {
        return groups.hosted().stream()
                .filter(group -> !group.info().kind().isNodeLocal())
                .map(group -> of(group.status()))
                .toList();
    }

    private static RaftGroupReport of(GroupStatus status) {
        return new RaftGroupReport(
                status.id(),
                status.name(),
                status.term(),
                status.leader(),
                status.voters(),
                status.appliedOffset(),
                status.endOffset());
    }

    public boolean isDataGroup() {
        return GroupKind.of(id) == GroupKind.DATA;
    }

    static void write(List<RaftGroupReport> all, FieldWriter out) {
        out.number(all.size());
        for (RaftGroupReport each : all) {
            out.number(each.id).text(each.name).number(each.term).number(each.leader);
            out.number(each.applied).number(each.end).number(each.voters.size());
            each.voters.forEach(out::number);
        }
    }

    static List<RaftGroupReport> read(FieldReader in) {
        List<RaftGroupReport> all = new ArrayList<>();
        for (int remaining = in.count(7); remaining > 0; remaining--) {
            int id = (int) in.number();
            String name = in.text();
            int term = (int) in.number();
            int leader = (int) in.number();
            long applied = in.number();
            long end = in.number();
            List<Integer> voters = new ArrayList<>();
            for (int voter = in.count(1); voter > 0; voter--) {
                voters.add((int) in.number());
            }
            all.add(new RaftGroupReport(id, name, term, leader, voters, applied, end));
        }
        return all;
    }
}
