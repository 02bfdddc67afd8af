package io.mainstay.keyspace.rules.family;

import static io.mainstay.keyspace.api.CommandFlag.DENY_OOM;
import static io.mainstay.keyspace.api.CommandFlag.FAST;
import static io.mainstay.keyspace.api.CommandFlag.WRITE;
import static io.mainstay.keyspace.api.KeyPositions.FIRST;
import static io.mainstay.keyspace.api.KeyPositions.FIRST_TWO;

import io.mainstay.common.collection.CountedTree;
import io.mainstay.keyspace.api.RedisNumbers;
import io.mainstay.keyspace.api.Reply;
import io.mainstay.keyspace.rules.Arguments;
import io.mainstay.keyspace.rules.CommandException;
import io.mainstay.keyspace.rules.CommandHandler;
import io.mainstay.keyspace.rules.CommandTable;
import io.mainstay.keyspace.rules.Execution;
import io.mainstay.keyspace.view.ScoredMember;
import io.mainstay.keyspace.view.SortedSetValue;

import java.util.Arrays;
import java.util.List;

/// The commands on a range of a sorted set, given by rank, score or name.
final class SortedSetRangeCommands {

    private enum By {
        RANK,
        SCORE,
        LEX
    }

    /// One end of a range.
    private interface Bound {
        /// Returns the number of members below this end.
        int rankIn(CountedTree<ScoredMember> members);
    }

    /// The options of ZRANGE and of the older commands that it replaces.
    private static final class Query {
        By by;
        boolean isReversed;
        boolean withScores;
        long offset;
        long count = -1;

        Query(By by, boolean isReversed) {
            this.by = by;
            this.isReversed = isReversed;
        }

        /// @param choosesOrder whether REV, BYSCORE and BYLEX are allowed
        Query parse(Arguments args, boolean choosesOrder, boolean stores) {
            for (int i = stores ? 5 : 4; args.has(i); i++) {
                String option = args.option(i);
                if (option.equals("WITHSCORES") && !stores) {
                    withScores = true;
                } else if (option.equals("LIMIT") && args.has(i + 2)) {
                    offset = args.integer(++i);
                    count = args.integer(++i);
                } else if (option.equals("REV") && choosesOrder && !isReversed) {
                    isReversed = true;
                } else if (choosesOrder && by == By.RANK) {
                    by = args.isFirstOf(i, "BYSCORE", "BYLEX") ? By.SCORE : By.LEX;
                } else {
                    throw CommandException.syntax();
                }
            }
            if (count != -1 && by == By.RANK) {
                throw CommandException.of(
                        "syntax error, LIMIT is only supported in combination with either BYSCORE or BYLEX");
            }
            if (withScores && by == By.LEX) {
                throw CommandException.of(
                        "syntax error, WITHSCORES not supported in combination with BYLEX");
            }
            return this;
        }

        /// Resolves the key at `keyAt` and the two bounds that follow it.
        Selection select(Execution execution, Arguments args, int keyAt) {
            if (by == By.RANK) {
                long start = args.integer(keyAt + 1);
                long end = args.integer(keyAt + 2);
                SortedSetValue set = execution.get(args.bytes(keyAt), SortedSetValue.EMPTY);
                IndexRange ranks = IndexRange.of(start, end, set.size());
                return new Selection(
                        set,
                        new IndexRange(0, set.size())
                                .limit(ranks.from(), ranks.size(), isReversed));
            }
            Bound min = bound(args.bytes(keyAt + (isReversed ? 2 : 1)), false);
            Bound max = bound(args.bytes(keyAt + (isReversed ? 1 : 2)), true);
            SortedSetValue set = execution.get(args.bytes(keyAt), SortedSetValue.EMPTY);
            IndexRange ranks = new IndexRange(min.rankIn(set.byRank()), max.rankIn(set.byRank()));
            return new Selection(
                    set, ranks.limit(offset, count < 0 ? Long.MAX_VALUE : count, isReversed));
        }

        Reply read(Execution execution, Arguments args) {
            return SortedSetCommands.reply(
                    execution,
                    select(execution, args, 1).members(execution, isReversed),
                    withScores);
        }

        /// Popped members have no rank, so only the range of all ranks includes them.
        void discardReturnable(Execution execution, Arguments args) {
            if (by != By.RANK) {
                Bound min = bound(args.bytes(2), false);
                Bound max = bound(args.bytes(3), true);
                execution
                        .returnable()
                        .discardMembers(
                                args.key(),
                                member -> {
                                    execution.budget().chargeScan(member.keyLength());
                                    CountedTree<ScoredMember> alone =
                                            CountedTree.of(List.of(member));
                                    return min.rankIn(alone) < max.rankIn(alone);
                                });
            } else if (args.integer(2) == 0 && args.integer(3) == -1) {
                execution.returnable().discard(args.key());
            }
        }

        private Bound bound(byte[] text, boolean isMax) {
            return by == By.SCORE ? scoreBound(text, isMax) : nameBound(text, isMax);
        }
    }

    private record Selection(SortedSetValue set, IndexRange ranks) {
        List<ScoredMember> members(Execution execution, boolean isReversed) {
            return ranks.read(execution, set.byRank(), isReversed);
        }
    }

    private SortedSetRangeCommands() {}

    static void register(CommandTable table) {
        table.add("zrange", -4, FIRST, SortedSetRangeCommands::range);
        table.add("zrangestore", -5, FIRST_TWO, SortedSetRangeCommands::store, WRITE, DENY_OOM);
        table.add("zrevrange", -4, FIRST, rangeBy(By.RANK, true));
        table.add("zrangebyscore", -4, FIRST, rangeBy(By.SCORE, false));
        table.add("zrevrangebyscore", -4, FIRST, rangeBy(By.SCORE, true));
        table.add("zrangebylex", -4, FIRST, rangeBy(By.LEX, false));
        table.add("zrevrangebylex", -4, FIRST, rangeBy(By.LEX, true));
        table.add("zcount", 4, FIRST, count(By.SCORE), FAST);
        table.add("zlexcount", 4, FIRST, count(By.LEX), FAST);
        table.add("zremrangebyrank", 4, FIRST, remove(By.RANK), WRITE);
        table.add("zremrangebyscore", 4, FIRST, remove(By.SCORE), WRITE);
        table.add("zremrangebylex", 4, FIRST, remove(By.LEX), WRITE);
    }

    private static Reply range(Execution execution, Arguments args) {
        return new Query(By.RANK, false).parse(args, true, false).read(execution, args);
    }

    private static CommandHandler rangeBy(By by, boolean isReversed) {
        return (execution, args) ->
                new Query(by, isReversed).parse(args, false, false).read(execution, args);
    }

    private static Reply store(Execution execution, Arguments args) {
        Selection selection =
                new Query(By.RANK, false).parse(args, true, true).select(execution, args, 2);
        return SortedSetCommands.store(execution, args, selection.members(execution, false));
    }

    private static CommandHandler count(By by) {
        return (execution, args) ->
                Reply.of(new Query(by, false).select(execution, args, 1).ranks.size());
    }

    private static CommandHandler remove(By by) {
        return (execution, args) -> {
            Query query = new Query(by, false);
            Selection selection = query.select(execution, args, 1);
            query.discardReturnable(execution, args);
            SortedSetCommands.removeRanks(
                    execution, args.key(), selection.set, selection.ranks, args.name());
            return Reply.of(selection.ranks.size());
        };
    }

    private static Bound scoreBound(byte[] text, boolean isMax) {
        boolean isExclusive = text.length > 0 && text[0] == '(';
        byte[] number = isExclusive ? Arrays.copyOfRange(text, 1, text.length) : text;
        double score = number.length == 0 ? 0 : RedisNumbers.parseDouble(number);
        if (Double.isNaN(score)) {
            throw CommandException.of("min or max is not a float");
        }
        boolean isEqualBelow = isMax != isExclusive;
        return members ->
                members.countWhile(
                        member -> isEqualBelow ? member.score() <= score : member.score() < score);
    }

    private static Bound nameBound(byte[] text, boolean isMax) {
        if (text.length == 1 && (text[0] == '-' || text[0] == '+')) {
            return members -> text[0] == '-' ? 0 : members.size();
        }
        if (text.length == 0 || (text[0] != '(' && text[0] != '[')) {
            throw CommandException.of("min or max not valid string range item");
        }
        byte[] name = Arrays.copyOfRange(text, 1, text.length);
        boolean isEqualBelow = isMax == (text[0] == '[');
        // With mixed scores the names are not sorted and the result is unspecified, but replicas
        // must still agree on it. So this searches by index, not along the tree's nodes.
        return members -> {
            int low = 0;
            int high = members.size();
            while (low < high) {
                int middle = (low + high) >>> 1;
                int order = Arrays.compareUnsigned(members.get(middle).key(), name);
                if (order < 0 || (order == 0 && isEqualBelow)) {
                    low = middle + 1;
                } else {
                    high = middle;
                }
            }
            return low;
        };
    }
}
