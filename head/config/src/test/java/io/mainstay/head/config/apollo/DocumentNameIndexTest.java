package io.mainstay.head.config.apollo;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.memory.MemoryPool;
import io.mainstay.common.memory.MemoryTree;
import io.mainstay.common.memory.PoolKind;
import io.mainstay.configuration.api.DocumentAuthor;
import io.mainstay.configuration.api.DocumentContent;
import io.mainstay.configuration.api.DocumentDraft;
import io.mainstay.configuration.api.DocumentKey;
import io.mainstay.configuration.api.DocumentMetadata;
import io.mainstay.configuration.command.DocumentCommand.Publish;
import io.mainstay.configuration.command.StorageBounds;
import io.mainstay.configuration.state.DocumentMachine;
import io.mainstay.platform.sim.SimClock;

import org.junit.jupiter.api.Test;

import java.time.Duration;
import java.util.List;
import java.util.Map;

class DocumentNameIndexTest {
    private final SimClock clock = new SimClock(0);
    private final MemoryTree memory = MemoryTree.ofJvm(0);
    private final MemoryPool pool = memory.pool(PoolKind.APOLLO_NAMES);
    private final DocumentNameIndex index = new DocumentNameIndex(clock, pool);
    private final DocumentMachine documents = new DocumentMachine();

    private static DocumentKey key(String name) {
        return new DocumentKey("team", "shop", name);
    }

    private void publish(String name) {
        DocumentDraft draft =
                DocumentDraft.of(key(name), DocumentContent.of("a=1"), DocumentMetadata.NONE);
        documents.apply(
                1,
                1_000,
                new Publish(
                        List.of(draft),
                        false,
                        new DocumentAuthor("ann", ""),
                        new StorageBounds(1 << 30, 1 << 30, 100, Map.of())));
        documents.publish(1);
    }

    private String resolve(String name) {
        return index.resolve(documents.view(), key(name)).name();
    }

    @Test
    void lowerCaseNamesAreFoundWithoutMemory() {
        publish("orders.yml");

        assertThat(resolve("ORDERS.yml")).isEqualTo("orders.yml");
        assertThat(resolve("Absent.yml")).isEqualTo("Absent.yml");
        assertThat(pool.usedBytes()).isZero();
    }

    @Test
    void aRebuiltIndexReplacesTheChargeOfTheOldOne() {
        publish("Orders.yml");
        assertThat(resolve("orders.YML")).isEqualTo("Orders.yml");
        long oneName = pool.usedBytes();

        publish("Prices.yml");
        clock.advance(Duration.ofSeconds(2));

        assertThat(resolve("prices.yml")).isEqualTo("Prices.yml");
        assertThat(pool.usedBytes()).isPositive().isEqualTo(2 * oneName);
    }

    @Test
    void onlyAnOutdatedIndexIsEvicted() {
        publish("Orders.yml");
        resolve("orders.yml");
        clock.advance(Duration.ofSeconds(2));
        index.evictOutdated(documents.view());
        assertThat(pool.usedBytes()).isPositive();

        publish("Prices.yml");
        index.evictOutdated(documents.view());

        assertThat(pool.usedBytes()).isZero();
    }

    @Test
    void aFullPoolEvictsAnIndexAfterASecondAndNamesAreStillFound() {
        publish("Orders.yml");
        resolve("orders.yml");
        long otherBytes = memory.heapBytes();
        pool.add(otherBytes);
        memory.maintain();
        assertThat(pool.usedBytes()).isGreaterThan(otherBytes);

        clock.advance(Duration.ofSeconds(2));
        memory.maintain();

        assertThat(pool.usedBytes()).isEqualTo(otherBytes);
        assertThat(resolve("orders.yml")).isEqualTo("Orders.yml");
    }
}
