package io.mainstay.coordination.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.coordination.api.CreateMode;
import io.mainstay.coordination.api.ImportOutcome;
import io.mainstay.coordination.api.ImportedZnode;
import io.mainstay.coordination.api.ZnodeChangeResult;
import io.mainstay.coordination.command.CoordinationCommand.Import;
import io.mainstay.coordination.tree.Znode;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.List;

class ImportTest {

    private static final long SOURCE_ZXID = 7L << 32;

    private final CoordinationMachine machine = new CoordinationMachine((tree, changes) -> {});
    private final MachineTestSession client = new MachineTestSession(machine);

    private static ImportedZnode znode(String path, long owner, int childrenCreated) {
        return new ImportedZnode(
                path,
                new byte[2],
                MachineTestSession.OPEN,
                owner,
                new Znode.Stamps(1, 2, 3, 4, 5),
                new Znode.Versions(6, 7, childrenCreated));
    }

    private Object imports(ImportedZnode... znodes) {
        return MachineTestSession.apply(machine, 0, new Import(SOURCE_ZXID, List.of(znodes)));
    }

    private ZnodeChangeResult.Created nextOf(String parent) {
        return (ZnodeChangeResult.Created)
                client.create(parent + "/", CreateMode.PERSISTENT_SEQUENTIAL);
    }

    @Test
    void sequenceCountersAndZxidsContinueAndNeverGoBack() {
        imports(znode("/q", 0, 50), znode("/q/child", 0, 0));
        ZnodeChangeResult.Created next = nextOf("/q");
        assertThat(next.path()).isEqualTo("/q/0000000050");
        assertThat(next.node().czxid()).isGreaterThan(SOURCE_ZXID);
        imports(znode("/q", 0, 10));
        assertThat(nextOf("/q").path()).isEqualTo("/q/0000000051");
    }

    @Test
    void aRejectedBatchChangesNothing() {
        client.create("/ephemeral", CreateMode.EPHEMERAL);
        long before = machine.digest();
        for (ImportedZnode bad :
                List.of(
                        znode("/no/parent", 0, 0),
                        znode("/ephemeral", 0, 0),
                        znode("/ephemeral/child", 0, 0),
                        znode("/session", 5, 0),
                        znode("/", Znode.CONTAINER, 0),
                        znode("/zookeeper/config", 0, 0),
                        znode("/a/", 0, 0))) {
            assertThat(imports(znode("/a", 0, 0), bad))
                    .as(bad.path())
                    .isInstanceOf(ImportOutcome.Rejected.class);
        }
        assertThat(machine.digest()).isEqualTo(before);
    }

    @Test
    void overwritingChangesTheKindAsASnapshotDoes() {
        imports(znode("/becomes", 0, 1), znode("/was", Znode.CONTAINER, 1));
        imports(znode("/becomes", Znode.CONTAINER, 1), znode("/was", 0, 1), znode("/ttl", -10, 0));
        ByteBuffer snapshot = ByteBuffer.allocate(1 << 10);
        machine.snapshot(snapshot::put);
        CoordinationMachine restored = new CoordinationMachine((tree, changes) -> {});
        restored.restore(machine.writtenVersion(), snapshot.flip());
        assertThat(restored.digest()).isEqualTo(machine.digest());
        assertThat(machine.defaultNamespace().findExpired(100, true, "", 9))
                .containsExactly("/becomes", "/ttl")
                .isEqualTo(restored.defaultNamespace().findExpired(100, true, "", 9));
    }
}
