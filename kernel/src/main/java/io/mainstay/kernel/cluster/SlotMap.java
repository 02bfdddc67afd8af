package io.mainstay.kernel.cluster;

import io.mainstay.common.Check;
import io.mainstay.kernel.group.GroupKind;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.zip.CRC32C;

/// Maps service or queue names to slots (hash buckets) by hash, and slots to raft groups by a
/// table. The number of slots never changes. Immutable.
public final class SlotMap {

    public static final int SLOTS = 256;

    /// The size of an encoded table.
    static final int BYTES = SLOTS * Integer.BYTES;

    private final int[] groupOfSlot;
    private final int groupCount;

    private SlotMap(int[] groupOfSlot) {
        this.groupOfSlot = groupOfSlot;
        this.groupCount = (int) Arrays.stream(groupOfSlot).distinct().count();
    }

    /// Spreads the slots evenly over the first data groups.
    ///
    /// @param groups 1 to 256
    public SlotMap(int groups) {
        this(evenTable(GroupKind.DATA, groups));
    }

    /// Spreads the slots evenly over the first `groups` raft groups of a kind.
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

    /// Returns the slot of a name. The hash must never change, since it decides where data is
    /// stored.
    public static int slotOf(String namespace, String name) {
        return slotOf(
                namespace.getBytes(StandardCharsets.UTF_8), name.getBytes(StandardCharsets.UTF_8));
    }

    /// Returns the slot of a namespace and a name given in UTF-8.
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

    /// Returns the raft group of a slot. Adjacent slots map to different groups, which lets a
    /// caller spread names.
    ///
    /// @param slot 0 to [#SLOTS], exclusive
    public int groupOfSlot(int slot) {
        return groupOfSlot[slot];
    }

    /// Returns the number of raft groups that have slots.
    public int groups() {
        return groupCount;
    }

    /// Writes the group of each slot as four bytes.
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
