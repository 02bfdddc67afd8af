package io.mainstay.common.collection;

/// Copy-on-write updates of a node's array.
public final class SlotArrays {

    private SlotArrays() {}

    public static Object[] replace(Object[] slots, int at, Object slot) {
        Object[] copy = slots.clone();
        copy[at] = slot;
        return copy;
    }

    public static Object[] insert(Object[] slots, int at, Object slot) {
        Object[] copy = new Object[slots.length + 1];
        System.arraycopy(slots, 0, copy, 0, at);
        copy[at] = slot;
        System.arraycopy(slots, at, copy, at + 1, slots.length - at);
        return copy;
    }

    public static Object[] remove(Object[] slots, int from, int to) {
        Object[] copy = new Object[slots.length - (to - from)];
        System.arraycopy(slots, 0, copy, 0, from);
        System.arraycopy(slots, to, copy, from, slots.length - to);
        return copy;
    }
}
