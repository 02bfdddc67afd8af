package io.mainstay.registry.state;

import io.mainstay.common.FieldReader;
import io.mainstay.common.FieldWriter;
import io.mainstay.common.codec.FieldCodec;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.runtime.SmallMachine;
import io.mainstay.registry.command.ShardMapCommand;

/// Holds the [ShardMap] in `meta`. The reply says whether the command took effect.
public final class ShardMapMachine extends SmallMachine<ShardMapCommand, Boolean> {
    private static final FieldCodec<ShardMap> CODEC = FieldCodec.of(ShardMap.class);

    private final Runnable onChange;
    private ShardMap map = ShardMap.EMPTY;
    private volatile ShardMap view = map;

    /// @param onChange runs on the apply thread, after a new view is published
    public ShardMapMachine(Runnable onChange) {
        super(MachineId.REGISTRY_SHARDS, ShardMapCommand.CODEC);
        this.onChange = onChange;
    }

    /// Any thread.
    public ShardMap view() {
        return view;
    }

    @Override
    public Applied<Boolean> apply(long offset, long timeMs, ShardMapCommand command) {
        ShardMap next = map.after(command);
        map = next == null ? map : next;
        return Applied.of(next != null);
    }

    @Override
    public void publish(long appliedOffset) {
        if (!view.equals(map)) {
            view = map;
            onChange.run();
        }
    }

    @Override
    protected void write(FieldWriter out, Runnable endOfItem) {
        CODEC.write(out, map);
    }

    @Override
    protected void read(FieldReader in) {
        map = CODEC.read(in);
    }
}
