package io.mainstay.coordination.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.coordination.api.Change;
import io.mainstay.coordination.api.ChangeResult;
import io.mainstay.coordination.api.ChangeResult.Created;
import io.mainstay.coordination.api.ChangeResult.Failed;
import io.mainstay.coordination.api.CoordinationError;
import io.mainstay.coordination.api.CreateMode;
import io.mainstay.coordination.api.SessionOutcome;
import io.mainstay.coordination.api.WriteOutcome;
import io.mainstay.coordination.command.CoordinationCommand;
import io.mainstay.coordination.tree.Acl;
import io.mainstay.coordination.tree.Identity;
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

    private final AtomicReference<ZnodeTree> shown = new AtomicReference<>(ZnodeTree.empty());
    private final CoordinationMachine machine =
            new CoordinationMachine((tree, changes) -> shown.set(tree));
    private final Client ann = new Client(machine);

    private Znode at(String path) {
        machine.publish(0);
        return shown.get().find(path);
    }

    private static void failed(ChangeResult result, CoordinationError error) {
        assertThat(result).isEqualTo(new Failed(error));
    }

    @Test
    void countsAsZooKeeperDoes() {
        ann.create("/a", CreateMode.PERSISTENT);
        ann.timeMs = 2_000;
        ann.create("/a/b", CreateMode.PERSISTENT);
        ann.create("/a/c", CreateMode.PERSISTENT);
        ann.one(new Change.Delete("/a/b", -1));
        ann.one(new Change.SetData("/a", new byte[3], 0));
        Znode a = at("/a");
        assertThat(a.childVersion()).isEqualTo(3);
        assertThat(a.version()).isEqualTo(1);
        assertThat(a.ctimeMs()).isEqualTo(1_000);
        assertThat(a.mtimeMs()).isEqualTo(2_000);
        assertThat(a.pzxid()).isEqualTo(a.czxid() + 3);
        assertThat(a.mzxid()).isEqualTo(a.czxid() + 4);
        assertThat(shown.get().dataBytes()).isEqualTo(7);
    }

    @Test
    void aSequenceNeverGoesBack() {
        ann.create("/q", CreateMode.PERSISTENT);
        ChangeResult first = ann.create("/q/n-", CreateMode.PERSISTENT_SEQUENTIAL);
        assertThat(((Created) first).path()).isEqualTo("/q/n-0000000000");
        ann.one(new Change.Delete("/q/n-0000000000", -1));
        ChangeResult second = ann.create("/q/", CreateMode.EPHEMERAL_SEQUENTIAL);
        assertThat(((Created) second).path()).isEqualTo("/q/0000000001");
    }

    @Test
    void refusesInTheOrderOfZooKeeper() {
        ann.create("/e", CreateMode.EPHEMERAL);
        failed(ann.create("/none/a", CreateMode.PERSISTENT), CoordinationError.NO_NODE);
        failed(ann.create("/e", CreateMode.PERSISTENT), CoordinationError.NODE_EXISTS);
        failed(
                ann.create("/e/a", CreateMode.PERSISTENT),
                CoordinationError.NO_CHILDREN_FOR_EPHEMERALS);
        failed(ann.create("/a/../b", CreateMode.PERSISTENT), CoordinationError.NO_NODE);
        failed(ann.create("/..", CreateMode.PERSISTENT), CoordinationError.BAD_ARGUMENTS);
        failed(ann.create("/a/", CreateMode.PERSISTENT), CoordinationError.NO_NODE);
        failed(ann.create("/", CreateMode.PERSISTENT), CoordinationError.NODE_EXISTS);
        failed(ann.one(new Change.Delete("/", -1)), CoordinationError.BAD_ARGUMENTS);
        failed(ann.one(new Change.Delete("/zookeeper", -1)), CoordinationError.BAD_ARGUMENTS);
        failed(ann.one(new Change.Delete("/e/", -1)), CoordinationError.NO_NODE);
        failed(ann.one(new Change.Delete("/e", 4)), CoordinationError.BAD_VERSION);
        failed(ann.one(new Change.SetData("/e", null, 4)), CoordinationError.BAD_VERSION);
        failed(ann.one(new Change.CheckVersion("/x", -1)), CoordinationError.NO_NODE);
        failed(ann.one(new Change.SetAccess("/e", List.of(), -1)), CoordinationError.INVALID_ACL);
    }

    @Test
    void changesThatAreAskedForTogetherHappenTogetherOrNot() {
        long before = ann.write(Client.create("/a", CreateMode.PERSISTENT, "")).zxid();
        WriteOutcome none =
                ann.write(
                        Client.create("/a/b", CreateMode.PERSISTENT, ""),
                        new Change.Delete("/a/x", -1),
                        Client.create("/a/c", CreateMode.PERSISTENT, ""));
        assertThat(none.results())
                .containsExactly(
                        new Failed(CoordinationError.ROLLED_BACK),
                        new Failed(CoordinationError.NO_NODE),
                        new Failed(CoordinationError.ROLLED_BACK));
        assertThat(none.zxid()).isEqualTo(before);
        assertThat(at("/a/b")).isNull();
        WriteOutcome all =
                ann.write(
                        Client.create("/a/b", CreateMode.PERSISTENT, ""),
                        Client.create("/a/b/c", CreateMode.PERSISTENT, ""),
                        new Change.SetData("/a/b/c", new byte[1], 0));
        assertThat(all.zxid()).isEqualTo(before + 1);
        assertThat(at("/a/b/c").version()).isEqualTo(1);
        assertThat(at("/a/b").czxid()).isEqualTo(at("/a/b/c").mzxid());
    }

    @Test
    void anEphemeralEndsWithItsSession() {
        ann.create("/p", CreateMode.PERSISTENT);
        Client ben = new Client(machine);
        ben.create("/p/ben", CreateMode.EPHEMERAL);
        ben.create("/p/stays", CreateMode.PERSISTENT);
        assertThat(machine.ephemerals(ben.session.session())).containsExactly("/p/ben");
        Client.apply(machine, 0, new CoordinationCommand.CloseSession(ben.session.session(), 1));
        assertThat(at("/p/ben")).isNull();
        assertThat(at("/p/stays")).isNotNull();
        failed(ben.create("/p/late", CreateMode.EPHEMERAL), CoordinationError.SESSION_EXPIRED);
        assertThat(machine.sessions()).hasSize(1);
    }

    @Test
    void aSessionHasOneConnection() {
        SessionOutcome.Open old = ann.session;
        assertThat(attach(old.session(), new byte[] {9})).isEqualTo(new SessionOutcome.Expired());
        SessionOutcome.Open now = (SessionOutcome.Open) attach(old.session(), old.password());
        assertThat(now.generation()).isEqualTo(old.generation() + 1);
        failed(ann.create("/a", CreateMode.PERSISTENT), CoordinationError.SESSION_MOVED);
        // The end that was decided before it moved does not come.
        Client.apply(
                machine, 0, new CoordinationCommand.CloseSession(old.session(), old.generation()));
        assertThat(attach(old.session(), old.password())).isInstanceOf(SessionOutcome.Open.class);
    }

    private Object attach(long session, byte[] password) {
        return Client.apply(
                machine, 0, new CoordinationCommand.AttachSession(session, password, 5_000));
    }

    @Test
    void containersAndWhatHasATimeToLiveGoWhenTheirTimeHasCome() {
        ann.create("/c", CreateMode.CONTAINER);
        ann.one(new Change.Create("/t", null, Client.OPEN, CreateMode.TTL, 500));
        failed(
                ann.one(new Change.Create("/u", null, Client.OPEN, CreateMode.TTL, 0)),
                CoordinationError.BAD_ARGUMENTS);
        assertThat(machine.passed(1_500, true, "", 9)).isEmpty();
        ann.create("/c/x", CreateMode.PERSISTENT);
        ann.one(new Change.Delete("/c/x", -1));
        assertThat(machine.passed(1_501, true, "", 9)).containsExactly("/c", "/t");
        ann.create("/t/child", CreateMode.PERSISTENT);
        Client.apply(machine, 1_600, new CoordinationCommand.Sweep(List.of("/c", "/t", "/none")));
        assertThat(at("/c")).isNull();
        assertThat(at("/t")).isNotNull();
    }

    @Test
    void onlyWhoMayDoesIt() {
        ann.who = List.of(new Identity("digest", "ann:x"));
        Acl mine = new Acl(Acl.ALL, new Identity("auth", ""));
        ann.one(new Change.Create("/mine", new byte[0], List.of(mine), CreateMode.PERSISTENT, 0));
        Client ben = new Client(machine);
        failed(ben.create("/mine/a", CreateMode.PERSISTENT), CoordinationError.NO_AUTH);
        failed(ben.one(new Change.SetData("/mine", null, -1)), CoordinationError.NO_AUTH);
        // Whether a znode goes is its parent's matter.
        assertThat(ben.one(new Change.Delete("/mine", -1))).isEqualTo(new ChangeResult.Deleted());
    }

    @Test
    void aHardQuotaRefuses() {
        ann.create("/team", CreateMode.PERSISTENT);
        ann.create("/zookeeper/quota/team", CreateMode.PERSISTENT);
        ann.one(
                Client.create(
                        "/zookeeper/quota/team/zookeeper_limits",
                        CreateMode.PERSISTENT,
                        "count=-1,bytes=-1=;byteHardLimit=10;countHardLimit=3"));
        ann.one(Client.create("/zookeeper/quota/team/zookeeper_stats", CreateMode.PERSISTENT, "x"));
        assertThat(stats()).isEqualTo("count=1,bytes=4");
        ann.create("/team/a", CreateMode.PERSISTENT);
        failed(
                ann.one(Client.create("/team/b", CreateMode.PERSISTENT, "too much")),
                CoordinationError.QUOTA_EXCEEDED);
        ann.one(Client.create("/team/b", CreateMode.PERSISTENT, ""));
        assertThat(stats()).isEqualTo("count=3,bytes=8");
        failed(
                ann.one(Client.create("/team/c", CreateMode.PERSISTENT, "")),
                CoordinationError.QUOTA_EXCEEDED);
        ann.one(new Change.Delete("/team/a", -1));
        assertThat(stats()).isEqualTo("count=2,bytes=4");
    }

    private String stats() {
        return new String(
                at("/zookeeper/quota/team/zookeeper_stats").data(), StandardCharsets.UTF_8);
    }

    /// Any history, written and read again in the middle, goes on to the same state; and the digest, kept change by change, is that of the whole.
    @Test
    void aSnapshotIsTheWholeState() {
        for (int seed = 0; seed < 20; seed++) {
            Random random = new Random(seed);
            CoordinationMachine first = new CoordinationMachine((tree, changes) -> {});
            CoordinationMachine second = new CoordinationMachine((tree, changes) -> {});
            for (int step = 0; step < 600; step++) {
                CoordinationCommand command = History.next(random, first, step);
                Client.apply(first, step, command);
                if (step == 300) {
                    second.restore(first.writtenVersion(), snapshot(first));
                } else if (step > 300) {
                    Client.apply(second, step, command);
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

    /// An exception came before the session was shown, and the log brings it again.
    @Test
    void whatWasNeverShownDoesNotEndWhenTheStateIsReadAnew() {
        machine.publish(0);
        ByteBuffer before = snapshot(machine);
        List<Long> ended = new ArrayList<>();
        machine.onSessionEnd(ended::add);
        new Client(machine);
        machine.restore(machine.writtenVersion(), before);
        machine.publish(0);
        assertThat(ended).isEmpty();
        assertThat(machine.session(ann.session.session())).isNotNull();
    }

    @Test
    void aStateThatWasHandedOverStaysAsItWas() {
        ann.create("/a", CreateMode.EPHEMERAL);
        ByteBuffer then = snapshot(machine);
        FrozenState frozen = machine.frozenState();
        ann.create("/b", CreateMode.PERSISTENT);
        new Client(machine);
        Client.apply(machine, 0, new CoordinationCommand.CloseSession(ann.session.session(), 1));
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
