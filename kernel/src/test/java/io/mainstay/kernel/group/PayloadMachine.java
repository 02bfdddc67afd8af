package io.mainstay.kernel.group;

import io.mainstay.common.StoredInput;
import io.mainstay.kernel.journal.UncheckedRange;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.zip.CRC32C;

/// A test state machine that retains the addresses of its commands' payloads until they are
/// removed, some early and some late. It verifies that a read returns the bytes that were put.
///
/// ```
/// put     number (8) | 1 (1) | maxItems (4) | payload
/// remove  number (8) | 2 (1) | padding
/// head of a large put:  number (8) | maxItems (4) | checksum of the payload (4)
/// ```
public final class PayloadMachine implements StateMachine<PayloadMachine.Command, Long> {

    /// The storage class of a payload is its number modulo this.
    public static final int STORAGE_CLASSES = 3;

    private final TreeMap<Long, Item> items = new TreeMap<>();

    private record Item(long address, int bytes, int crc) {}

    sealed interface Command {
        /// @param maxItems max payloads to retain; beyond that, one is removed
        record Put(long number, int maxItems, long address, int bytes, int crc)
                implements Command {}

        record Remove(long number) implements Command {}
    }

    public static ByteBuffer put(long number, int maxItems, byte[] payload) {
        return ByteBuffer.allocate(13 + payload.length)
                .putLong(number)
                .put((byte) 1)
                .putInt(maxItems)
                .put(payload)
                .flip();
    }

    static ByteBuffer putHead(long number, int maxItems, ByteBuffer payload) {
        return ByteBuffer.allocate(16).putLong(number).putInt(maxItems).putInt(crc(payload)).flip();
    }

    public static ByteBuffer remove(long number) {
        return ByteBuffer.allocate(9).putLong(number).put((byte) 2).flip();
    }

    @Override
    public MachineId id() {
        return MachineId.QUEUES;
    }

    @Override
    public Command decode(int version, ByteBuffer command) {
        throw new UnsupportedOperationException("without an address");
    }

    @Override
    public Command decode(int version, ByteBuffer command, long address) {
        ByteBuffer in = command.duplicate();
        long number = in.getLong();
        if (in.get() == 2) {
            return new Command.Remove(number);
        }
        int maxItems = in.getInt();
        long place = address + in.position() - command.position();
        return new Command.Put(number, maxItems, place, in.remaining(), crc(in));
    }

    @Override
    public Command decodeWithPayload(
            int version, ByteBuffer head, long payloadAddress, int payloadBytes) {
        return new Command.Put(
                head.getLong(), head.getInt(), payloadAddress, payloadBytes, head.getInt());
    }

    private static int crc(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes.duplicate());
        return (int) crc.getValue();
    }

    @Override
    public boolean retainsPayload(Command command) {
        return command instanceof Command.Put;
    }

    @Override
    public long payloadsNeededFrom() {
        return items.values().stream().mapToLong(Item::address).min().orElse(Long.MAX_VALUE);
    }

    @Override
    public void forEachPayload(long from, long to, PayloadSink sink) {
        items.forEach(
                (number, item) -> {
                    if (PayloadStore.mayReach(item.address, item.bytes, from)
                            && item.address < to) {
                        sink.setStorageClass(number % STORAGE_CLASSES);
                        sink.accept(item.address, item.bytes);
                    }
                });
    }

    @Override
    public long livePayloadBytes() {
        return items.values().stream().mapToLong(i -> i.bytes + PAYLOAD_OVERHEAD_BYTES).sum();
    }

    @Override
    public Applied<Long> apply(long offset, long timeMs, Command command) {
        switch (command) {
            case Command.Put(long number, int maxItems, long address, int bytes, int crc) -> {
                items.put(number, new Item(address, bytes, crc));
                if (items.size() > maxItems) {
                    removeOne(crc >>> 1);
                }
            }
            case Command.Remove(long number) -> items.remove(number);
        }
        return Applied.of((long) items.size());
    }

    /// Usually removes one of the newer half, so that the others grow old.
    private void removeOne(int chance) {
        List<Long> numbers = new ArrayList<>(items.keySet());
        int half = chance % 16 == 0 ? 0 : numbers.size() / 2;
        items.remove(numbers.get(half + (chance >>> 8) % (numbers.size() - half)));
    }

    /// Returns the number of unreadable payloads, and verifies the others.
    public int countUnreadable(PayloadStore payloads) {
        int unreadable = 0;
        for (Item item : items.values()) {
            try {
                ByteBuffer payload = payloads.read(item.address, item.bytes);
                SimChecker.require(crc(payload) == item.crc, "wrong bytes at %d", item.address);
            } catch (IOException told) {
                unreadable++;
            }
        }
        return unreadable;
    }

    /// Returns the number of payloads that can be read without their whole record, and verifies
    /// them.
    public int countDirectlyReadable(PayloadStore payloads) {
        int copied = 0;
        for (Item item : items.values()) {
            ByteBuffer copy = ByteBuffer.allocate(item.bytes);
            if (copyDirectly(payloads, item, copy)) {
                SimChecker.require(crc(copy.flip()) == item.crc, "wrong bytes at %d", item.address);
                copied++;
            }
        }
        return copied;
    }

    private static boolean copyDirectly(PayloadStore payloads, Item item, ByteBuffer target) {
        UncheckedRange stored = payloads.unchecked(item.address, item.bytes);
        return stored != null && stored.copyTo(target);
    }

    public boolean has(long number) {
        return items.containsKey(number);
    }

    /// Reads every payload.
    ///
    /// @throws SimulationFailure if one differs from what was put
    public void check(PayloadStore payloads, String where) {
        items.forEach(
                (number, item) -> {
                    try {
                        ByteBuffer payload = payloads.read(item.address, item.bytes);
                        SimChecker.require(
                                crc(payload) == item.crc,
                                "%s: the body of %d is not what was put there",
                                where,
                                number);
                        ByteBuffer copy = ByteBuffer.allocate(item.bytes);
                        SimChecker.require(
                                !copyDirectly(payloads, item, copy) || copy.flip().equals(payload),
                                "%s: the copy of body %d is something else",
                                where,
                                number);
                    } catch (IOException e) {
                        throw new SimulationFailure(
                                where + ": the body of " + number + " cannot be read: " + e, e);
                    }
                });
    }

    @Override
    public void publish(long appliedOffset) {}

    @Override
    public void snapshot(SnapshotSink sink) {
        ByteBuffer out = ByteBuffer.allocate(items.size() * 24);
        items.forEach(
                (number, item) ->
                        out.putLong(number)
                                .putLong(item.address)
                                .putInt(item.bytes)
                                .putInt(item.crc));
        sink.write(out.flip());
    }

    @Override
    public void restore(int version, StoredInput section) {
        items.clear();
        while (section.hasRemaining()) {
            items.put(
                    section.getLong(),
                    new Item(section.getLong(), section.getInt(), section.getInt()));
        }
    }

    @Override
    public int snapshotVersion() {
        return 1;
    }

    @Override
    public long digest() {
        long digest = items.size();
        for (var item : items.entrySet()) {
            digest = digest * 31 + item.getKey();
            digest = digest * 31 + item.getValue().hashCode();
        }
        return digest;
    }
}
