package io.mainstay.server.objectstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.platform.ObjectStore;
import io.mainstay.platform.sim.SimObjectStore;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.file.Path;
import java.util.SplittableRandom;

class DirectoryObjectStoreTest {
    @TempDir Path directory;

    private static String key(SplittableRandom random) {
        return "a/%d/%d/%d_x".formatted(random.nextInt(3), random.nextInt(12), random.nextInt(12));
    }

    @Test
    void behavesLikeABucket() throws IOException {
        SplittableRandom random = new SplittableRandom(1);
        ObjectStore model = new SimObjectStore(random);
        ObjectStore store = new DirectoryObjectStore(directory);
        for (int i = 0; i < 100; i++) {
            String key = key(random);
            byte[] content = new byte[random.nextInt(10) == 0 ? 600_000 : 10];
            random.nextBytes(content);
            model.put(key, content);
            store.put(key, content);
            assertThat(store.get(key, 3, content.length - 3))
                    .isEqualTo(model.get(key, 3, content.length - 3));
            String prefix = key(random).substring(0, 2 + random.nextInt(5));
            String after = key(random).substring(0, random.nextInt(9));
            assertThat(store.listAfter(prefix, after)).isEqualTo(model.listAfter(prefix, after));
        }
        String last = model.list("a/").getLast();
        assertThatThrownBy(() -> store.get(last, 0, 600_001))
                .isInstanceOf(ObjectStore.MissingObjectException.class);
        for (String key : model.list("a/")) {
            store.delete(key);
        }
        assertThat(directory).isEmptyDirectory();
    }
}
