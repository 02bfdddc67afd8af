package io.mainstay.transactions.service;

import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.transactions.api.GlobalTransactionCoordinator;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// The raft group of transactions that begin here now and whose names are made here: what goes to
/// the log of one group together takes less than what goes to many. Those that are led here have
/// their turn, so that none gets much more than others. Thread-safe, but for [#rotate].
final class GroupAffinity {

    private static final int NO_GROUP = -1;

    /// Names that are tried to find one for a certain raft group, of which there are eight as a rule.
    private static final int MAX_ATTEMPTS = 64;

    private static final byte[] NO_NAMESPACE = new byte[0];

    private final Supplier<SlotMap> slots;
    private final Map<Integer, TransactionGroup> groups;
    private volatile int group = NO_GROUP;

    /// @param groups by their ids, in that order; more may come
    GroupAffinity(Supplier<SlotMap> slots, Map<Integer, TransactionGroup> groups) {
        this.slots = slots;
        this.groups = groups;
    }

    /// Goes on to the next one. Every 100 ms.
    void rotate() {
        int last = group;
        List<Integer> led =
                groups.entrySet().stream()
                        .filter(each -> each.getValue().isLeader())
                        .map(Map.Entry::getKey)
                        .toList();
        group =
                led.stream()
                        .filter(id -> id > last)
                        .findFirst()
                        .orElse(led.isEmpty() ? NO_GROUP : led.getFirst());
    }

    /// The first name that belongs there, or any.
    ///
    /// @param candidates a new one each time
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

    /// The same of `prefix` and a number from `first` on; its digits are counted up where they are.
    String pickGid(String prefix, long first) {
        return pickGid(slots.get(), group, prefix, first);
    }

    static String pickGid(SlotMap map, int preferred, String prefix, long first) {
        byte[] gid = (prefix + first).getBytes(StandardCharsets.UTF_8);
        int digitsStart = gid.length - Long.toString(first).length();
        for (int i = 0; i < GlobalTransactionCoordinator.GID_CANDIDATES && preferred != NO_GROUP; i++) {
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
