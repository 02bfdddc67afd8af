package io.mainstay.server.node;

import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.host.RaftGroups;
import io.mainstay.server.config.NodeConfig;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;

/// Finds out with a trial start whether a standalone node has stored anything for a client: whether
/// any state machine differs from a new one.
final class UnusedDirectoryCheck {

    private static final Logger LOG = LoggerFactory.getLogger(UnusedDirectoryCheck.class);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /// The state machines that a node writes by itself.
    private static final Set<MachineId> INTERNAL =
            EnumSet.of(
                    MachineId.PLACEMENT,
                    MachineId.MEMBERS,
                    MachineId.DATA_GROUPS,
                    MachineId.KEYSPACE_GROUP,
                    MachineId.SIGNING_KEY);

    private record Initial(MachineId machine, List<Long> digests) {}

    /// By group, in the order of [RaftGroups#digests].
    private final Map<Integer, List<Initial>> initial = new ConcurrentHashMap<>();

    private UnusedDirectoryCheck() {}

    /// Returns false in case of doubt.
    static boolean isUnused(NodeConfig config) throws IOException {
        UnusedDirectoryCheck check = new UnusedDirectoryCheck();
        try (NodeCore core = NodeCore.openWithoutDomains(config, check::onCreated)) {
            RaftGroups groups = core.groups();
            if (!groups.awaitReady(TIMEOUT)) {
                return false;
            }
            groups.requireLoaded();
            return groups.hosted().stream().allMatch(group -> check.isUnused(groups, group.id()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new InterruptedIOException("Interrupted while reading the data directory");
        }
    }

    private void onCreated(GroupInfo group, List<StateMachine<?, ?>> machines) {
        initial.put(
                group.id(),
                machines.stream()
                        .map(machine -> new Initial(machine.id(), machine.unusedDigests()))
                        .sorted(Comparator.comparingInt(each -> each.machine().number()))
                        .toList());
    }

    private boolean isUnused(RaftGroups groups, int group) {
        List<Initial> before = initial.getOrDefault(group, List.of());
        List<Long> now = groups.digests(group).join();
        if (now.size() != before.size()) {
            return false;
        }
        for (int i = 0; i < now.size(); i++) {
            if (!INTERNAL.contains(before.get(i).machine())
                    && !before.get(i).digests().contains(now.get(i))) {
                LOG.info("This node has run alone and stored data: {}", before.get(i).machine());
                return false;
            }
        }
        return true;
    }
}
