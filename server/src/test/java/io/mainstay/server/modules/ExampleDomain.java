package io.mainstay.server.modules;

import io.mainstay.common.StoredInput;
import io.mainstay.kernel.domain.Domain;
import io.mainstay.kernel.domain.DomainContext;
import io.mainstay.kernel.group.CommandBatcher;
import io.mainstay.kernel.group.GroupInfo;
import io.mainstay.kernel.group.GroupKind;
import io.mainstay.kernel.group.MachineId;
import io.mainstay.kernel.group.ProposalOutcome;
import io.mainstay.kernel.group.StateMachine;
import io.mainstay.kernel.host.RaftGroups;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.function.LongConsumer;

/// A minimal domain: one counter in the `meta` group. The guide to new domains refers to it.
public final class ExampleDomain implements Domain {

    private final DomainContext context;
    private final CounterMachine machine = new CounterMachine();

    public ExampleDomain(DomainContext context) {
        this.context = context;
    }

    @Override
    public String name() {
        return "visits";
    }

    @Override
    public List<StateMachine<?, ?>> machines(GroupInfo group) {
        return group.kind() == GroupKind.META ? List.of(machine) : List.of();
    }

    @Override
    public void start(RaftGroups groups) {
        CommandBatcher<Long> commands =
                new CommandBatcher<>(groups.meta(), MachineId.PROBE, 1 << 20, new NoReply());
        context.services()
                .register(
                        VisitCounter.class,
                        new VisitCounter() {
                            @Override
                            public void increment(LongConsumer done) {
                                commands.submit(1, ByteBuffer.allocate(0), false, done::accept);
                            }

                            @Override
                            public long total() {
                                return machine.view;
                            }
                        });
    }

    @Override
    public Map<String, Object> overview() {
        return Map.of("visits", machine.view);
    }

    /// The counter goes back, and no client remembers it.
    @Override
    public void afterRestore() {}

    @Override
    public void close() {
        // There is nothing to stop.
    }

    private static final class NoReply implements CommandBatcher.FailureReplyFactory<Long> {

        @Override
        public Long rejected(ProposalOutcome.Rejected refused) {
            return -1L;
        }

        @Override
        public Long unknown(String message) {
            return -1L;
        }
    }

    private static final class CounterMachine implements StateMachine<Boolean, Long> {

        private long visits;
        private volatile long view;

        @Override
        public MachineId id() {
            return MachineId.PROBE;
        }

        @Override
        public Boolean decode(int version, ByteBuffer command) {
            return true;
        }

        @Override
        public Applied<Long> apply(long offset, long timeMs, Boolean command) {
            return Applied.of(++visits);
        }

        @Override
        public void publish(long appliedOffset) {
            view = visits;
        }

        @Override
        public void snapshot(SnapshotSink sink) {
            sink.write(ByteBuffer.allocate(Long.BYTES).putLong(visits).flip());
        }

        @Override
        public void restore(int version, StoredInput section) {
            visits = section.getLong();
        }

        @Override
        public int snapshotVersion() {
            return 1;
        }

        @Override
        public long digest() {
            return visits;
        }
    }
}
