package io.mainstay.it.consul;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.CliRunner;
import io.mainstay.it.EmbeddedNode;
import io.mainstay.it.InProcessCli;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.TestNode;
import io.mainstay.testkit.tools.TestTools;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;

/// Imports from a real Consul.
class ConsulImportTest {
    @Test
    void keysAndStaticServicesAreCopied(@TempDir Path directory) throws Exception {
        try (ConsulServer peer = new ConsulServer(directory);
                TestNode node = EmbeddedNode.start(directory, ConsulClient.ENABLED)) {
            ConsulClient source = peer.client();
            ConsulClient target = new ConsulClient(node);
            fill(source);

            CliRunner.Result result =
                    new InProcessCli(Map.of("MAINSTAY_SERVER", node.httpUrl()))
                            .run(
                                    "kv",
                                    "import-consul",
                                    "127.0.0.1:" + source.port(),
                                    "--services-to=127.0.0.1:" + target.port());

            assertThat(result.exitCode()).as(result.toString()).isZero();
            assertThat(result.err()).contains("'checked'", "'lock'", "'ephemeral'");
            assertThat(target.get("kv/config?recurse").json())
                    .isEqualTo(source.get("kv/config?recurse").json());
            assertThat(target.get("kv/ephemeral").status()).isEqualTo(404);
            assertThat(target.acquire("lock", target.session("{}"))).isTrue();
            assertThat(target.get("kv/lock").each("/LockIndex")).containsExactly("2");
            assertThat(target.get("kv/lock").index()).isGreaterThan(source.get("kv/?keys").index());
            assertThat(target.get("health/service/static?tag=v1").each("/Service/Meta/team"))
                    .containsExactly("a");
            assertThat(target.get("health/service/db").each("/Checks/0/Status"))
                    .containsExactly("warning");
            assertThat(target.get("health/checks/db").json().at("/0/Definition"))
                    .isEqualTo(source.get("health/checks/db").json().at("/0/Definition"));
            assertThat(target.passing("checked")).isEmpty();
            target.put("agent/service/deregister/static", "");
            assertThat(target.passing("static")).isEmpty();
        }
    }

    @Test
    @LongTest
    void guideCopiesTheKeysBack(@TempDir Path directory) throws Exception {
        String consul = TestTools.require("consul");
        try (ConsulServer peer = new ConsulServer(directory);
                TestNode node = EmbeddedNode.start(directory, ConsulClient.ENABLED)) {
            ConsulClient source = new ConsulClient(node);
            ConsulClient target = peer.client();
            fill(source);

            String keys =
                    ConsulTool.start(directory, source.port(), consul, "kv", "export")
                            .awaitSuccess();
            Files.writeString(directory.resolve("keys.json"), keys);
            ConsulTool.start(directory, target.port(), consul, "kv", "import", "@keys.json")
                    .awaitSuccess();

            for (String field : List.of("/Key", "/Value", "/Flags")) {
                assertThat(target.get("kv/?recurse").each(field))
                        .hasSize(74)
                        .isEqualTo(source.get("kv/?recurse").each(field));
            }
            assertThat(target.acquire("lock", target.session("{}"))).isTrue();
        }
    }

    private static void fill(ConsulClient source) {
        for (int i = 0; i < 70; i++) {
            source.put("kv/config/" + i, "v" + i);
        }
        source.put("kv/config/folder/", "");
        source.put("kv/config/%E8%AE%A2%20x?flags=18446744073709551615", "订单\r\n");
        source.acquire("lock", source.session("{}"));
        source.acquire("ephemeral", source.session("{'Behavior':'delete'}"));
        source.register("{'Name':'static','Port':80,'Tags':['v1'],'Meta':{'team':'a'}}");
        source.register("{'Name':'checked','Check':{'TTL':'1h','Status':'passing'}}");
        source.put(
                "catalog/register",
                "{'Node':'rds','Address':'db.example.test','Service':{'Service':'db','Port':5432},'Check':{'Name':'c','ServiceID':'db','Status':'warning','Definition':{'TCP':'db.example.test:5432','Interval':'10s'}}}");
    }
}
