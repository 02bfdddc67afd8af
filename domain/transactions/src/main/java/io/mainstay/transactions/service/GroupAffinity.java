package io.mainstay.transactions.service;

import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.transactions.api.GlobalTransactionCoordinator;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// Picks generated gids (global transaction ids) that map to one preferred raft group, because
/// writes that are batched into one log cost less than writes to many.
///
/// The preference rotates among the groups that this node leads, to balance their load.
/// Thread-safe, except for [#rotate].
final class GroupAffinity {

    private static final int NO_GROUP = -1;

    /// The number of gids tried to hit the preferred raft group. There are usually eight groups.
    private static final int MAX_ATTEMPTS = 64;

    private static final byte[] NO_NAMESPACE = new byte[0];

    private final Supplier<SlotMap> slots;
    private final Map<Integer, TransactionGroup> groups;
    private volatile int group = NO_GROUP;

    /// @param groups sorted by id; more may be added later
    GroupAffinity(Supplier<SlotMap> slots, Map<Integer, TransactionGroup> groups) {
        this.slots = slots;
        this.groups = groups;
    }

    /// Moves the preference to the next group. Called every 100 ms.
    void rotate() {
        List<Integer> eligible = GroupKind.DATA.ids(slots.get().groups());
        int last = eligible.indexOf(group);
        for (int step = 1; step <= eligible.size(); step++) {
            int id = eligible.get((last + step) % eligible.size());
            if (groups.get(id) instanceof TransactionGroup next && next.isLeader()) {
                group = id;
                return;
            }
        }
        group = NO_GROUP;
    }

    /// Returns the first candidate that maps to the preferred group, or else an arbitrary one.
    ///
    /// @param candidates returns a new gid on each call
    String pickGid(Supplier<String> candidates) {
        SlotMap map = slots.get();
        int preferred = group;
        String gid = candidates.get();
        for (int i = 1;
                i < MAX_ATTEMPTS && preferred != NO_GROUP && map.groupOf("", gid) != preferred;
                i++) {
            gid = candidates.get();
        }
        return gid;
    }

    /// Picks among gids made of `prefix` and a number from `first` upward. Increments the digits in
    /// place.
    String pickGid(String prefix, long first) {
        return pickGid(slots.get(), group, prefix, first);
    }

    static String pickGid(SlotMap map, int preferred, String prefix, long first) {
        byte[] gid = (prefix + first).getBytes(StandardCharsets.UTF_8);
        int digitsStart = gid.length - Long.toString(first).length();
        for (int i = 0;
                i < GlobalTransactionCoordinator.GID_CANDIDATES && preferred != NO_GROUP;
                i++) {
            if (map.groupOfSlot(SlotMap.slotOf(NO_NAMESPACE, gid)) == preferred) {
                return new String(gid, StandardCharsets.UTF_8);
            }
            int index = gid.length - 1;
            while (index >= digitsStart && gid[index] == '9') {
                gid[index--] = '0';
            }
            if (index < digitsStart) {
                break;
            }
            gid[index]++;
        }
        return prefix + first;
    }
}
