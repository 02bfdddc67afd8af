package io.mainstay.keyspace.view.collection;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.collection.CountedTree;
import io.mainstay.common.collection.Weighted;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.TreeSet;
import java.util.function.ToIntFunction;

/// Compares the tree with a plain list.
class CountedTreeTest {

    private record Item(long usedBytes) implements Weighted {}

    @Test
    void positionalUpdatesMatchAListAndLeaveOldVersionsIntact() {
        SplittableRandom random = new SplittableRandom(1);
        List<Item> model = new ArrayList<>();
        CountedTree<Item> tree = CountedTree.empty();
        for (int round = 0; round < 60; round++) {
            CountedTree<Item> old = tree;
            List<Item> oldModel = List.copyOf(model);
            for (int step = 0; step < 2000; step++) {
                int at =
                        round % 3 == 0
                                ? model.size() * random.nextInt(2)
                                : random.nextInt(model.size() + 1);
                Item item = new Item(random.nextInt(1_000_000));
                if (at == model.size()
                        || (step > 0 && random.nextInt(10) < (round % 10 < 7 ? 9 : 1))) {
                    tree = tree.insert(at, item);
                    model.add(at, item);
                } else if (random.nextInt(4) == 0) {
                    assertThat(tree.get(at)).isEqualTo(model.set(at, item));
                    tree = tree.set(at, item);
                } else {
                    int end = at + 1 + (step == 0 ? random.nextInt(model.size() - at) : 0);
                    tree = tree.removeRange(at, end);
                    model.subList(at, end).clear();
                }
            }
            assertMatches(tree, model);
            assertMatches(old, oldModel);
            assertMatches(CountedTree.of(model), model);
        }
    }

    @Test
    void sortedUpdatesMatchATreeSet() {
        SplittableRandom random = new SplittableRandom(2);
        TreeSet<Long> model = new TreeSet<>();
        CountedTree<Item> tree = CountedTree.empty();
        for (int step = 0; step < 20_000; step++) {
            long value = random.nextInt(4000);
            ToIntFunction<Item> probe = item -> Long.compare(item.usedBytes, value);
            boolean adds = step < 5000 || random.nextInt(4) == 0;
            assertThat(tree.find(probe) != null)
                    .isEqualTo(adds ? !model.add(value) : model.remove(value));
            tree = adds ? tree.put(probe, new Item(value)) : tree.remove(probe);
        }
        assertMatches(tree, model.stream().map(Item::new).toList());
    }

    private static void assertMatches(CountedTree<Item> tree, List<Item> model) {
        List<Item> backwards = new ArrayList<>();
        tree.iterator(true).forEachRemaining(backwards::add);
        assertThat(backwards.reversed()).isEqualTo(model);
        assertThat(tree.slice(0, tree.size())).isEqualTo(model);
        assertThat(tree.usedBytes()).isEqualTo(model.stream().mapToLong(Item::usedBytes).sum());
    }
}
