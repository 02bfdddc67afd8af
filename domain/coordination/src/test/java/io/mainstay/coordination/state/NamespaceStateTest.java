package io.mainstay.coordination.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.NamespaceQuota;
import io.mainstay.common.memory.MemoryPool;
import io.mainstay.coordination.api.CoordinationError;
import io.mainstay.coordination.api.CreateMode;
import io.mainstay.coordination.api.IdAllocator;
import io.mainstay.coordination.api.LockOutcome;
import io.mainstay.coordination.api.LockRequest;
import io.mainstay.coordination.api.SessionOutcome;
import io.mainstay.coordination.api.WriteOutcome;
import io.mainstay.coordination.api.ZnodeChange;
import io.mainstay.coordination.api.ZnodeChangeResult;
import io.mainstay.coordination.command.CoordinationCommand;
import io.mainstay.coordination.command.CoordinationCommand.Acquire;
import io.mainstay.coordination.command.CoordinationCommand.AddToCounter;
import io.mainstay.coordination.command.CoordinationCommand.BindSession;
import io.mainstay.coordination.command.CoordinationCommand.CloseSession;
import io.mainstay.coordination.command.CoordinationCommand.InNamespace;
import io.mainstay.coordination.command.CoordinationCommand.OpenSession;
import io.mainstay.coordination.command.CoordinationCommand.Write;
import io.mainstay.coordination.tree.ZnodePath;
import io.mainstay.coordination.tree.ZnodeTree;
import io.mainstay.coordination.watch.WatchEvent;
import io.mainstay.coordination.watch.WatchManager;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

class NamespaceStateTest {

    private final WatchManager watches = new WatchManager(MemoryPool.withLimit(Long.MAX_VALUE));
    private final CoordinationMachine machine = new CoordinationMachine(watches);

    private Object apply(String namespace, long quota, CoordinationCommand command) {
        Object reply =
                MachineTestSession.apply(
                        machine, 1_000, new InNamespace(command, namespace, quota));
        machine.publish(0);
        return reply;
    }

    private Object apply(String namespace, CoordinationCommand command) {
        return apply(namespace, NamespaceQuota.UNLIMITED, command);
    }

    private long open(String namespace) {
        return ((SessionOutcome.Open) apply(namespace, new OpenSession(10_000, new byte[1])))
                .session();
    }

    private static Write create(long session, String path) {
        CreateMode mode = session == 0 ? CreateMode.PERSISTENT : CreateMode.EPHEMERAL;
        return new Write(session, 1, List.of(), List.of(MachineTestSession.create(path, mode, "")));
    }

    private static Acquire lock(long session, String name) {
        return new Acquire(new LockRequest(session, name, "-", 1, 1, ""), false);
    }

    private static ZnodeChangeResult result(Object outcome) {
        return ((WriteOutcome) outcome).results().getFirst();
    }

    @Test
    void aSessionWritesAndLocksOnlyInItsNamespace() {
        long session = open("a");
        for (String other : List.of("default", "b")) {
            assertThat(result(apply(other, create(session, "/x"))))
                    .isEqualTo(new ZnodeChangeResult.Failed(CoordinationError.SESSION_EXPIRED));
            assertThat(apply(other, lock(session, "x")))
                    .isEqualTo(new LockOutcome.Rejected(LockOutcome.Reason.SESSION_EXPIRED));
            assertThat(apply(other, new BindSession(session, 1)))
                    .isInstanceOf(SessionOutcome.Expired.class);
        }
    }

    @Test
    void onlyAnUnusedSessionLeavesDefault() {
        long withZnode = open("default");
        long withLock = open("default");
        long unused = open("default");
        apply("default", create(withZnode, "/x"));
        apply("default", lock(withLock, "x"));

        assertThat(apply("a", new BindSession(withZnode, 1)))
                .isInstanceOf(SessionOutcome.Expired.class);
        assertThat(apply("a", new BindSession(withLock, 1)))
                .isInstanceOf(SessionOutcome.Expired.class);
        assertThat(apply("a", new BindSession(unused, 2)))
                .isInstanceOf(SessionOutcome.Expired.class);
        assertThat(apply("a", new BindSession(unused, 1))).isInstanceOf(SessionOutcome.Open.class);
        assertThat(result(apply("a", create(unused, "/x"))))
                .isInstanceOf(ZnodeChangeResult.Created.class);
    }

    @Test
    void readersOfEveryNamespaceSeeTheLatestZxid() {
        apply("a", create(0, "/x"));
        long zxid = ((WriteOutcome) apply("b", create(0, "/y"))).zxid();

        for (String namespace : List.of("default", "a", "b", "unused")) {
            assertThat(watches.in(namespace).tree().zxid()).isEqualTo(zxid);
        }
        assertThat(machine.znodeCount()).isEqualTo(ZnodeTree.SYSTEM_ZNODES + 2);
    }

    @Test
    void theServerListIsCopiedToEveryNamespaceAndIsReadOnly() {
        apply("early", create(0, "/x"));
        List<WatchEvent> events = new ArrayList<>();
        watches.in("early").readData(ZnodePath.CONFIG, events::add, _ -> true);
        Write update =
                new Write(
                        0,
                        0,
                        List.of(),
                        List.of(new ZnodeChange.SetData(ZnodePath.CONFIG, new byte[] {7}, -1)));
        apply("default", update);

        for (String namespace : List.of("early", "late")) {
            assertThat(result(apply(namespace, update)))
                    .isEqualTo(new ZnodeChangeResult.Failed(CoordinationError.NO_AUTH));
            assertThat(watches.in(namespace).tree().find(ZnodePath.CONFIG).data())
                    .containsExactly(7);
        }
        assertThat(events).extracting(WatchEvent::path).containsExactly(ZnodePath.CONFIG);
    }

    @Test
    void quotasLimitOnlyNewEntries() {
        long session = open("default");
        apply("default", new AddToCounter(IdAllocator.COUNTER_PREFIX + 1, 1));

        assertThat(result(apply("default", 1, create(0, "/x"))))
                .isInstanceOf(ZnodeChangeResult.Created.class);
        assertThat(result(apply("default", 1, create(0, "/x"))))
                .isEqualTo(new ZnodeChangeResult.Failed(CoordinationError.NODE_EXISTS));
        assertThat(result(apply("default", 1, create(0, "/y"))))
                .isEqualTo(
                        new ZnodeChangeResult.Failed(CoordinationError.NAMESPACE_QUOTA_EXCEEDED));
        assertThat(apply("default", 1, lock(session, "x")))
                .isInstanceOf(LockOutcome.Granted.class)
                .isEqualTo(apply("default", 1, lock(session, "x")));
        assertThat(apply("default", 1, lock(session, "y")))
                .isEqualTo(new LockOutcome.Rejected(LockOutcome.Reason.QUOTA_EXCEEDED));
        assertThat(apply("default", 1, new AddToCounter("x", 1))).isEqualTo(1L);
        assertThat(apply("default", 1, new AddToCounter("x", 1))).isEqualTo(2L);
        assertThat(apply("default", 1, new AddToCounter("y", 1)))
                .isEqualTo(CoordinationMachine.NO_VALUE);
    }

    @Test
    void aSnapshotKeepsNamespacesAndTheirSessions() {
        long session = open("a");
        apply("a", create(session, "/x"));
        apply("a", lock(session, "x"));
        apply("b", new AddToCounter("x", 5));
        ByteBuffer snapshot = ByteBuffer.allocate(4_096);
        machine.snapshot(snapshot::put);
        int version = machine.writtenVersion();
        long digest = machine.digest();
        apply("later", create(0, "/x"));

        machine.restore(version, snapshot.flip());
        machine.publish(0);

        assertThat(machine.digest()).isEqualTo(digest);
        assertThat(watches.in("later").tree().find("/x")).isNull();
        assertThat(machine.namespace("b").counters()).containsEntry("x", 5L);
        assertThat(machine.namespace("a").locks()).containsOnlyKeys("x");
        apply("default", new CloseSession(session, 1));
        assertThat(machine.namespace("a").locks()).isEmpty();
        assertThat(machine.znodeCount()).isEqualTo(ZnodeTree.SYSTEM_ZNODES);
    }

    @Test
    void onlyAnEmptyNamespaceIsRemovedAndItsSessionsEnd() {
        long session = open("a");
        apply("a", lock(session, "x"));
        var removal = new CoordinationCommand.RemoveNamespace("a");
        assertThat(MachineTestSession.apply(machine, 1_000, removal)).isEqualTo(false);

        apply("a", new CoordinationCommand.Release(session, "x", "-"));
        assertThat(MachineTestSession.apply(machine, 1_000, removal)).isEqualTo(true);
        assertThat(machine.isTransient("a")).isFalse();
        machine.publish(0);

        assertThat(machine.isTransient("a")).isTrue();
        assertThat(machine.sessions()).isEmpty();
        assertThat(machine.znodeCount()).isEqualTo(ZnodeTree.SYSTEM_ZNODES);
    }
}
