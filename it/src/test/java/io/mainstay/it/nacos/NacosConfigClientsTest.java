package io.mainstay.it.nacos;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.nio.file.Path;

/// Stock configuration clients against a node in another process.
class NacosConfigClientsTest {
    private static NodeProcess node;

    @BeforeAll
    static void start(@TempDir Path home) {
        node = NodeProcess.start(home);
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    @ParameterizedTest
    @EnumSource
    void connects(NacosClientVersion version) {
        try (var client =
                StockNacosClient.config(version, node.nacosAddress(), "username=a", "password=b")) {
            assertThat(client.call("getServerStatus")).isEqualTo("UP");
        }
    }
}
