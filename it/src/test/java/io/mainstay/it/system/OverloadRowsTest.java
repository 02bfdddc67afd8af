package io.mainstay.it.system;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.head.base.HeadPort;
import io.mainstay.server.modules.ServerModules;

import org.junit.jupiter.api.Test;

import java.util.Arrays;
import java.util.List;

class OverloadRowsTest {
    @Test
    void everyHeadHasARowWithClientsThatStall() {
        List<String> listeners =
                Arrays.stream(OverloadRow.values()).map(row -> row.listener).toList();
        assertThat(ServerModules.MAINSTAY.heads())
                .allSatisfy(
                        head ->
                                assertThat(head.ports())
                                        .map(HeadPort::id)
                                        .as("a row in OverloadRow")
                                        .containsAnyElementsOf(listeners));
        assertThat(OverloadRow.values())
                .allSatisfy(row -> assertThat(row.stalls()).as("%s in Stall", row).isNotEmpty());
    }
}
