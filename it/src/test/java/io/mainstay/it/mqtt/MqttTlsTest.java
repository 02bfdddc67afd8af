package io.mainstay.it.mqtt;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.it.EmbeddedNode;
import io.mainstay.platform.sim.LongTest;
import io.mainstay.testkit.RawMqttClient;
import io.mainstay.testkit.TestCertificate;

import org.eclipse.paho.client.mqttv3.MqttConnectOptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.security.KeyStore;

import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManagerFactory;

/// Both MQTT ports accept TLS.
@Timeout(120)
@LongTest
class MqttTlsTest {
    @Test
    void requiredTlsServesPahoAndRefusesPlaintext(@TempDir Path home) throws Exception {
        TestCertificate certificate = TestCertificate.create(home, "EC");
        TrustManagerFactory trust = TrustManagerFactory.getInstance("PKIX");
        trust.init(
                KeyStore.getInstance(
                        certificate.trustStore().toFile(), TestCertificate.PASSWORD.toCharArray()));
        SSLContext tls = SSLContext.getInstance("TLS");
        tls.init(null, trust.getTrustManagers(), null);
        MqttConnectOptions options = new MqttConnectOptions();
        options.setSocketFactory(tls.getSocketFactory());
        try (var node =
                        EmbeddedNode.start(
                                home,
                                "tls.certificate=" + certificate.certificate(),
                                "tls.key=" + certificate.key(),
                                "tls.required=true");
                var plain = new RawMqttClient(node.port("mqtt"), 4)) {
            MqttCases.exchangeWithPaho("ssl://127.0.0.1:" + node.port("mqtt"), options);
            MqttCases.exchangeWithPaho("wss://127.0.0.1:" + node.port("mqtt-ws") + "/ws", options);
            assertThat(plain.resume("plain")).doesNotStartWith("CONNACK");
        }
    }
}
