package io.mainstay.registry.consul;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

import java.util.List;

class CatalogSnapshotTest {
    @Test
    void namespaceIndexExceedsThatOfAnotherNodeAndStaysCurrent() {
        CatalogSnapshot snapshot = new CatalogSnapshot(1_768_674_981L, true, List.of());
        for (long since : new long[] {0, 5, 1_768_674_982L, 1_786_673_265L}) {
            long index = snapshot.indexAfter(since);
            assertThat(index).isGreaterThan(since);
            assertThat(snapshot.hasChangedSince(index)).isFalse();
        }
        assertThat(snapshot.indexAfter(Long.MAX_VALUE)).isEqualTo(snapshot.index());
    }
}
