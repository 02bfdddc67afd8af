package io.mainstay.server.node;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.RaftGroup.GroupStatus;
import io.mainstay.kernel.group.RaftGroups;

import java.util.ArrayList;
import java.util.List;

/// What one node knows of one raft group.
///
/// @param leader id of the leading node, -1 if it knows none
/// @param applied the last offset that it shows
/// @param end the end of its log
record GroupFacts(
        int id, String name, int term, int leader, List<Integer> voters, long applied, long end) {

    /// Of all groups that others may have, too.
    static List<GroupFacts> of(RaftGroups groups) {
        return groups.hosted().stream()
                .filter(group -> !group.info().kind().isNodeLocal())
                .map(group -> of(group.status()))
                .toList();
    }

    private static GroupFacts of(GroupStatus status) {
        return new GroupFacts(
                status.id(),
                status.name(),
                status.term(),
                status.leader(),
                status.voters(),
                status.appliedOffset(),
                status.endOffset());
    }

    boolean isOfQueues() {
        return GroupKind.of(id) == GroupKind.QUEUES;
    }

    static void write(List<GroupFacts> all, FieldWriter out) {
        out.number(all.size());
        for (GroupFacts each : all) {
            out.number(each.id).text(each.name).number(each.term).number(each.leader);
            out.number(each.applied).number(each.end).number(each.voters.size());
            each.voters.forEach(out::number);
        }
    }

    static List<GroupFacts> read(FieldReader in) {
        List<GroupFacts> all = new ArrayList<>();
        for (int left = in.count(7); left > 0; left--) {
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
            all.add(new GroupFacts(id, name, term, leader, voters, applied, end));
        }
        return all;
    }
}
