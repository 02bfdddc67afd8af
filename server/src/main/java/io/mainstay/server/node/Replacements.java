package io.mainstay.server.node;

import io.mainstay.kernel.cluster.ClusterManager;
import io.mainstay.kernel.cluster.ClusterMember;
import io.mainstay.kernel.cluster.ClusterMembers;
import io.mainstay.kernel.cluster.Placement;
import io.mainstay.kernel.cluster.VoterPlan;
import io.mainstay.kernel.group.FormatLevel;
import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.kernel.group.RaftGroups;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.time.Duration;
import java.util.List;
import java.util.function.IntFunction;

/// Brings replacements to their end: who was replaced is taken out when nothing needs it any more. Who votes is [VoterPlan]'s, who has copies of queues that of [CopiesHere].
/// One thread.
final class Replacements {

    private static final Logger LOG = LoggerFactory.getLogger(Replacements.class);

    static final Duration LOOK = Duration.ofSeconds(5);

    private final ClusterManager cluster;
    private final RaftGroups groups;
    private final Pictures pictures;
    private final IntFunction<List<String>> alone;
    private final CopiesHere copies;

    /// @param alone queues that are on a node only
    Replacements(
            ClusterManager cluster,
            RaftGroups groups,
            Pictures pictures,
            IntFunction<List<String>> alone,
            CopiesHere copies) {
        this.cluster = cluster;
        this.groups = groups;
        this.pictures = pictures;
        this.alone = alone;
        this.copies = copies;
    }

    /// Whether all nodes run a release that gives and takes copies of queues, and none goes back to one before.
    static boolean mayCopy(Placement placement) {
        return placement.level() >= FormatLevel.AUTHORITIES;
    }

    void look() {
        ClusterMembers members = cluster.members();
        List<ClusterMember> leaving =
                members.byNode().values().stream().filter(ClusterMember::isLeaving).toList();
        boolean letsGo =
                !leaving.isEmpty()
                        && groups.meta().status().role() == RaftGroup.Role.LEADER
                        && VoterPlan.enoughNodesRemain(members.byNode().values());
        boolean copiesMayChange = copies.mayChange();
        if (!letsGo && !copiesMayChange) {
            return;
        }
        ClusterPicture now = pictures.take().join();
        if (letsGo) {
            leaving.forEach(member -> letGo(now, member));
        }
        if (copiesMayChange) {
            copies.look(now);
        }
    }

    private void letGo(ClusterPicture now, ClusterMember member) {
        boolean known =
                now.groups().values().stream().anyMatch(GroupFacts::isOfQueues)
                        && now.groups().values().stream().allMatch(group -> now.leader(group) >= 0);
        if (!known
                || Replacement.votes(now, member.node()) > 0
                || !member.allowsDataLoss() && !alone.apply(member.node()).isEmpty()) {
            return;
        }
        cluster.remove(member.node())
                .whenComplete(
                        (gone, failure) -> {
                            if (failure == null) {
                                LOG.info(
                                        "{} was replaced and is taken out",
                                        now.name(member.node()));
                            } else {
                                LOG.warn(
                                        "{} was replaced and could not be taken out: {}",
                                        now.name(member.node()),
                                        failure.toString());
                            }
                        });
    }
}
