package io.mainstay.coordination.tree;

import static org.assertj.core.api.Assertions.assertThat;

import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

class ZnodeChildrenTest {

    /// Characters of one, two and three UTF-8 bytes, and a surrogate pair.
    private static final List<String> PREFIXES = List.of("n", "é", "節", "𝄞", "");

    private static Znode node(String name, int version) {
        return Znode.created(name, new byte[] {(byte) version}, ZnodeAcl.OPEN, 0, version, 0);
    }

    /// Applies the same put to the children and the model, or a removal if the znode is null.
    private static ZnodeChildren applyToBoth(
            ZnodeChildren children, Map<String, Znode> model, String name, @Nullable Znode node) {
        if (node == null) {
            model.remove(name);
            return children.without(name);
        }
        model.put(name, node);
        return children.with(node);
    }

    /// The children behave like a sorted map, and older versions stay unchanged.
    @Test
    void behavesLikeAPersistentSortedMap() {
        for (int seed = 0; seed < 40; seed++) {
            Random random = new Random(seed);
            int names = 1 + random.nextInt(seed % 4 == 0 ? 5000 : 200);
            ZnodeChildren children = ZnodeChildren.NONE;
            TreeMap<String, Znode> model = new TreeMap<>();
            ZnodeChildren kept = children;
            TreeMap<String, Znode> keptModel = new TreeMap<>(model);
            for (int step = 0; step < 4000; step++) {
                int number = random.nextInt(names);
                String name = PREFIXES.get(number % PREFIXES.size()) + number;
                boolean removes = random.nextInt(step < 2500 ? 3 : 2) == 0;
                children = applyToBoth(children, model, name, removes ? null : node(name, step));
                if (step == 2000) {
                    kept = children;
                    keptModel = new TreeMap<>(model);
                }
                assertThat(children.get(name)).as("seed %d", seed).isSameAs(model.get(name));
                assertThat(children.size()).isEqualTo(model.size());
            }
            assertThat(all(children)).as("seed %d", seed).containsExactlyElementsOf(model.values());
            assertThat(all(kept)).containsExactlyElementsOf(keptModel.values());
            String from = "n" + random.nextInt(names);
            List<Znode> page = new ArrayList<>();
            int count = children.forEachAfter(from, 7, page::add);
            assertThat(page)
                    .hasSize(count)
                    .containsExactlyElementsOf(
                            model.tailMap(from, false).values().stream().limit(7).toList());
        }
    }

    /// Uses enough children that whole B-tree levels are added and removed.
    @Test
    void aLongListShrinksAndGrowsAgain() {
        Random random = new Random(5);
        ZnodeChildren children = ZnodeChildren.NONE;
        TreeMap<String, Znode> model = new TreeMap<>();
        for (int round = 0; round < 4; round++) {
            boolean grows = round % 2 == 0;
            for (int step = 0; step < 60_000; step++) {
                String name = "" + random.nextInt(50_000);
                boolean removes = random.nextInt(10) == 0 == grows;
                children = applyToBoth(children, model, name, removes ? null : node(name, step));
            }
            assertThat(children.size()).isEqualTo(model.size());
            assertThat(all(children)).containsExactlyElementsOf(model.values());
            for (var one : model.entrySet()) {
                assertThat(children.get(one.getKey())).isSameAs(one.getValue());
            }
        }
    }

    /// Uses the sizes at which a level is full or has one entry in its last array.
    @ParameterizedTest
    @ValueSource(ints = {1, 63, 64, 65, 4_096, 4_097, 10_000})
    void bulkLoadedListSupportsUpdates(int size) {
        Random random = new Random(size);
        TreeMap<String, Znode> model = new TreeMap<>();
        for (int i = 0; i < size; i++) {
            model.put("" + 2 * i, node("" + 2 * i, i));
        }
        ZnodeChildren children = ZnodeChildren.ofSorted(List.copyOf(model.values()));
        assertThat(all(children)).isEqualTo(List.copyOf(model.values()));
        for (int step = 0; step < 4 * size; step++) {
            String name = "" + random.nextInt(-1, 2 * size);
            assertThat(children.get(name)).isSameAs(model.get(name));
            boolean removes = random.nextInt(4) > 0;
            children = applyToBoth(children, model, name, removes ? null : node(name, step));
        }
        assertThat(children.size()).isEqualTo(model.size());
        assertThat(all(children)).isEqualTo(List.copyOf(model.values()));
    }

    @Test
    void increasingNamesFillTheArrays() {
        ZnodeChildren children = ZnodeChildren.NONE;
        for (int i = 0; i < 10_000; i++) {
            children = children.with(node("%010d".formatted(i), i));
        }
        assertThat(children.size()).isEqualTo(10_000);
        // Three levels of 64 would hold 262,144; half filled arrays would need a fourth sooner.
        assertThat(children.width()).isLessThanOrEqualTo(3);
    }

    private static List<Znode> all(ZnodeChildren children) {
        List<Znode> all = new ArrayList<>();
        children.forEach(all::add);
        return all;
    }
}
