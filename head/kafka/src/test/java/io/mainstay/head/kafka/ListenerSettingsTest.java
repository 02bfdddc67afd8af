package io.mainstay.head.kafka;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.common.setting.Setting;
import io.mainstay.common.setting.SettingValues;
import io.mainstay.common.setting.SettingViolation;
import io.mainstay.head.base.AdvertisedAddress;
import io.mainstay.head.base.TlsKeyFiles;
import io.mainstay.head.base.TlsSettings;
import io.mainstay.head.kafka.KafkaListenerConfig.Authentication;

import org.junit.jupiter.api.Test;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;

class ListenerSettingsTest {

    private static final TlsKeyFiles NODE_KEYS =
            new TlsKeyFiles(Path.of("node.pem"), Path.of("node.key"));

    /// @param given settings as `key=value`
    private static ListenerSettings read(String... given) {
        List<Setting> settings = new ArrayList<>(ListenerSettings.settings());
        settings.addAll(KafkaHeadFactory.PLAIN.settings());
        settings.addAll(KafkaHeadFactory.TLS.settings());
        settings.add(Setting.of(Setting.Type.PATH, "tls.certificate", "", ""));
        settings.add(TlsSettings.REQUIRED);
        settings.add(AdvertisedAddress.NODE_HOST);
        Map<String, String> values = new HashMap<>();
        for (String one : given) {
            values.put(one.substring(0, one.indexOf('=')), one.substring(one.indexOf('=') + 1));
        }
        return new ListenerSettings(
                SettingValues.of(settings, values),
                "10.0.0.1",
                values.containsKey("tls.certificate") ? NODE_KEYS : null);
    }

    private static List<String> rejectedKeys(String... given) {
        return read(given).problems().stream().map(SettingViolation::key).toList();
    }

    @Test
    void eachDefaultPortMayHaveItsOwnAdvertisedAddress() {
        ListenerSettings read =
                read(
                        "tls.certificate=node.pem",
                        "kafka.advertised-host=shop:19092",
                        "kafka.advertised-listeners=kafka-tls://secure.shop:443");
        assertThat(read.problems()).isEmpty();
        assertThat(read.listeners())
                .extracting(KafkaListenerConfig::advertised)
                .containsExactly(
                        new AdvertisedAddress("shop", 19_092),
                        new AdvertisedAddress("secure.shop", 443));
    }

    @Test
    void namedListenersHaveKafkasSyntax() {
        ListenerSettings read =
                read(
                        "kafka.enabled=false",
                        "tls.certificate=node.pem",
                        "kafka.listeners=PLAINTEXT://:9092,Outside://[::]:9094",
                        "kafka.listener-security=OUTSIDE:sasl_ssl",
                        "kafka.advertised-listeners=outside://shop");
        assertThat(read.problems()).isEmpty();
        assertThat(read.listeners())
                .containsExactly(
                        new KafkaListenerConfig(
                                "kafka.plaintext",
                                "10.0.0.1",
                                9092,
                                null,
                                null,
                                Authentication.NONE),
                        new KafkaListenerConfig(
                                "kafka.outside",
                                "::",
                                9094,
                                new AdvertisedAddress("shop", 0),
                                NODE_KEYS,
                                Authentication.SASL));
    }

    @Test
    void mistakesAreRejectedByTheirKey() {
        for (String listeners :
                List.of(
                        "PLAINTEXT://:9092",
                        "PLAINTEXT://host",
                        "PLAINTEXT://:65536",
                        "PLAINTEXT://a:1:2",
                        "PLAINTEXT://:1,plaintext://:2",
                        "kafka://:1",
                        "host:1")) {
            assertThat(rejectedKeys("kafka.listeners=" + listeners))
                    .as(listeners)
                    .containsExactly("kafka.listeners");
        }
        assertThat(rejectedKeys("kafka.listeners=A://:1"))
                .containsExactly("kafka.listener-security");
        assertThat(rejectedKeys("kafka.listener-security=kafka:SSL"))
                .containsExactly("kafka.listener-security");
        assertThat(rejectedKeys("kafka.listeners=SSL://:1"))
                .containsExactly("kafka.listener-certificates");
        assertThat(
                        rejectedKeys(
                                "kafka.listeners=PLAINTEXT://:1",
                                "kafka.listener-keys=PLAINTEXT:k"))
                .containsExactly("kafka.listener-keys");
        for (String advertised : List.of("other://shop", "kafka://0.0.0.0:1", "kafka://shop:0")) {
            assertThat(rejectedKeys("kafka.advertised-listeners=" + advertised))
                    .containsExactly("kafka.advertised-listeners");
        }
        assertThat(rejectedKeys("kafka.advertised-host=a b"))
                .containsExactly("kafka.advertised-host");
    }

    @Test
    void anyTextYieldsAListenerOrAValidationProblem() {
        List<String> parts = List.of("PLAINTEXT://", "://", ":", "[", "]", "9", "%s", "h", "99999");
        SplittableRandom random = new SplittableRandom(1);
        for (int i = 0; i < 2_000; i++) {
            StringBuilder text = new StringBuilder();
            for (int n = 1 + random.nextInt(5); n > 0; n--) {
                text.append(parts.get(random.nextInt(parts.size())));
            }
            ListenerSettings read = read("kafka.enabled=false", "kafka.listeners=" + text);
            assertThat(read.listeners().size() + read.problems().size())
                    .as("%s", text)
                    .isPositive();
        }
    }
}
