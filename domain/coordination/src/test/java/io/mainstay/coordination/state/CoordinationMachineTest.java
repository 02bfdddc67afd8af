package io.mainstay.coordination.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.coordination.api.CoordinationError;
import io.mainstay.coordination.api.CreateMode;
import io.mainstay.coordination.api.SessionOutcome;
import io.mainstay.coordination.api.WriteOutcome;
import io.mainstay.coordination.api.ZnodeChange;
import io.mainstay.coordination.api.ZnodeChangeResult;
import io.mainstay.coordination.api.ZnodeChangeResult.Created;
import io.mainstay.coordination.api.ZnodeChangeResult.Failed;
import io.mainstay.coordination.command.CoordinationCommand;
import io.mainstay.coordination.tree.Acl;
import io.mainstay.coordination.tree.AclIdentity;
import io.mainstay.coordination.tree.Znode;
import io.mainstay.coordination.tree.ZnodeTree;
import io.mainstay.kernel.group.StateMachine.FrozenState;

import org.junit.jupiter.api.Test;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicReference;

class CoordinationMachineTest {

    private final AtomicReference<ZnodeTree> published = new AtomicReference<>(ZnodeTree.empty());
    private final CoordinationMachine machine =
            new CoordinationMachine((tree, changes) -> published.set(tree));
    private final MachineTestSession ann = new MachineTestSession(machine);

    private Znode znodeAt(String path) {
        machine.publish(0);
        return published.get().find(path);
    }

    private static void assertFailed(ZnodeChangeResult result, CoordinationError error) {
        assertThat(result).isEqualTo(new Failed(error));
    }

    @Test
    void statCountersMatchZooKeeper() {
        ann.create("/a", CreateMode.PERSISTENT);
        ann.timeMs = 2_000;
        ann.create("/a/b", CreateMode.PERSISTENT);
        ann.create("/a/c", CreateMode.PERSISTENT);
        ann.writeOne(new ZnodeChange.Delete("/a/b", -1));
        ann.writeOne(new ZnodeChange.SetData("/a", new byte[3], 0));
        Znode a = znodeAt("/a");
        assertThat(a.childVersion()).isEqualTo(3);
        assertThat(a.version()).isEqualTo(1);
        assertThat(a.ctimeMs()).isEqualTo(1_000);
        assertThat(a.mtimeMs()).isEqualTo(2_000);
        assertThat(a.pzxid()).isEqualTo(a.czxid() + 3);
        assertThat(a.mzxid()).isEqualTo(a.czxid() + 4);
        assertThat(published.get().dataBytes()).isEqualTo(7);
    }

    @Test
    void sequenceNumbersNeverDecrease() {
        ann.create("/q", CreateMode.PERSISTENT);
        ZnodeChangeResult first = ann.create("/q/n-", CreateMode.PERSISTENT_SEQUENTIAL);
        assertThat(((Created) first).path()).isEqualTo("/q/n-0000000000");
        ann.writeOne(new ZnodeChange.Delete("/q/n-0000000000", -1));
        ZnodeChangeResult second = ann.create("/q/", CreateMode.EPHEMERAL_SEQUENTIAL);
        assertThat(((Created) second).path()).isEqualTo("/q/0000000001");
    }

    @Test
    void validatesInZooKeeperOrder() {
        ann.create("/e", CreateMode.EPHEMERAL);
        assertFailed(ann.create("/none/a", CreateMode.PERSISTENT), CoordinationError.NO_NODE);
        assertFailed(ann.create("/e", CreateMode.PERSISTENT), CoordinationError.NODE_EXISTS);
        assertFailed(
                ann.create("/e/a", CreateMode.PERSISTENT),
                CoordinationError.NO_CHILDREN_FOR_EPHEMERALS);
        assertFailed(ann.create("/a/../b", CreateMode.PERSISTENT), CoordinationError.NO_NODE);
        assertFailed(ann.create("/..", CreateMode.PERSISTENT), CoordinationError.BAD_ARGUMENTS);
        assertFailed(ann.create("/a/", CreateMode.PERSISTENT), CoordinationError.NO_NODE);
        assertFailed(ann.create("/", CreateMode.PERSISTENT), CoordinationError.NODE_EXISTS);
        assertFailed(
                ann.writeOne(new ZnodeChange.Delete("/", -1)), CoordinationError.BAD_ARGUMENTS);
        assertFailed(
                ann.writeOne(new ZnodeChange.Delete("/zookeeper", -1)),
                CoordinationError.BAD_ARGUMENTS);
        assertFailed(ann.writeOne(new ZnodeChange.Delete("/e/", -1)), CoordinationError.NO_NODE);
        assertFailed(ann.writeOne(new ZnodeChange.Delete("/e", 4)), CoordinationError.BAD_VERSION);
        assertFailed(
                ann.writeOne(new ZnodeChange.SetData("/e", null, 4)),
                CoordinationError.BAD_VERSION);
        assertFailed(
                ann.writeOne(new ZnodeChange.CheckVersion("/x", -1)), CoordinationError.NO_NODE);
        assertFailed(
                ann.writeOne(new ZnodeChange.SetAcl("/e", List.of(), -1)),
                CoordinationError.INVALID_ACL);
    }

    @Test
    void creationCheckFailsForRecreatedZnode() {
        ZnodeChange create = MachineTestSession.create("/a", CreateMode.PERSISTENT, "");
        ZnodeChange check = new ZnodeChange.CheckCreation("/a", ann.write(create).zxid());
        ZnodeChange delete = new ZnodeChange.Delete("/a", 0);
        ann.write(check, delete);
        assertFailed(ann.writeOne(check), CoordinationError.NO_NODE);

        ann.write(create);
        assertFailed(ann.write(check, delete).results().getFirst(), CoordinationError.BAD_VERSION);
        assertFailed(ann.writeOne(create), CoordinationError.NODE_EXISTS);
    }

    @Test
    void multiIsAtomic() {
        long before = ann.write(MachineTestSession.create("/a", CreateMode.PERSISTENT, "")).zxid();
        WriteOutcome none =
                ann.write(
                        MachineTestSession.create("/a/b", CreateMode.PERSISTENT, ""),
                        new ZnodeChange.Delete("/a/x", -1),
                        MachineTestSession.create("/a/c", CreateMode.PERSISTENT, ""));
        assertThat(none.results())
                .containsExactly(
                        new Failed(CoordinationError.ROLLED_BACK),
                        new Failed(CoordinationError.NO_NODE),
                        new Failed(CoordinationError.ROLLED_BACK));
        assertThat(none.zxid()).isEqualTo(before);
        assertThat(znodeAt("/a/b")).isNull();
        WriteOutcome all =
                ann.write(
                        MachineTestSession.create("/a/b", CreateMode.PERSISTENT, ""),
                        MachineTestSession.create("/a/b/c", CreateMode.PERSISTENT, ""),
                        new ZnodeChange.SetData("/a/b/c", new byte[1], 0));
        assertThat(all.zxid()).isEqualTo(before + 1);
        assertThat(znodeAt("/a/b/c").version()).isEqualTo(1);
        assertThat(znodeAt("/a/b").czxid()).isEqualTo(znodeAt("/a/b/c").mzxid());
    }

    @Test
    void ephemeralIsDeletedWithItsSession() {
        ann.create("/p", CreateMode.PERSISTENT);
        MachineTestSession ben = new MachineTestSession(machine);
        ben.create("/p/ben", CreateMode.EPHEMERAL);
        ben.create("/p/stays", CreateMode.PERSISTENT);
        assertThat(machine.ephemerals(ben.session.session())).containsExactly("/p/ben");
        MachineTestSession.apply(
                machine, 0, new CoordinationCommand.CloseSession(ben.session.session(), 1));
        assertThat(znodeAt("/p/ben")).isNull();
        assertThat(znodeAt("/p/stays")).isNotNull();
        assertFailed(
                ben.create("/p/late", CreateMode.EPHEMERAL), CoordinationError.SESSION_EXPIRED);
        assertThat(machine.sessions()).hasSize(1);
    }

    @Test
    void aSessionHasOneConnection() {
        SessionOutcome.Open old = ann.session;
        assertThat(attach(old.session(), new byte[] {9})).isEqualTo(new SessionOutcome.Expired());
        SessionOutcome.Open now = (SessionOutcome.Open) attach(old.session(), old.password());
        assertThat(now.generation()).isEqualTo(old.generation() + 1);
        assertFailed(ann.create("/a", CreateMode.PERSISTENT), CoordinationError.SESSION_MOVED);
        // A close that was proposed before the session moved has no effect.
        MachineTestSession.apply(
                machine, 0, new CoordinationCommand.CloseSession(old.session(), old.generation()));
        assertThat(attach(old.session(), old.password())).isInstanceOf(SessionOutcome.Open.class);
    }

    private Object attach(long session, byte[] password) {
        return MachineTestSession.apply(
                machine, 0, new CoordinationCommand.AttachSession(session, password, 5_000));
    }

    @Test
    void emptyContainersAndExpiredTtlZnodesAreSwept() {
        ann.create("/c", CreateMode.CONTAINER);
        ann.writeOne(
                new ZnodeChange.Create("/t", null, MachineTestSession.OPEN, CreateMode.TTL, 500));
        assertFailed(
                ann.writeOne(
                        new ZnodeChange.Create(
                                "/u", null, MachineTestSession.OPEN, CreateMode.TTL, 0)),
                CoordinationError.BAD_ARGUMENTS);
        assertThat(machine.defaultNamespace().findExpired(1_500, true, "", 9)).isEmpty();
        ann.create("/c/x", CreateMode.PERSISTENT);
        ann.writeOne(new ZnodeChange.Delete("/c/x", -1));
        assertThat(machine.defaultNamespace().findExpired(1_501, true, "", 9))
                .containsExactly("/c", "/t");
        ann.create("/t/child", CreateMode.PERSISTENT);
        MachineTestSession.apply(
                machine, 1_600, new CoordinationCommand.Sweep(List.of("/c", "/t", "/none")));
        assertThat(znodeAt("/c")).isNull();
        assertThat(znodeAt("/t")).isNotNull();
    }

    @Test
    void aclsAreEnforced() {
        ann.identities = List.of(new AclIdentity("digest", "ann:x"));
        Acl mine = new Acl(Acl.ALL, new AclIdentity("auth", ""));
        ann.writeOne(
                new ZnodeChange.Create(
                        "/mine", new byte[0], List.of(mine), CreateMode.PERSISTENT, 0));
        MachineTestSession ben = new MachineTestSession(machine);
        assertFailed(ben.create("/mine/a", CreateMode.PERSISTENT), CoordinationError.NO_AUTH);
        assertFailed(
                ben.writeOne(new ZnodeChange.SetData("/mine", null, -1)),
                CoordinationError.NO_AUTH);
        // The parent's ACL controls deletion.
        assertThat(ben.writeOne(new ZnodeChange.Delete("/mine", -1)))
                .isEqualTo(new ZnodeChangeResult.Deleted());
    }

    @Test
    void hardQuotaRejectsWrites() {
        ann.create("/team", CreateMode.PERSISTENT);
        ann.create("/zookeeper/quota/team", CreateMode.PERSISTENT);
        ann.writeOne(
                MachineTestSession.create(
                        "/zookeeper/quota/team/zookeeper_limits",
                        CreateMode.PERSISTENT,
                        "count=-1,bytes=-1=;byteHardLimit=10;countHardLimit=3"));
        ann.writeOne(
                MachineTestSession.create(
                        "/zookeeper/quota/team/zookeeper_stats", CreateMode.PERSISTENT, "x"));
        assertThat(stats()).isEqualTo("count=1,bytes=4");
        ann.create("/team/a", CreateMode.PERSISTENT);
        assertFailed(
                ann.writeOne(
                        MachineTestSession.create("/team/b", CreateMode.PERSISTENT, "too much")),
                CoordinationError.QUOTA_EXCEEDED);
        ann.writeOne(MachineTestSession.create("/team/b", CreateMode.PERSISTENT, ""));
        assertThat(stats()).isEqualTo("count=3,bytes=8");
        assertFailed(
                ann.writeOne(MachineTestSession.create("/team/c", CreateMode.PERSISTENT, "")),
                CoordinationError.QUOTA_EXCEEDED);
        ann.writeOne(new ZnodeChange.Delete("/team/a", -1));
        assertThat(stats()).isEqualTo("count=2,bytes=4");
    }

    private String stats() {
        return new String(
                znodeAt("/zookeeper/quota/team/zookeeper_stats").data(), StandardCharsets.UTF_8);
    }

    /// Any command history reaches the same state if it is snapshotted and restored midway. The
    /// incrementally updated digest equals the digest of the whole tree.
    @Test
    void snapshotContainsTheWholeState() {
        for (int seed = 0; seed < 20; seed++) {
            Random random = new Random(seed);
            CoordinationMachine first = new CoordinationMachine((tree, changes) -> {});
            CoordinationMachine second = new CoordinationMachine((tree, changes) -> {});
            for (int step = 0; step < 600; step++) {
                CoordinationCommand command = RandomCoordinationCommands.next(random, first, step);
                MachineTestSession.apply(first, step, command);
                if (step == 300) {
                    second.restore(first.writtenVersion(), snapshot(first));
                } else if (step > 300) {
                    MachineTestSession.apply(second, step, command);
                    assertThat(second.digest())
                            .as("seed %d step %d", seed, step)
                            .isEqualTo(first.digest());
                }
            }
            assertThat(snapshot(second)).isEqualTo(snapshot(first));
            CoordinationMachine third = new CoordinationMachine((tree, changes) -> {});
            third.restore(first.writtenVersion(), snapshot(first));
            assertThat(third.digest()).isEqualTo(first.digest());
        }
    }

    /// An exception occurred before the session was published, and log replay creates the session
    /// again.
    @Test
    void restoreDoesNotReportUnpublishedSessionsAsEnded() {
        machine.publish(0);
        ByteBuffer before = snapshot(machine);
        List<Long> ended = new ArrayList<>();
        machine.onSessionEnd(ended::add);
        new MachineTestSession(machine);
        machine.restore(machine.writtenVersion(), before);
        machine.publish(0);
        assertThat(ended).isEmpty();
        assertThat(machine.session(ann.session.session())).isNotNull();
    }

    @Test
    void frozenStateIsUnaffectedByLaterCommands() {
        ann.create("/a", CreateMode.EPHEMERAL);
        ByteBuffer then = snapshot(machine);
        FrozenState frozen = machine.frozenState();
        ann.create("/b", CreateMode.PERSISTENT);
        new MachineTestSession(machine);
        MachineTestSession.apply(
                machine, 0, new CoordinationCommand.CloseSession(ann.session.session(), 1));
        assertThat(snapshot(frozen)).isEqualTo(then).isNotEqualTo(snapshot(machine));
    }

    private static ByteBuffer snapshot(CoordinationMachine machine) {
        return snapshot((FrozenState) machine::snapshot);
    }

    private static ByteBuffer snapshot(FrozenState state) {
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        state.snapshot(
                bytes -> {
                    byte[] copy = new byte[bytes.remaining()];
                    bytes.get(copy);
                    all.writeBytes(copy);
                });
        return ByteBuffer.wrap(all.toByteArray());
    }
}
