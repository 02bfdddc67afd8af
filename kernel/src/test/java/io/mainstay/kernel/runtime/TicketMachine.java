package io.mainstay.kernel.runtime;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.codec.Codec;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.SimHost;
import io.mainstay.kernel.rpc.RpcMethod;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiConsumer;

/// Gives each ticket the next position, starting at 1. A ticket that is applied twice fails the
/// simulation.
public final class TicketMachine extends SmallMachine<Long, Long> {

    public static final Codec<Long> NUMBER = FieldCodec.LONG;

    /// Returns the last position.
    static final Query<TicketMachine, Boolean, Long> LAST =
            new Query<>(MachineId.PROBE, 1, RpcMethod.ACK, NUMBER, (machine, _) -> machine.last);

    private final List<Long> tickets = new ArrayList<>();
    private volatile long last;

    public List<Long> tickets() {
        return tickets;
    }

    private final BiConsumer<Long, Long> onApplied;

    /// @param onApplied receives each ticket and its offset
    public TicketMachine(BiConsumer<Long, Long> onApplied) {
        super(MachineId.PROBE, NUMBER);
        this.onApplied = onApplied;
    }

    @Override
    public Applied<Long> apply(long offset, long timeMs, Long ticket) {
        onApplied.accept(ticket, offset);
        SimHost.require(!tickets.contains(ticket), "ticket %d is applied twice", ticket);
        tickets.add(ticket);
        return Applied.of((long) tickets.size());
    }

    @Override
    public void publish(long appliedOffset) {
        last = tickets.size();
    }

    @Override
    protected void write(FieldWriter out, Runnable endOfItem) {
        tickets.forEach(out::number);
    }

    @Override
    protected void read(FieldReader in) {
        tickets.clear();
        while (in.hasMore()) {
            tickets.add(in.number());
        }
    }
}
