package io.mainstay.keyspace.view;

import io.mainstay.keyspace.api.RedisNumbers;
import io.mainstay.keyspace.view.collection.Keyed;
import io.mainstay.keyspace.view.collection.MemberMap;

import java.util.Objects;

/// A set.
///
/// @param isIntegerSet whether the set is compact and has only ever held integers. Such a set is in
///     numeric order, like Redis's intset.
public record SetValue(MemberMap<Member> members, boolean isIntegerSet) implements Value {

    public static final SetValue EMPTY = new SetValue(MemberMap.empty(true), true);

    /// A member of a set.
    public static final class Member extends Keyed {

        public Member(byte[] name, int hash) {
            super(name, hash);
        }

        @Override
        public long usedBytes() {
            return 60L + keyLength();
        }
    }

    public boolean contains(Keyed member) {
        return members.get(member.key(), member.hash()) != null;
    }

    public SetValue with(Member member) {
        if (contains(member)) {
            return this;
        }
        Long number = isIntegerSet ? RedisNumbers.parseLong(member.key()) : null;
        if (number == null) {
            return new SetValue(members.with(member), false);
        }
        int low = 0;
        int high = size();
        while (low < high) {
            int middle = (low + high) >>> 1;
            if (Objects.requireNonNull(RedisNumbers.parseLong(members.at(middle).key())) < number) {
                low = middle + 1;
            } else {
                high = middle;
            }
        }
        MemberMap<Member> grown = members.with(member, low);
        return new SetValue(grown, grown.isCompact());
    }

    public SetValue without(Member member) {
        return contains(member) ? new SetValue(members.without(member), isIntegerSet) : this;
    }

    @Override
    public String typeName() {
        return "set";
    }

    @Override
    public int size() {
        return members.size();
    }

    @Override
    public long usedBytes() {
        return 72 + members.usedBytes();
    }
}
