package io.mainstay.it.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.it.nacos.NacosScriptClient;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.NodeProcess;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Base64;
import java.util.Random;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/// Imports archives of nearly the max size into three nodes with 256 MiB heaps, until the documents
/// nearly fill `documents.max-bytes`.
@LongTest
@Tag("nacos")
class LargeDocumentImportTest {
    private static final int DOCUMENTS = 8;
    private static final Duration TIMEOUT = Duration.ofSeconds(20);

    @Test
    void everyNodeImportsAndRestarts(@TempDir Path directory) throws Exception {
        try (TestCluster<NodeProcess> cluster = TestCluster.processes(directory, 3);
                HttpClient http =
                        HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build()) {
            Conditions.await("three voters", TIMEOUT, () -> cluster.voters("meta").size() == 3);
            for (int round = 0; round < 12; round++) {
                String url =
                        cluster.node(round % 3 + 1).httpUrl()
                                + "/api/v1/document-archive?onConflict=overwrite";
                HttpResponse<String> response =
                        http.send(
                                HttpRequest.newBuilder(URI.create(url))
                                        .timeout(TIMEOUT)
                                        .header("Content-Type", "application/zip")
                                        .POST(HttpRequest.BodyPublishers.ofByteArray(zip(round)))
                                        .build(),
                                HttpResponse.BodyHandlers.ofString());
                assertThat(response.statusCode())
                        .as("round %d: %s", round, response.body())
                        .isEqualTo(200);
                for (NodeProcess node : cluster.nodes()) {
                    awaitContent(node, round);
                }
            }
            cluster.stop(1);
            cluster.node(1).restart();
            awaitContent(cluster.node(1), 11);
            for (int id = 1; id <= 3; id++) {
                assertThat(Files.readString(directory.resolve("n" + id + "/node.log")))
                        .doesNotContain("OutOfMemoryError");
            }
        }
    }

    private static void awaitContent(NodeProcess node, int round) {
        NacosScriptClient client = new NacosScriptClient(node.nacosAddress());
        String request = "GET /v1/cs/configs?dataId=d0&group=G" + round % 8;
        String expected = content(round);
        Conditions.await(
                "the import of round " + round,
                TIMEOUT,
                () -> client.send(request).text().equals(expected));
    }

    private static String content(int round) {
        byte[] bytes = new byte[750_000];
        new Random(round).nextBytes(bytes);
        return Base64.getEncoder().encodeToString(bytes);
    }

    private static byte[] zip(int round) throws IOException {
        byte[] content = content(round).getBytes(UTF_8);
        ByteArrayOutputStream zip = new ByteArrayOutputStream();
        try (ZipOutputStream out = new ZipOutputStream(zip)) {
            out.setLevel(Deflater.NO_COMPRESSION);
            for (int i = 0; i < DOCUMENTS; i++) {
                out.putNextEntry(new ZipEntry("G" + round % 8 + "/d" + i));
                out.write(content);
            }
        }
        return zip.toByteArray();
    }
}
