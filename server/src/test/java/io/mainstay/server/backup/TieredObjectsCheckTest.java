package io.mainstay.server.backup;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.kernel.tier.RemoteSegment;
import io.mainstay.platform.sim.SimObjectStore;

import org.junit.jupiter.api.Test;

import java.io.IOException;
import java.util.List;
import java.util.SplittableRandom;
import java.util.zip.CRC32C;

class TieredObjectsCheckTest {
    @Test
    void objectOfTheRightLengthWithOtherContentFailsTheCheck() throws IOException {
        SimObjectStore store = new SimObjectStore(new SplittableRandom(1));
        byte[] content = new byte[5 << 20];
        CRC32C crc = new CRC32C();
        crc.update(content);
        List<RemoteSegment> segments =
                List.of(new RemoteSegment("key", 0, 1, 1, content.length, (int) crc.getValue(), 0));
        store.put("key", content);
        TieredObjectsCheck.requirePresent(store, segments, true);
        content[content.length - 9]++;
        store.put("key", content);
        assertThatThrownBy(() -> TieredObjectsCheck.requirePresent(store, segments, true))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("key");
    }
}
