package io.mainstay.coordination.tree;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Arrays;

class ZnodeTest {

    private static Znode created(String name, byte[] data) {
        return Znode.created(name, data, ZnodeAcl.OPEN, 0, 7, 70);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "lock-0000000001", "größe", "節點", "𝄞", "a\u00ff\u0100"})
    void nameAndDataRoundTripSeparately(String name) {
        Znode node = created(name, new byte[] {1, 2, 3});
        for (Znode each : new Znode[] {node, node.withData(new byte[] {4}, 1, 8, 80)}) {
            assertThat(each.name()).isEqualTo(name);
            assertThat(each.compareName("/" + name + "/", 1, 1 + name.length())).isZero();
            assertThat(each.hasData()).isTrue();
        }
        assertThat(node.data()).containsExactly(1, 2, 3);
        assertThat(node.withData(new byte[] {4}, 1, 8, 80).data()).containsExactly(4);
        assertThat(node.withData(null, 1, 8, 80).data()).isNull();
        assertThat(node.withData(null, 1, 8, 80).withData(new byte[0], 2, 9, 90).data()).isEmpty();
        byte[] seen =
                node.readData((all, from, length) -> Arrays.copyOfRange(all, from, from + length));
        assertThat(seen).containsExactly(1, 2, 3);
    }

    @Test
    void updatingOneFieldKeepsTheOthers() {
        Znode node = created("a", null);
        assertThat(node.mzxid()).isEqualTo(7);
        assertThat(node.pzxid()).isEqualTo(7);
        assertThat(node.mtimeMs()).isEqualTo(70);
        assertThat(node.owner()).isZero();
        Znode parent =
                node.withChildCreated(created("b", null), 8)
                        .withChildCreated(created("c", null), 9);
        Znode changed =
                parent.withData(new byte[2], 1, 10, 100)
                        .withAcl(ZnodeAcl.OPEN, 1)
                        .withChildDeleted("b", 11);
        assertThat(changed.czxid()).isEqualTo(7);
        assertThat(changed.ctimeMs()).isEqualTo(70);
        assertThat(changed.mzxid()).isEqualTo(10);
        assertThat(changed.mtimeMs()).isEqualTo(100);
        assertThat(changed.pzxid()).isEqualTo(11);
        assertThat(changed.version()).isEqualTo(1);
        assertThat(changed.aclVersion()).isEqualTo(1);
        assertThat(changed.createdChildren()).isEqualTo(2);
        assertThat(changed.childVersion()).isEqualTo(3);
        assertThat(changed.dataLength()).isEqualTo(2);
        assertThat(Znode.created("e", null, ZnodeAcl.OPEN, 4711, 7, 70).session()).isEqualTo(4711);
    }
}
