package io.mainstay.transactions.service;

import io.mainstay.kernel.cluster.SlotMap;
import io.mainstay.transactions.api.Transactions;

import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/// The raft group of transactions that begin here now and whose names are made here: what goes to the log of one group together takes less than what goes to many. Those that are
/// led here have their turn, so that none gets much more than others. Thread-safe, but for [#move].
final class Home {

    private static final int NOWHERE = -1;

    /// Names that are tried to find one for a certain raft group, of which there are eight as a rule.
    private static final int MOST_NAMES = 64;

    private static final byte[] NO_NAMESPACE = new byte[0];

    private final Supplier<SlotMap> slots;
    private final Map<Integer, TransactionGroup> groups;
    private volatile int group = NOWHERE;

    /// @param groups by their ids, in that order; more may come
    Home(Supplier<SlotMap> slots, Map<Integer, TransactionGroup> groups) {
        this.slots = slots;
        this.groups = groups;
    }

    /// Goes on to the next one. Every 100 ms.
    void move() {
        int last = group;
        List<Integer> led =
                groups.entrySet().stream()
                        .filter(each -> each.getValue().isLed())
                        .map(Map.Entry::getKey)
                        .toList();
        group =
                led.stream()
                        .filter(id -> id > last)
                        .findFirst()
                        .orElse(led.isEmpty() ? NOWHERE : led.getFirst());
    }

    /// The first name that belongs there, or any.
    ///
    /// @param names a new one each time
    String name(Supplier<String> names) {
        SlotMap map = slots.get();
        int wanted = group;
        String name = names.get();
        for (int i = 1;
                i < MOST_NAMES && wanted != NOWHERE && map.groupOf("", name) != wanted;
                i++) {
            name = names.get();
        }
        return name;
    }

    /// The same of `prefix` and a number from `first` on; its digits are counted up where they are.
    String name(String prefix, long first) {
        return name(slots.get(), group, prefix, first);
    }

    static String name(SlotMap map, int wanted, String prefix, long first) {
        byte[] name = (prefix + first).getBytes(StandardCharsets.UTF_8);
        int digitsAt = name.length - Long.toString(first).length();
        for (int i = 0; i < Transactions.GID_NUMBERS && wanted != NOWHERE; i++) {
            if (map.groupOfSlot(SlotMap.slotOf(NO_NAMESPACE, name)) == wanted) {
                return new String(name, StandardCharsets.UTF_8);
            }
            int at = name.length - 1;
            while (at >= digitsAt && name[at] == '9') {
                name[at--] = '0';
            }
            if (at < digitsAt) {
                break;
            }
            name[at]++;
        }
        return prefix + first;
    }
}
