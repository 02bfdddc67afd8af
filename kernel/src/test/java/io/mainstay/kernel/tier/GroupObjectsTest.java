package io.mainstay.kernel.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.kernel.group.RaftGroup;
import io.mainstay.platform.sim.SimObjectStore;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Map;
import java.util.SplittableRandom;

class GroupObjectsTest {

    private final SimObjectStore store = new SimObjectStore(new SplittableRandom(1));
    private long nowMs = 1_000;
    private final RaftGroup group =
            (RaftGroup)
                    Proxy.newProxyInstance(
                            RaftGroup.class.getClassLoader(),
                            new Class<?>[] {RaftGroup.class},
                            (_, method, _) ->
                                    method.getName().equals("id") ? (Object) 1 : (Object) nowMs);
    private final GroupObjects original = new GroupObjects(store, "old", group);

    @Test
    void aHoldProtectsLaterGarbageUntilItExpires() throws IOException {
        store.put("old/segments/a", new byte[1]);
        store.put("old/segments/b", new byte[1]);
        new DeletionHolds(store, "old").place("node.1", 0, 2_000);
        new DeletionHolds(store, "old").place("node.1", 500, 2_000);
        assertThat(original.delete(Map.of("old/segments/a", 499L, "old/segments/b", 500L)))
                .containsExactly("old/segments/a");
        assertThat(store.keys("old/segments/")).containsExactly("old/segments/b");
        nowMs = 2_001;
        original.delete(Map.of("old/segments/b", 500L));
        assertThat(store.keys("")).isEmpty();
    }

    @Test
    void aRestoredClusterHoldsForeignObjectsAndNeverDeletesThem() throws IOException {
        String key = "old/segments/a";
        store.put(key, new byte[0]);
        GroupObjects restored = new GroupObjects(store, "new", group);
        assertThatThrownBy(() -> restored.copy("new/a", new RemoteSegment(key, 0, 1, 1, 0, 7, 0)))
                .isInstanceOf(IOException.class);
        assertThat(restored.copy("new/a", new RemoteSegment(key, 0, 1, 1, 0, 0, 0)).segment().key())
                .isEqualTo("new/a");
        assertThat(restored.delete(Map.of(key, 1L))).containsExactly(key);
        assertThat(original.delete(Map.of(key, 1L))).isEmpty();
        assertThat(store.keys(key)).hasSize(1);
        restored.reviewHolds(Map.of("old", 1L));
        original.delete(Map.of(key, 1L));
        assertThat(store.keys("")).isEmpty();
    }

    @Test
    void aBackupOfARestoredClusterHoldsTheOriginalsObjects() throws IOException {
        String key = "old/segments/a";
        store.put(key, new byte[0]);
        Map<String, Long> garbage = Map.of(key, 900L, "new/segments/b", 950L);
        DeletionHolds backups = new DeletionHolds(store, "new");
        long expiryMs = Duration.ofDays(90).toMillis();
        backups.place("scheduled", 800, expiryMs);

        // A new leader knows the origin only from the garbage.
        GroupObjects restored = new GroupObjects(store, "new", group);
        nowMs = Duration.ofDays(8).toMillis();
        assertThat(restored.delete(garbage)).isEmpty();
        assertThat(restored.isHoldReviewDue()).isTrue();
        restored.reviewHolds(restored.lastUseOfOrigins(garbage));
        assertThat(restored.isHoldReviewDue()).isFalse();
        nowMs = expiryMs - 1;
        assertThat(original.delete(Map.of(key, 1L))).isEmpty();

        backups.place("scheduled", 901, 2 * expiryMs);
        assertThat(restored.delete(garbage)).containsExactly(key);
        assertThat(store.keys(key)).hasSize(1);
        assertThat(restored.isHoldReviewDue()).isTrue();
        restored.reviewHolds(Map.of());
        assertThat(original.delete(Map.of(key, 1L))).containsExactly(key);
    }
}
