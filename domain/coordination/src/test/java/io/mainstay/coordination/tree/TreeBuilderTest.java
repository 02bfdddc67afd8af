package io.mainstay.coordination.tree;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;

class TreeBuilderTest {

    private static Znode node(String name) {
        return Znode.created(name, null, ZnodeAcl.OPEN, 0, 0, 0);
    }

    @Test
    void treeIsRebuiltFromItsWalk() {
        Random random = new Random(1);
        TreeEdit edit = new TreeEdit(ZnodeTree.empty(), 7, 1_000);
        List<String> paths = new ArrayList<>(List.of(ZnodePath.ROOT));
        for (int i = 0; i < 3_000; i++) {
            String parent = paths.get(random.nextInt(i % 2 == 0 ? 1 : paths.size()));
            paths.add(ZnodePath.child(parent, (i % 3 == 0 ? "節" : "n") + i));
            edit.create(paths.getLast(), new byte[random.nextInt(5)], ZnodeAcl.OPEN, 0);
        }
        ZnodeTree before = edit.tree();
        TreeBuilder builder = new TreeBuilder();
        before.walk(
                ZnodePath.ROOT,
                (path, node) -> {
                    int depth = path.length() == 1 ? 0 : path.split("/", -1).length - 1;
                    assertThat(builder.add(depth, node.with(ZnodeChildren.NONE))).isEqualTo(path);
                });
        ZnodeTree after = builder.build(before.zxid());

        assertThat(after.changesSince(before)).isEmpty();
        assertThat(List.of(after.count(), after.dataBytes(), after.heapBytes(), after.digest()))
                .containsExactly(
                        before.count(), before.dataBytes(), before.heapBytes(), before.digest());
        assertThat(paths).allMatch(path -> after.find(path) != null);
    }

    @Test
    void misplacedZnodeIsRejected() {
        TreeBuilder builder = new TreeBuilder();
        assertThatThrownBy(() -> builder.add(1, node("a"))).hasMessageContaining("out of place");
        builder.add(0, node(""));
        builder.add(1, node("b"));
        assertThatThrownBy(() -> builder.add(0, node(""))).hasMessageContaining("out of place");
        assertThatThrownBy(() -> builder.add(3, node("c"))).hasMessageContaining("out of place");
        assertThatThrownBy(() -> builder.add(1, node("b"))).hasMessageContaining("not in order");
    }
}
