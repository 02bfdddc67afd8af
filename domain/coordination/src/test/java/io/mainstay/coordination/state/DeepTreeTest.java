package io.mainstay.coordination.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.coordination.api.CreateMode;
import io.mainstay.coordination.api.ZnodeChange;
import io.mainstay.coordination.api.ZnodeChangeResult;
import io.mainstay.coordination.tree.TreeChange;
import io.mainstay.coordination.tree.ZnodeTree;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicReference;

/// No operation on a tree needs stack in proportion to its depth.
class DeepTreeTest {

    private static final int DEPTH = 3_000;
    private static final int SMALL_STACK_BYTES = 160 << 10;

    @Test
    void aDeepTreeIsChangedWalkedComparedAndRestoredOnASmallStack() throws Exception {
        FutureTask<Void> task = new FutureTask<>(DeepTreeTest::exercise, null);
        new Thread(null, task, "small-stack", SMALL_STACK_BYTES).start();
        task.get();
    }

    private static void exercise() {
        AtomicReference<ZnodeTree> shown = new AtomicReference<>(ZnodeTree.empty());
        CoordinationMachine machine = new CoordinationMachine((tree, changes) -> shown.set(tree));
        MachineTestSession client = new MachineTestSession(machine);
        for (int depth = 1; depth <= DEPTH; depth++) {
            assertThat(client.create("/a".repeat(depth), CreateMode.CONTAINER))
                    .isInstanceOf(ZnodeChangeResult.Created.class);
        }
        machine.publish(1);
        ZnodeTree deep = shown.get();
        String leaf = "/a".repeat(DEPTH);
        List<String> walked = new ArrayList<>();
        deep.walk("/a", (path, node) -> walked.add(path));
        assertThat(walked).hasSize(DEPTH).endsWith(leaf);
        assertThat(deep.changesSince(ZnodeTree.empty())).hasSize(DEPTH);
        assertThat(ZnodeTree.empty().changesSince(deep).stream().map(TreeChange::path).toList())
                .isEqualTo(walked.reversed());

        client.writeOne(new ZnodeChange.SetData(leaf, new byte[1], -1));
        machine.publish(2);
        assertThat(shown.get().changesSince(deep).stream().map(TreeChange::path))
                .containsExactly(leaf);

        ByteBuffer snapshot = ByteBuffer.allocate(1 << 20);
        machine.snapshot(snapshot::put);
        CoordinationMachine restored = new CoordinationMachine((tree, changes) -> {});
        restored.restore(machine.writtenVersion(), snapshot.flip());
        assertThat(restored.digest()).isEqualTo(machine.digest());
    }
}
