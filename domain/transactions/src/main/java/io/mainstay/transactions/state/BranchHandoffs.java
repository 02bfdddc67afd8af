package io.mainstay.transactions.state;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.messaging.message.HandoffId;
import io.mainstay.transactions.api.BranchCall;

import java.util.TreeMap;

/// Stores the deduplication ids of the legs that publish a message, until their transaction ends.
/// Confined to the apply thread.
final class BranchHandoffs {
    /// By transaction number and leg. No inner map is empty.
    private final TreeMap<Long, TreeMap<Integer, HandoffId>> ids = new TreeMap<>();

    /// Returns false if the leg has an id. That one stays, because a queue may have stored it.
    boolean add(long number, int leg, HandoffId id) {
        return ids.computeIfAbsent(number, _ -> new TreeMap<>()).putIfAbsent(leg, id) == null;
    }

    /// Returns the call with the id of its leg, if there is one.
    BranchCall withId(BranchCall call) {
        TreeMap<Integer, HandoffId> byLeg = ids.get(call.number());
        return byLeg != null && byLeg.get(call.leg()) instanceof HandoffId id
                ? call.withHandoffId(id)
                : call;
    }

    void remove(long number) {
        ids.remove(number);
    }

    void clear() {
        ids.clear();
    }

    /// ```
    /// count | for each: transaction number, leg, publisher, sequence
    /// ```
    void write(FieldWriter out, Runnable endOfItem) {
        out.count(ids.values().stream().mapToInt(TreeMap::size).sum());
        ids.forEach(
                (number, byLeg) -> {
                    byLeg.forEach(
                            (leg, id) ->
                                    out.number(number)
                                            .number(leg)
                                            .number(id.publisher())
                                            .number(id.sequence()));
                    endOfItem.run();
                });
    }

    void read(FieldReader in) {
        for (int left = in.count(1); left > 0; left--) {
            add(in.number(), (int) in.number(), new HandoffId(in.number(), in.number()));
        }
    }
}
