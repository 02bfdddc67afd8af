package io.mainstay.kernel.cluster;

import io.mainstay.common.Check;
import io.mainstay.kernel.group.GroupKind;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.CRC32C;

/// Names to slots by hash, slots to raft groups by a table. The number of slots never changes. Immutable.
public final class SlotMap {

    public static final int SLOTS = 256;

    /// Of an encoded table.
    static final int BYTES = SLOTS * Integer.BYTES;

    private final int[] groupOfSlot;

    private SlotMap(int[] groupOfSlot) {
        this.groupOfSlot = groupOfSlot;
    }

    /// An even table over the first groups with queues.
    ///
    /// @param groups 1 to 256
    public SlotMap(int groups) {
        this(evenTable(GroupKind.QUEUES, groups));
    }

    /// An even table over the first `groups` of a kind.
    public static SlotMap evenOver(GroupKind kind, int groups) {
        return new SlotMap(evenTable(kind, groups));
    }

    private static int[] evenTable(GroupKind kind, int groups) {
        Check.that(groups >= 1 && groups <= SLOTS, "%d groups for %d slots", groups, SLOTS);
        int[] table = new int[SLOTS];
        for (int slot = 0; slot < SLOTS; slot++) {
            table[slot] = kind.id(1 + slot % groups);
        }
        return table;
    }

    /// Stable for ever: it decides where data lies.
    public static int slotOf(String namespace, String name) {
        return slotOf(
                namespace.getBytes(StandardCharsets.UTF_8), name.getBytes(StandardCharsets.UTF_8));
    }

    /// The same of both in UTF-8.
    public static int slotOf(byte[] namespace, byte[] name) {
        CRC32C crc = new CRC32C();
        crc.update(namespace);
        crc.update(0);
        crc.update(name);
        return (int) (crc.getValue() & (SLOTS - 1));
    }

    public int groupOf(String namespace, String name) {
        return groupOfSlot[slotOf(namespace, name)];
    }

    /// For names that are to lie apart: those of neighbouring slots do.
    ///
    /// @param slot 0 to [#SLOTS], exclusive
    public int groupOfSlot(int slot) {
        return groupOfSlot[slot];
    }

    /// How many groups have slots.
    public int groups() {
        return (int) Arrays.stream(groupOfSlot).distinct().count();
    }

    /// The group of each slot, four bytes each.
    void write(ByteBuffer out) {
        for (int group : groupOfSlot) {
            out.putInt(group);
        }
    }

    static SlotMap read(ByteBuffer in) {
        int[] table = new int[SLOTS];
        for (int slot = 0; slot < SLOTS; slot++) {
            table[slot] = in.getInt();
        }
        return new SlotMap(table);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof SlotMap map && Arrays.equals(groupOfSlot, map.groupOfSlot);
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(groupOfSlot);
    }

    @Override
    public String toString() {
        return Arrays.toString(groupOfSlot);
    }
}
