package io.mainstay.kernel.cluster;

import io.mainstay.common.Check;
import io.mainstay.common.StoredInput;
import io.mainstay.kernel.cluster.PlacementCommand.Bootstrap;
import io.mainstay.kernel.cluster.PlacementCommand.Raise;
import io.mainstay.kernel.group.FeatureGate;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.StateMachine;

import java.nio.ByteBuffer;
import java.util.zip.CRC32C;

/// The state machine in the metadata raft group `meta` that holds the [Placement], which maps
/// services and queues to raft groups. Other machines of `meta` call [#applied] while they apply a
/// command, to get the placement at the same log offset.
public final class PlacementMachine
        implements StateMachine<PlacementCommand, Placement>, FeatureGate {

    private static final int SNAPSHOT_VERSION = 1;

    private Placement state;
    private boolean bootstrapped;
    private volatile Placement view;
    private volatile boolean bootstrappedView;

    /// @param initial the placement for entries before the first placement command, see
    ///     [Placement#initial]
    public PlacementMachine(Placement initial) {
        this.state = initial;
        this.view = initial;
    }

    /// Returns the published placement. Callable on any thread.
    public Placement placement() {
        return view;
    }

    /// Returns the cluster's published format level. Callable on any thread.
    @Override
    public int formatLevel() {
        return view.level();
    }

    /// Whether the placement comes from the log rather than from this node's default. Callable on
    /// any thread.
    public boolean isBootstrapped() {
        return bootstrappedView;
    }

    /// Returns the placement as of the command that is being applied. Only for the apply thread of
    /// `meta`.
    public Placement applied() {
        return state;
    }

    @Override
    public MachineId id() {
        return MachineId.PLACEMENT;
    }

    @Override
    public PlacementCommand decode(int version, ByteBuffer command) {
        return PlacementCommand.decode(version, command);
    }

    /// Returns the resulting placement. If two nodes bootstrap concurrently, the first one wins.
    @Override
    public Applied<Placement> apply(long offset, long timeMs, PlacementCommand command) {
        switch (command) {
            case Bootstrap(Placement placement) -> {
                if (!bootstrapped) {
                    state = placement;
                    bootstrapped = true;
                }
            }
            case Raise(int level, String release) -> {
                if (level > state.level()) {
                    state = state.withLevel(level, release);
                }
            }
        }
        return Applied.of(state);
    }

    @Override
    public void publish(long appliedOffset) {
        view = state;
        bootstrappedView = bootstrapped;
    }

    @Override
    public void snapshot(SnapshotSink sink) {
        sink.write(encodeState());
    }

    private ByteBuffer encodeState() {
        ByteBuffer out =
                ByteBuffer.allocate(1 + Placement.MAX_BYTES).put((byte) (bootstrapped ? 1 : 0));
        state.write(out);
        return out.flip();
    }

    @Override
    public void restore(int version, StoredInput section) {
        Check.that(
                version == SNAPSHOT_VERSION, "unsupported placement snapshot version %d", version);
        bootstrapped = section.get() != 0;
        state = Placement.read(section.rest());
    }

    @Override
    public int snapshotVersion() {
        return SNAPSHOT_VERSION;
    }

    @Override
    public long digest() {
        CRC32C crc = new CRC32C();
        crc.update(encodeState());
        return crc.getValue();
    }
}
