package io.mainstay.keyspace.rules.family;

import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.rules.Arguments;
import io.mainstay.keyspace.rules.CommandException;
import io.mainstay.keyspace.rules.Execution;
import io.mainstay.keyspace.view.collection.Keyed;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntFunction;

/// The arguments of SRANDMEMBER, HRANDFIELD and ZRANDMEMBER, and the sampling behind them.
///
/// @param count negative to allow repetitions
record RandomPicks(boolean isSingle, long count, boolean withValues) {

    static RandomPicks parse(Arguments args, String valuesOption) {
        long count = args.has(2) ? args.between(2, -Long.MAX_VALUE, Long.MAX_VALUE) : 1;
        boolean withValues = args.endsWith(3, valuesOption);
        if (withValues && Math.abs(count) > Long.MAX_VALUE / 2) {
            throw CommandException.of("value is out of range");
        }
        return new RandomPicks(!args.has(2), count, withValues);
    }

    <E extends Keyed> Reply reply(
            Execution execution, int size, IntFunction<E> elementAt, Function<E, Reply> value) {
        List<E> picks = sample(execution, count, size, elementAt);
        if (isSingle) {
            return picks.isEmpty() ? Reply.NULL : Reply.bulk(picks.getFirst().key());
        }
        return new Reply.Array(
                withValues
                        ? Replies.pairs(picks, value, execution.isResp3())
                        : Replies.names(picks));
    }

    /// Picks elements uniformly. Distinct ones come from a sparse Fisher-Yates shuffle.
    static <E> List<E> sample(Execution execution, long count, int size, IntFunction<E> elementAt) {
        long total = count < 0 && size > 0 ? -count : Math.clamp(count, 0, size);
        execution.budget().chargeWrites(total);
        List<E> picks = new ArrayList<>((int) total);
        Map<Integer, Integer> swapped = new HashMap<>();
        for (int i = 0; i < total; i++) {
            int index = i;
            if (count < 0) {
                index = execution.nextRandom(size);
            } else if (count < size) {
                int other = i + execution.nextRandom(size - i);
                index = swapped.getOrDefault(other, other);
                swapped.put(other, swapped.getOrDefault(i, i));
            }
            picks.add(elementAt.apply(index));
        }
        return picks;
    }
}
