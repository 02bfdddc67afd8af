package io.mainstay.it.nacos;

import io.mainstay.it.EmbeddedNode;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;

/// Compares whole responses of the configuration API with Nacos's; see [NacosRecording].
@Timeout(900)
class NacosConfigDifferentialTest {

    private final NacosRecording recording =
            new NacosRecording("config", NacosConfigDifferentialTest::expand);

    @TempDir Path home;

    @Test
    void nodeGivesTheRecordedResponses() throws Exception {
        try (EmbeddedNode node = EmbeddedNode.start(home)) {
            recording.verifyNode(node.nacosAddress());
        }
    }

    @Test
    @EnabledIfSystemProperty(named = "mainstay.live-nacos", matches = "true")
    void nacosGivesTheRecordedResponses() throws Exception {
        try (var nacos = NacosServerProcess.start(home)) {
            recording.verifyNacos(nacos.address());
        }
    }

    private static String expand(String template) {
        return template.replace("$1", "dataId=a.yaml&group=G&tenant=NS")
                .replace("$2", "dataId=a.yaml&group=G&namespaceId=NS")
                .replace("$3", "dataId=a.yaml&groupName=G&namespaceId=NS")
                .replace("$G", "'dataId':'a.yaml','group':'G','tenant':'NS'")
                .replace("NS", "compared");
    }
}
