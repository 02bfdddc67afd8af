package io.mainstay.coordination.tree;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import java.util.TreeSet;

/// Compares the cursor with a sorted set of paths.
class TreeCursorTest {

    /// Pre-order: a child sorts before its parent's next sibling.
    private static final Comparator<String> ORDER =
            Comparator.comparing(path -> path.replace('/', '\0'));

    private static List<String> rest(TreeCursor cursor) {
        List<String> paths = new ArrayList<>();
        while (cursor.next() != null) {
            paths.add(cursor.path());
        }
        return paths;
    }

    @Test
    void resumesAfterAnyPath() {
        Random random = new Random(1);
        TreeSet<String> model = new TreeSet<>(ORDER);
        model.addAll(List.of("/", ZnodePath.SYSTEM, ZnodePath.CONFIG, ZnodePath.QUOTA, "/a"));
        TreeEdit edit = new TreeEdit(ZnodeTree.empty(), 1, 0);
        edit.create("/a", null, ZnodeAcl.OPEN, 0);
        List<String> parents = new ArrayList<>(List.of("/a"));
        for (int i = 0; i < 600; i++) {
            String parent =
                    random.nextBoolean() ? "/a" : parents.get(random.nextInt(parents.size()));
            String path = parent + "/" + random.nextInt(400) + (i % 3 == 0 ? "-" : "");
            if (model.add(path)) {
                edit.create(path, null, ZnodeAcl.OPEN, 0);
                parents.add(path);
            }
        }
        Znode root = edit.tree().root();
        Znode top = Objects.requireNonNull(edit.find("/a"));
        assertThat(rest(new TreeCursor("/", root))).isEqualTo(List.copyOf(model));
        assertThat(rest(TreeCursor.after("/", root, "/")))
                .isEqualTo(List.copyOf(model.tailSet("/", false)));
        for (String present : parents) {
            for (String after : List.of(present, present + "/absent/too")) {
                assertThat(rest(TreeCursor.after("/a", top, after)))
                        .as(after)
                        .isEqualTo(
                                List.copyOf(model.subSet(after, false, ZnodePath.SYSTEM, false)));
            }
        }
    }
}
