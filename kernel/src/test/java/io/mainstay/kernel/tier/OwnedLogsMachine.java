package io.mainstay.kernel.tier;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.PayloadStore;
import io.mainstay.kernel.runtime.SmallMachine;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;

/// A test state machine with one short log of payloads per owner.
///
/// ```
/// command  number (8) | owner (1) | payloads that the owner retains (1) | payload
/// ```
/// A payload for [#HELD] has no owner until the next such command assigns it to owner 0.
final class OwnedLogsMachine extends SmallMachine<OwnedLogsMachine.Item, Long>
        implements TieredMachine {

    static final long HELD = 3;
    private static final int HEADER_BYTES = 10;

    record Item(long owner, int retain, long address, int bytes, int hash) {}

    final List<Item> items = new ArrayList<>();
    PayloadTier tier = PayloadTier.NONE;

    static ByteBuffer command(long number, int owner, int retain, byte[] payload) {
        return ByteBuffer.allocate(HEADER_BYTES + payload.length)
                .putLong(number)
                .put((byte) owner)
                .put((byte) retain)
                .put(payload)
                .flip();
    }

    /// The methods below decode the commands, because they need an address.
    OwnedLogsMachine() {
        super(MachineId.LOGS, FieldCodec.ofFields(null, null));
    }

    @Override
    public Item decode(int version, ByteBuffer command, long address) {
        ByteBuffer in = command.slice().position(Long.BYTES);
        return new Item(in.get(), in.get(), address + HEADER_BYTES, in.remaining(), in.hashCode());
    }

    @Override
    public Item decodeWithPayload(int version, ByteBuffer head, long address, int bytes) {
        ByteBuffer in = head.slice().position(Long.BYTES);
        return new Item(in.get(), in.get(), address, bytes, in.getInt());
    }

    @Override
    public Applied<Long> apply(long offset, long timeMs, Item added) {
        if (added.owner == HELD) {
            items.replaceAll(
                    item ->
                            item.owner == HELD
                                    ? new Item(0, 0, item.address, item.bytes, item.hash)
                                    : item);
        }
        items.add(added);
        List<Item> own = itemsOf(added.owner).toList();
        items.removeAll(own.subList(0, Math.max(0, own.size() - added.retain)));
        return Applied.of(offset);
    }

    private Stream<Item> itemsOf(long owner) {
        return items.stream().filter(item -> item.owner == owner);
    }

    boolean isEvicted(Item item) {
        return item.address < tier.localFrom(item.owner);
    }

    @Override
    public boolean retainsPayload(Item command) {
        return true;
    }

    @Override
    public long payloadsNeededFrom() {
        return items.stream()
                .filter(item -> !isEvicted(item))
                .mapToLong(Item::address)
                .min()
                .orElse(Long.MAX_VALUE);
    }

    @Override
    public long livePayloadBytes() {
        return items.stream()
                .filter(item -> !isEvicted(item))
                .mapToLong(item -> item.bytes + PAYLOAD_OVERHEAD_BYTES)
                .sum();
    }

    @Override
    public void forEachPayload(long from, long to, PayloadSink sink) {
        for (long owner = 0; owner <= HELD; owner++) {
            sink.setStorageClass(owner);
            tier.forEachLocalPayload(this, owner, from, to, sink);
        }
    }

    @Override
    public void setTier(PayloadTier remoteTier) {
        tier = remoteTier;
    }

    @Override
    public Collection<Long> owners() {
        return List.of(0L, 1L, 2L);
    }

    @Override
    public long lowestAddressOf(long owner) {
        return itemsOf(owner).mapToLong(Item::address).min().orElse(Long.MAX_VALUE);
    }

    @Override
    public long lowestUnassignedAddress() {
        return lowestAddressOf(HELD);
    }

    @Override
    public void forEachPayloadOf(long owner, long from, long to, PayloadSink sink) {
        itemsOf(owner)
                .filter(
                        item ->
                                PayloadStore.mayReach(item.address, item.bytes, from)
                                        && item.address < to)
                .forEach(item -> sink.accept(item.address, item.bytes));
    }

    @Override
    public void publish(long appliedOffset) {}

    @Override
    protected void write(FieldWriter out, Runnable endOfItem) {
        items.forEach(
                item ->
                        out.number(item.owner)
                                .number(item.address)
                                .number(item.bytes)
                                .number(item.hash));
    }

    @Override
    protected void read(FieldReader in) {
        items.clear();
        while (in.hasMore()) {
            items.add(new Item(in.number(), 0, in.number(), (int) in.number(), (int) in.number()));
        }
    }
}
