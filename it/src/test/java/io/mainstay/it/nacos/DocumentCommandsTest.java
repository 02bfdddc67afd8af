package io.mainstay.it.nacos;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.testkit.Conditions;
import io.mainstay.testkit.TestHttp;

import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/// Tests `mainstay document` against a node.
class DocumentCommandsTest {

    private static final String WINDOWS_TEXT = "\uFEFFtitle: 订单\r\nlimit: 1\r\n";

    @TempDir static Path directory;
    private static EmbeddedNode node;
    private static DocumentCliRunner cli;

    @BeforeAll
    static void start() {
        node = EmbeddedNode.start(directory.resolve("node"));
        cli = new DocumentCliRunner(node.httpUrl());
    }

    @AfterAll
    static void stop() {
        node.close();
    }

    private static String file(String content) throws IOException {
        return " --file "
                + Files.writeString(Files.createTempFile(directory, "content", ""), content);
    }

    @Test
    void documentIsPublishedReleasedAndRolledBack() throws Exception {
        cli.run(5, "update a.yaml" + file("a: 1\n"));
        cli.run("create a.yaml --description first" + file("a: 1\n"));
        String first = cli.show("a.yaml", "revision");
        cli.run(6, "create a.yaml" + file("a: 2\n"));
        cli.run(2, "publish a.yaml" + file("a: [\n"));
        assertThat(cli.run("publish a.yaml --dry-run" + file("a: 2\n"))).contains("-a: 1\n+a: 2");
        cli.run(2, "publish a.yaml --address 10.0.0.0/8" + file("a: 2\n"));
        cli.run("publish a.yaml --address 10.0.0.7" + file("a: 2\n"));
        cli.run("update a.yaml --gray beta" + file("a: 3\n"));
        cli.run("update a.yaml --label zone=east");
        assertThat(cli.show("a.yaml --gray beta", "gray/addresses/0")).isEqualTo("10.0.0.7");
        assertThat(cli.show("a.yaml", "revision")).isEqualTo(first);

        cli.run("promote a.yaml");
        cli.run(5, "end-gray a.yaml");
        assertThat(cli.run("diff a.yaml")).contains("-a: 1\n+a: 3");
        assertThat(cli.show("a.yaml", "description")).isEqualTo("first");
        cli.run(6, "publish a.yaml --if-revision " + first + file("a: 4\n"));

        cli.run("delete a.yaml --yes");
        cli.run(5, "show a.yaml");
        cli.run("rollback a.yaml " + first);
        assertThat(cli.content("a.yaml")).isEqualTo("a: 1\n");
        assertThat(cli.run("history a.yaml"))
                .containsSubsequence("ROLLBACK", "REMOVE", "PROMOTE", "CREATE");
    }

    @Test
    void sourceIsStoredInFullOrRejected() throws Exception {
        String source = "nacos://" + "a".repeat(248);
        String url = node.httpUrl() + "/api/v1/documents/DEFAULT_GROUP/copied?source=" + source;
        String body = "{\"content\":\"a\"}";
        assertThat(TestHttp.call("PUT", url + "a", body).status()).isEqualTo(400);
        assertThat(TestHttp.call("PUT", url, body).status()).isEqualTo(200);
        assertThat(cli.show("copied", "source")).isEqualTo(source);
    }

    @Test
    void bytesSurviveAnEditorAndAnAsciiLocale() throws Exception {
        cli.run("publish edited.yaml" + file(WINDOWS_TEXT));
        assertThat(
                        cli.start(directory, Map.of("VISUAL", "sed -i s/1/2/"), "edit edited.yaml")
                                .await()
                                .err())
                .isEmpty();
        assertThat(cli.start(directory, Map.of("LC_ALL", "C"), "show edited.yaml").await().out())
                .isEqualTo(WINDOWS_TEXT.replace('1', '2'));
    }

    @Test
    void importIsAtomicAndKeepsBytes(@TempDir Path files) throws Exception {
        Path source = files.resolve("source");
        Files.createDirectories(source.resolve(".git/objects"));
        Files.writeString(source.resolve("a.yaml"), WINDOWS_TEXT);
        Path other =
                Files.writeString(
                        Files.createDirectory(source.resolve("G")).resolve("b.properties"),
                        "a=1\nb=订单",
                        Charset.forName("GBK"));
        String command = "import " + source + " --namespace one";
        assertThat(List.of(cli.run(2, command), cli.run(2, "publish b --file " + other)))
                .allSatisfy(error -> assertThat(error).contains("b.properties", "line 2", "GBK"));
        Files.writeString(other, "b=1", StandardCharsets.UTF_16);
        assertThat(cli.run(2, command)).contains("UTF-16");
        Files.writeString(other, "b=1");
        cli.run(command + " --dry-run");
        cli.run(5, "show a.yaml --namespace one");
        cli.run(command);

        Files.writeString(other, "b=2");
        cli.run(6, command);
        assertThat(cli.run(command + " --on-conflict skip -o json"))
                .contains("\"skipped\":[\"G/b.properties\"]");
        cli.run(command + " --on-conflict overwrite");

        cli.run("export " + files + "/a.zip --namespace one");
        cli.run("import " + files + "/a.zip --namespace one");
        cli.run("import " + files + "/a.zip --namespace two");
        cli.run("export " + files + "/copy --namespace two");
        assertThat(Files.readString(files.resolve("copy/DEFAULT_GROUP/a.yaml")))
                .isEqualTo(WINDOWS_TEXT);
        assertThat(files.resolve("copy/G/b.properties")).hasContent("b=2");
    }

    @Test
    void importFromNacosReplacesAndDeletesOnlyItsOwnVersions() throws Exception {
        try (StubNacosServer nacos = new StubNacosServer()) {
            String command = "import-nacos " + nacos.address() + " --nacos-namespace public=old";
            String in = " --group G --namespace old";
            nacos.documents.putAll(
                    Map.of("G/a", WINDOWS_TEXT, "G/b.json", "{", "G/cipher-c", "abc"));
            cli.run("publish own" + in + file("own"));
            cli.run(command);
            assertThat(List.of("a", "b.json", "cipher-c"))
                    .map(name -> cli.content(name + in))
                    .containsExactly(WINDOWS_TEXT, "{", "abc");
            assertThat(cli.show("cipher-c" + in, "encryptedDataKey")).isEqualTo("key");
            cli.run(2, "publish cipher-c" + in + file("plain"));

            nacos.documents.remove("G/b.json");
            nacos.failsDetails = true;
            cli.run(6, command);
            assertThat(cli.content("b.json" + in)).isEqualTo("{");
            nacos.failsDetails = false;
            cli.run("publish a" + in + file("hotfix"));
            assertThat(cli.run(6, command)).contains("old/G/a");
            cli.run(5, "show b.json" + in);
            assertThat(cli.content("a" + in)).isEqualTo("hotfix");
            cli.run(command + " --overwrite");

            nacos.documents.clear();
            cli.run(6, command);
            assertThat(List.of("a", "own"))
                    .map(name -> cli.content(name + in))
                    .containsExactly(WINDOWS_TEXT, "own");
            cli.run(6, "import-nacos " + nacos.address() + " --nacos-namespace mistyped");
        }
    }

    @Test
    void followerLogsInAgainAfterItsTokenExpires() throws Exception {
        try (StubNacosServer nacos = new StubNacosServer()) {
            nacos.token = "first";
            nacos.documents.put("G/followed", "first");
            cli.run(4, "import-nacos " + nacos.address());
            var follower =
                    cli.start(
                            directory,
                            Map.of("NACOS_PASSWORD", StubNacosServer.PASSWORD),
                            "import-nacos "
                                    + nacos.address()
                                    + " --nacos-user u --follow --every 1");
            try {
                for (String value : List.of("first", "second")) {
                    nacos.token = value;
                    nacos.documents.put("G/followed", value);
                    Conditions.await(
                            value,
                            Duration.ofMinutes(1),
                            () ->
                                    TestHttp.get(node.httpUrl() + "/api/v1/documents/G/followed")
                                            .body()
                                            .contains(value));
                }
            } finally {
                follower.process().destroyForcibly().waitFor();
            }
        }
    }
}
