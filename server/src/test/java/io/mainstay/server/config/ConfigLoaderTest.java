package io.mainstay.server.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_16LE;

import io.mainstay.common.setting.Setting;
import io.mainstay.platform.sim.Fuzzer;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

class ConfigLoaderTest {

    @TempDir Path directory;

    private Path file(String yaml) throws IOException {
        return Files.writeString(directory.resolve("mainstay.yaml"), yaml);
    }

    private static ConfigException rejected(Path file, Map<String, String> flags) {
        return catchThrowableOfType(
                ConfigException.class, () -> ConfigLoader.load(file, flags, Map.of()));
    }

    @Test
    void aDeeplyNestedFileIsRejected() throws Exception {
        Path yaml = file("bind: " + "[".repeat(20_000) + "]".repeat(20_000));

        assertThat(rejected(yaml, Map.of())).hasMessageContaining("50 levels");
    }

    @Test
    void aFileThatAliasesMultiplyIsRejected() throws Exception {
        Path scalars =
                file("a: &a " + "x".repeat(100_000) + "\nbind: [" + "*a, ".repeat(50_000) + "x]");
        assertThat(rejected(scalars, Map.of())).hasMessageContaining("expands to more than");

        Path lists = file("a: &a [x, x]\nb: &b [*a, *a]\nbind: [*b, *b]");
        assertThat(rejected(lists, Map.of())).hasMessageContaining("aliases");
    }

    @Test
    void defaultsApplyWithoutOverrides() throws Exception {
        NodeConfig config = ConfigLoader.load(null, Map.of(), Map.of());

        assertThat(config.bind()).isEqualTo("127.0.0.1");
        assertThat(config.isExposed()).isFalse();
        assertThat(config.values().number("http.port")).isEqualTo(8700);
        assertThat(config.values().number("peer.port")).isEqualTo(7000);
        assertThat(config.journal().segmentBytes()).isEqualTo(64 << 20);
        assertThat(config.dataGroups()).isEqualTo(8);
        assertThat(config.tls()).isNull();
    }

    @Test
    void precedenceIsFlagEnvironmentFileDefault() throws Exception {
        Path yaml = file("http.port: 1\neureka:\n  port: 2\nkafka:\n  port: 3\n");

        ResolvedConfig values =
                ConfigLoader.resolve(
                        yaml,
                        Map.of("http.port", "11"),
                        Map.of("MAINSTAY_HTTP_PORT", "12", "MAINSTAY_EUREKA_PORT", "13"));

        assertThat(values.number("http.port")).isEqualTo(11);
        assertThat(values.value("http.port").origin()).hasToString("-X http.port");
        assertThat(values.number("eureka.port")).isEqualTo(13);
        assertThat(values.value("eureka.port").origin())
                .hasToString("environment variable MAINSTAY_EUREKA_PORT");
        assertThat(values.number("kafka.port")).isEqualTo(3);
        assertThat(values.value("kafka.port").origin()).hasToString(yaml + ":5");
        assertThat(values.value("amqp.port").origin()).hasToString("default");
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            textBlock =
                    """
                    http.prot               | 1        | there is no setting http.prot. Did you mean http.port?
                    eurkea.port             | 1        | there is no setting eurkea.port. Did you mean eureka.port?
                    xyzzy                   | 1        | there is no setting xyzzy.
                    http.port               | 65536    | http.port is "65536", allowed: 0 to 65,535
                    http.port               | -1       | http.port is "-1", allowed: 0 to 65,535
                    http.port               | eight    | http.port is "eight", allowed: 0 to 65,535
                    http.enabled            | yes      | http.enabled is "yes", allowed: true or false
                    data.dir                | ~/data   | data.dir is "~/data", but only a shell expands ~: use the full path, or ./~ for a directory of that name
                    log.format              | xml      | log.format is "xml", allowed: auto, text, json
                    journal.segment-bytes   | 1KiB     | journal.segment-bytes is "1KiB", allowed: 16,777,216 to 1,073,741,824 bytes
                    journal.segment-bytes   | 16777217 | journal.segment-bytes is "16777217", allowed: a multiple of 4,096
                    journal.segment-bytes   | 64 parsec | journal.segment-bytes is "64 parsec", allowed: 16,777,216 to 1,073,741,824 bytes
                    tls.key                 | a.pem    | TLS needs both tls.certificate and tls.key; only tls.key is set
                    traces.sample-ratio     | 1.5      | traces.sample-ratio is "1.5", allowed: 0 to 1, for example 0.01
                    traces.otlp-endpoint    | localhost:4318 | traces.otlp-endpoint is "localhost:4318", allowed: an http:// or https:// URL with a host, and without user, query or fragment
                    amqps.client-ca         | ca.pem   | amqps.client-ca is set, but TLS is off: set tls.certificate and tls.key
                    backup.hours            | 2,24     | backup.hours is "2,24", allowed: comma-separated hours of the day from 0 to 23, for example 2,14
                    backup.folder           | mainstay-data/backups | backup.folder is "mainstay-data/backups", which is inside the data directory, so each backup would contain the earlier ones; allowed: any other directory
                    eureka.port             | 8700     | http.port and eureka.port are both 8700; change one of the ports or disable its listener
                    """)
    void rejectionNamesKeyValueOriginAndAllowedValues(String key, String value, String message) {
        ConfigException rejection = rejected(null, Map.of(key, value));

        assertThat(rejection).hasMessage("-X " + key + ": " + message);
    }

    @Test
    void choicesAreCaseInsensitive() throws Exception {
        Path yaml = file("http.enabled: True\neureka.enabled: FALSE\nlog.level: INFO\n");

        NodeConfig config = ConfigLoader.load(yaml, Map.of(), Map.of());

        assertThat(config.values().isOn("http.enabled")).isTrue();
        assertThat(config.values().isOn("eureka.enabled")).isFalse();
        assertThat(config.log().level()).isEqualTo("info");
    }

    @Test
    void duplicateKeyIsRejected() throws IOException {
        Path yaml = file("http.port: 1\nlog.level: info\nhttp:\n  port: 2\n");

        assertThat(rejected(yaml, Map.of()))
                .hasMessage(yaml + ":4: http.port is set twice, on line 1 and here");
    }

    @Test
    void nonUtf8FileIsReported() throws IOException {
        Path latin = directory.resolve("latin.yaml");
        Files.write(latin, "http.port: 1\nnode.id: köln\n".getBytes(ISO_8859_1));
        assertThat(rejected(latin, Map.of()))
                .hasMessage(latin + ":2: the text is not UTF-8: save the file as UTF-8");

        Path utf16 = directory.resolve("utf16.yaml");
        Files.write(utf16, "http.port: 1\n".getBytes(UTF_16LE));
        assertThat(rejected(utf16, Map.of()))
                .hasMessage(
                        utf16
                                + ": the text has NUL characters: if it is UTF-16, save the file as UTF-8");
    }

    @Test
    void byteOrderMarkIsIgnored() throws Exception {
        Path yaml = file("\uFEFFhttp.port: 1\r\nnode.id: köln\r\n");

        NodeConfig config = ConfigLoader.load(yaml, Map.of(), Map.of());

        assertThat(config.values().number("http.port")).isEqualTo(1);
        assertThat(config.nodeId()).isEqualTo("köln");
    }

    @Test
    void reportsAllProblemsAtOnceWithTheirLines() throws IOException {
        Path yaml = file("http:\n  port: 99999\n  prt: 1\nlog:\n  level: loud\n");

        assertThat(rejected(yaml, Map.of()).getMessage().lines().toList())
                .containsExactly(
                        yaml + ":2: http.port is \"99999\", allowed: 0 to 65,535",
                        yaml + ":3: there is no setting http.prt. Did you mean http.port?",
                        yaml
                                + ":5: log.level is \"loud\", allowed: error, warn, info, debug, trace");
    }

    @ParameterizedTest
    @ValueSource(strings = {"[1]", "a: [", "a: *b", "just words"})
    void malformedFileIsRejected(String yaml) throws IOException {
        assertThat(rejected(file(yaml), Map.of()))
                .hasMessageMatching("(?s).*mainstay.yaml:[12]: .+");
    }

    @Test
    void missingFileIsReported() {
        assertThat(rejected(directory.resolve("none.yaml"), Map.of()))
                .hasMessage(
                        directory.resolve("none.yaml") + ": the configuration file does not exist");
    }

    @Test
    void yamlTagInstantiatesNoObject() throws Exception {
        Path yaml = file("bind: !!javax.script.ScriptEngineManager \"10.0.0.1\"\n");

        assertThat(ConfigLoader.load(yaml, Map.of(), Map.of()).bind()).isEqualTo("10.0.0.1");
    }

    @Test
    void tracingIsEnabledByAnEndpoint() throws Exception {
        assertThat(ConfigLoader.load(null, Map.of(), Map.of()).traces()).isNull();

        Path yaml = file("traces:\n  otlp-endpoint: http://[::1]:4318\n  sample-ratio: 0.01\n");
        assertThat(ConfigLoader.load(yaml, Map.of(), Map.of()).traces())
                .isEqualTo(new NodeConfig.Traces("http://[::1]:4318", 0.01, 8_192));
    }

    @Test
    void aListMayBeASequenceOrText() throws Exception {
        Path yaml =
                file("eureka:\n  peers:\n    - http://a:8761/eureka\n    - http://b:8761/eureka\n");
        List<String> both = List.of("http://a:8761/eureka", "http://b:8761/eureka");

        assertThat(ConfigLoader.load(yaml, Map.of(), Map.of()).values().list("eureka.peers"))
                .isEqualTo(both);
        assertThat(
                        ConfigLoader.load(
                                        null,
                                        Map.of("eureka.peers", String.join(", ", both)),
                                        Map.of())
                                .values()
                                .list("eureka.peers"))
                .isEqualTo(both);
    }

    @Test
    void unknownVariableIsRejectedAndForeignOnesAreIgnored() {
        Map<String, String> environment =
                Map.of(
                        "MAINSTAY_HTTP_PROT",
                        "1",
                        "MAINSTAY_SERVER",
                        "http://x",
                        "MAINSTAY_PORT",
                        "tcp://10.0.0.1:8700",
                        "MAINSTAY_SERVICE_HOST",
                        "10.0.0.1",
                        "MAINSTAY_PROD_PORT",
                        "tcp://10.0.0.2:8700",
                        "MAINSTAY_PROD_PORT_8700_TCP_ADDR",
                        "10.0.0.2",
                        "MAINSTAY_PROD_SERVICE_HOST",
                        "10.0.0.2",
                        "MAINSTAY_PROD_SERVICE_PORT_DTM_GRPC",
                        "36790",
                        "MAINSTAY_KAFKA_PORT",
                        "tcp://10.0.0.3:9092",
                        "PATH",
                        "/bin");
        ConfigException rejection =
                catchThrowableOfType(
                        ConfigException.class,
                        () -> ConfigLoader.load(null, Map.of(), environment));

        assertThat(rejection)
                .hasMessage(
                        "environment variable MAINSTAY_HTTP_PROT: there is no setting MAINSTAY_HTTP_PROT. Did you mean MAINSTAY_HTTP_PORT?");
    }

    @Test
    void everyDefaultIsAllowedAndEveryKeyHasItsOwnVariable() {
        Set<String> variables = new HashSet<>();
        for (Setting setting : SettingsCatalog.mainstay().all()) {
            assertThat(setting.validate(setting.defaultValue())).as(setting.key()).isEmpty();
            assertThat(variables.add(setting.environmentName())).as(setting.key()).isTrue();
            assertThat(setting.description()).as(setting.key()).endsWith(".");
        }
    }

    @Test
    void aFuzzedFileLoadsOrIsRejected() throws Exception {
        Fuzzer.ofText(
                        """
                bind: &host 127.0.0.1
                journal: {segment-bytes: 16MiB}
                backup.hours: [2, 14]
                kafka.listeners: ['PLAINTEXT://:19092']
                outbound.allowed-targets: [*host, "[fd00::/8]:443"]
                """)
                .rejectingWith(ConfigException.class)
                .allocating(16 << 20)
                .run(
                        200,
                        input ->
                                ConfigLoader.load(
                                        Files.write(directory.resolve("mainstay.yaml"), input),
                                        Map.of(),
                                        Map.of()));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "redis:\n",
                "redis:\r\n  # port: 1\r\n",
                "redis: ~",
                "redis: {}",
                "---\n# empty\n"
            })
    void emptySectionSetsNothing(String yaml) throws Exception {
        assertThat(
                        ConfigLoader.load(file(yaml), Map.of(), Map.of())
                                .values()
                                .isExplicitlySet("redis.port"))
                .isFalse();
    }

    @ParameterizedTest
    @ValueSource(strings = {"redsi:\n", "redis: false\n", "redis:\n  prot:\n"})
    void misspelledSectionOrOneWithAValueIsRejected(String yaml) throws Exception {
        assertThat(rejected(file(yaml), Map.of())).hasMessageContaining("there is no setting");
    }
}
