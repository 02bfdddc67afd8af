package io.mainstay.kernel.tier;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.mainstay.kernel.group.PayloadStore;
import io.mainstay.platform.ObjectStore;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.io.InterruptedIOException;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;

class RemotePageCacheTest {
    @Test
    void onlyATimeoutStopsRequestsForOtherObjects() {
        List<Object> requested = new ArrayList<>();
        ObjectStore store =
                (ObjectStore)
                        Proxy.newProxyInstance(
                                ObjectStore.class.getClassLoader(),
                                new Class<?>[] {ObjectStore.class},
                                (_, _, arguments) -> {
                                    requested.add(arguments[0]);
                                    throw arguments[0].equals("slow")
                                            ? new InterruptedIOException()
                                            : new IOException("HTTP 403 InvalidObjectState");
                                });
        RemotePageCache cache = new RemotePageCache(store, 1_000, new TierStats(null));
        for (String key : List.of("archived", "slow", "other")) {
            RemoteSegment segment = new RemoteSegment(key, 0, 1, 1, 100, 0, 0);
            assertThatIOException()
                    .isThrownBy(() -> cache.read(segment, new PayloadStore.Chunk(0, 1)));
        }
        assertThat(requested).containsExactly("archived", "slow");
    }
}
