package io.mainstay.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.mainstay.common.setting.Setting;
import io.mainstay.server.command.ConfigCommand;

import org.junit.jupiter.api.Test;

import picocli.CommandLine;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.Map;

class SecretSettingsTest {

    @Test
    void configShowMasksSecretsAndUrlCredentials() {
        StringWriter out = new StringWriter();
        int exitCode =
                new CommandLine(new ConfigCommand())
                        .setOut(new PrintWriter(out))
                        .execute(
                                "show",
                                "--effective",
                                "--origin",
                                "-Xcluster.secret=hunter2-hunter2-hunter2",
                                "-Xcluster.token=hunter2",
                                "-Xzookeeper.super-digest=super:hunter2",
                                "-Xeureka.peers=http://u:a@b/hunter2@one/eureka,http://two/,http://u:hunter2@three/");

        assertThat(exitCode).isZero();
        assertThat(out.toString())
                .doesNotContain("hunter2")
                .containsPattern("cluster.secret +\\*\\*\\*")
                .contains("http://***@one/eureka,http://two/,http://***@three/");
    }

    @Test
    void rejectedValuesAreMaskedToo() {
        Map<String, String> flags =
                Map.of(
                        "cluster.secret",
                        "hunter2".repeat(200),
                        "traces.otlp-endpoint",
                        "http://u:hunter2@collector");

        assertThatThrownBy(() -> ConfigLoader.load(null, flags, Map.of()))
                .hasMessageContainingAll("cluster.secret", "traces.otlp-endpoint")
                .hasMessageNotContaining("hunter2");
    }

    @Test
    void everyKeyThatIsNamedLikeASecretIsMarked() {
        assertThat(SettingsCatalog.mainstay().all())
                .filteredOn(setting -> setting.key().matches(".*(secret|token|password|digest)"))
                .isNotEmpty()
                .allMatch(Setting::secret);
    }
}
