package io.mainstay.keyspace.view;

import io.mainstay.common.collection.CountedTree;
import io.mainstay.keyspace.view.collection.HashTrie;

import java.util.List;

/// A sorted set: the same members in two indexes.
public record SortedSetValue(HashTrie<ScoredMember> byName, CountedTree<ScoredMember> byRank)
        implements Value {

    public static final SortedSetValue EMPTY = of(List.of());

    /// @param sorted distinct members in their natural order
    public static SortedSetValue of(List<ScoredMember> sorted) {
        return new SortedSetValue(HashTrie.of(sorted, (first, _) -> first), CountedTree.of(sorted));
    }

    public int rankOf(ScoredMember member) {
        return byRank.countWhile(other -> other.compareTo(member) < 0);
    }

    /// Adds the member, or changes its score.
    public SortedSetValue with(ScoredMember member) {
        ScoredMember old = byName.get(member.key(), member.hash());
        CountedTree<ScoredMember> rest =
                old == null ? byRank : byRank.remove(other -> other.compareTo(old));
        return new SortedSetValue(
                byName.with(member), rest.put(other -> other.compareTo(member), member));
    }

    /// Removes the ranks from `from` up to, but excluding, `to`. Takes time for the removed or for
    /// the remaining members, whichever are fewer.
    public SortedSetValue withoutRanks(int from, int to) {
        CountedTree<ScoredMember> rest = byRank.removeRange(from, to);
        if (rest.size() < to - from) {
            return of(rest.slice(0, rest.size()));
        }
        HashTrie<ScoredMember> names = byName;
        for (ScoredMember member : byRank.slice(from, to)) {
            names = names.without(member);
        }
        return new SortedSetValue(names, rest);
    }

    @Override
    public String typeName() {
        return "zset";
    }

    @Override
    public int size() {
        return byRank.size();
    }

    @Override
    public long usedBytes() {
        return 112 + byRank.usedBytes();
    }
}
