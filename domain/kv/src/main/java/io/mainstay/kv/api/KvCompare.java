package io.mainstay.kv.api;

import io.mainstay.common.NumberedEnum;

import java.util.Arrays;
import java.util.List;

/// A condition on every key of a range. In an empty range all numbers are 0, and no condition on
/// the value holds.
///
/// @param number the operand, unless the field is the value
@SuppressWarnings("ArrayRecordComponent")
public record KvCompare(KvRange range, Field field, Relation relation, long number, byte[] value) {

    public enum Field implements NumberedEnum {
        VERSION(0),
        CREATE_REVISION(1),
        MOD_REVISION(2),
        VALUE(3),
        LEASE(4);

        private final int number;

        Field(int number) {
            this.number = number;
        }

        @Override
        public int number() {
            return number;
        }
    }

    public enum Relation implements NumberedEnum {
        EQUAL(0),
        GREATER(1),
        LESS(2),
        NOT_EQUAL(3);

        private final int number;

        Relation(int number) {
            this.number = number;
        }

        @Override
        public int number() {
            return number;
        }
    }

    public static KvCompare equal(byte[] key, Field field, long number) {
        return new KvCompare(KvRange.of(key), field, Relation.EQUAL, number, new byte[0]);
    }

    public boolean holdsIn(KvView view) {
        List<KvEntry> entries = view.range(range);
        for (KvEntry entry : entries) {
            if (!accepts(orderOf(entry))) {
                return false;
            }
        }
        return !entries.isEmpty() || (field != Field.VALUE && accepts(Long.compare(0, number)));
    }

    private int orderOf(KvEntry entry) {
        return switch (field) {
            case VERSION -> Long.compare(entry.version(), number);
            case CREATE_REVISION -> Long.compare(entry.createRevision(), number);
            case MOD_REVISION -> Long.compare(entry.modRevision(), number);
            case VALUE -> Arrays.compareUnsigned(entry.value(), value);
            case LEASE -> Long.compare(entry.lease(), number);
        };
    }

    private boolean accepts(int order) {
        return switch (relation) {
            case EQUAL -> order == 0;
            case GREATER -> order > 0;
            case LESS -> order < 0;
            case NOT_EQUAL -> order != 0;
        };
    }
}
