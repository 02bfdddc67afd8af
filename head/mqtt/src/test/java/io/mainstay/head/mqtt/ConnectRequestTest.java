package io.mainstay.head.mqtt;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.netty.handler.codec.mqtt.MqttMessageBuilders;
import io.netty.handler.codec.mqtt.MqttMessageBuilders.ConnectBuilder;
import io.netty.handler.codec.mqtt.MqttProperties;
import io.netty.handler.codec.mqtt.MqttQoS;
import io.netty.handler.codec.mqtt.MqttVersion;

import org.junit.jupiter.api.Test;

/// Tests the validation of CONNECT, and the defaults of each version.
class ConnectRequestTest {
    private static final byte[] PASSWORD = "secret".getBytes(UTF_8);

    private static ConnectBuilder version3() {
        return MqttMessageBuilders.connect().protocolVersion(MqttVersion.MQTT_3_1_1).clientId("c");
    }

    private static ConnectBuilder version5() {
        return version3().protocolVersion(MqttVersion.MQTT_5);
    }

    private static ConnectBuilder version5With(int property, long value) {
        return version5().properties(PacketProperties.empty().add(property, value).values());
    }

    private static ConnectRequest parse(ConnectBuilder packet) throws MqttProtocolException {
        return ConnectRequest.parse(packet.build());
    }

    private static void assertRejected(ConnectBuilder packet, ReasonCode code) {
        assertThatExceptionOfType(MqttProtocolException.class)
                .isThrownBy(() -> parse(packet))
                .satisfies(violation -> assertThat(violation.code).isEqualTo(code));
    }

    @Test
    void lastColonSeparatesTheVirtualHostFromTheUser() throws Exception {
        ConnectRequest request = parse(version3().username("a:b:app").password(PASSWORD));

        assertThat(request.vhost()).isEqualTo("a:b");
        assertThat(request.user()).isEqualTo("app");
        assertThat(request.password()).isEqualTo("secret");
        assertThat(request.toString()).doesNotContain("secret");
        assertThat(parse(version3().username("app")).vhost()).isNull();
    }

    @Test
    void passwordRequiresAUser() {
        assertRejected(version3().password(PASSWORD), ReasonCode.PROTOCOL_ERROR);
        assertRejected(version5().password(PASSWORD), ReasonCode.BAD_CREDENTIALS);
        assertRejected(
                version5().username("vhost:").password(PASSWORD), ReasonCode.BAD_CREDENTIALS);
    }

    @Test
    void onlyVersion3KeepsASessionWithoutAnExpiryInterval() throws Exception {
        assertThat(parse(version3().cleanSession(false)).expirySeconds()).isEqualTo(0xffff_ffffL);
        assertThat(parse(version3().cleanSession(true)).expirySeconds()).isZero();
        assertThat(parse(version5().cleanSession(false)).expirySeconds()).isZero();
        assertThat(
                        parse(version5With(MqttProperties.SESSION_EXPIRY_INTERVAL, 3_000_000_000L))
                                .expirySeconds())
                .isEqualTo(3_000_000_000L);
    }

    @Test
    void emptyClientIdIsAssignedUnlessVersion3ResumesASession() throws Exception {
        ConnectRequest first = parse(version5().clientId(""));

        assertThat(first.isIdAssigned()).isTrue();
        assertThat(parse(version3().clientId("").cleanSession(true)).clientId())
                .isNotEmpty()
                .isNotEqualTo(first.clientId());
        assertRejected(version3().clientId("").cleanSession(false), ReasonCode.INVALID_CLIENT_ID);
        assertRejected(version5().clientId("x".repeat(201)), ReasonCode.INVALID_CLIENT_ID);
    }

    @Test
    void invalidPropertiesAreRejected() {
        assertRejected(version5With(MqttProperties.RECEIVE_MAXIMUM, 0), ReasonCode.PROTOCOL_ERROR);
        assertRejected(
                version5With(MqttProperties.MAXIMUM_PACKET_SIZE, 0), ReasonCode.PROTOCOL_ERROR);
        assertRejected(version5With(MqttProperties.TOPIC_ALIAS, 1), ReasonCode.PROTOCOL_ERROR);
        MqttProperties scram =
                PacketProperties.empty()
                        .add(MqttProperties.AUTHENTICATION_METHOD, "SCRAM-SHA-1")
                        .values();
        assertRejected(version5().properties(scram), ReasonCode.BAD_AUTHENTICATION_METHOD);
    }

    @Test
    void willNeedsItsFlagAndATopicWithoutWildcards() throws Exception {
        assertRejected(version3().willQoS(MqttQoS.AT_LEAST_ONCE), ReasonCode.PROTOCOL_ERROR);
        ConnectBuilder withWill = version3().willFlag(true).willMessage(new byte[0]);
        assertRejected(withWill.willTopic("status/#"), ReasonCode.INVALID_TOPIC);
        assertThat(parse(withWill.willTopic("status/c")).will()).isNotNull();
    }
}
