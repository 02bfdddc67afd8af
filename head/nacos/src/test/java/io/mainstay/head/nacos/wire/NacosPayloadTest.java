package io.mainstay.head.nacos.wire;

import static io.mainstay.head.nacos.wire.TestPayloads.field;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

import java.util.Arrays;
import java.util.Map;

class NacosPayloadTest {
    @ParameterizedTest
    @ValueSource(ints = {0, 125, 126, 127, 128, 16_381, 16_384})
    void encodesLikeProtobufAtEveryWidthOfALength(int bytes) {
        String body = "x".repeat(bytes);

        assertThat(NacosPayload.encode("Type", body.getBytes(UTF_8)))
                .isEqualTo(TestPayloads.encode("Type", Map.of(), body));
    }

    @Test
    void headerNamesAreCaseInsensitive() {
        var payload =
                new NacosPayload(
                        TestPayloads.encode("Type", Map.of("accessToken", "t", "app", "订单"), "{}"));

        assertThat(payload.header("ACCESSTOKEN")).isEqualTo("t");
        assertThat(payload.header("App")).isEqualTo("订单");
        assertThat(payload.header("access")).isEmpty();
    }

    @Test
    void fieldsMayHaveAnyOrderAndUnknownOnesAreSkipped() {
        ByteString body = field(1, "type-url").concat(field(2, "{\"port\":\"80\"}"));
        ByteString metadata =
                field(8, "192.0.2.1").concat(field(99, "new")).concat(field(3, "Type"));

        var payload = new NacosPayload(field(3, body).concat(field(2, metadata)).toByteArray());

        assertThat(payload.type()).isEqualTo("Type");
        assertThat(payload.clientIp()).isEqualTo("192.0.2.1");
        assertThat(payload.body().integer("port", 0)).isEqualTo(80);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "{", "[]", "{} {}"})
    void invalidBodyIsRejectedOnlyWhenItIsRead(String json) {
        var payload = new NacosPayload(TestPayloads.encode("Type", Map.of(), json));

        assertThat(payload.type()).isEqualTo("Type");
        assertThatThrownBy(payload::body).isInstanceOf(NacosException.class);
    }

    @Test
    void everyTruncationIsRejected() {
        byte[] whole = TestPayloads.encode("Type", Map.of("a", "b"), "{}");
        for (int length = 0; length < whole.length; length++) {
            byte[] truncated = Arrays.copyOf(whole, length);
            assertThatThrownBy(() -> new NacosPayload(truncated).body())
                    .isInstanceOf(NacosException.class);
        }
    }

    @Test
    void oversizedMetadataIsRejected() {
        byte[] bytes = TestPayloads.encode("Type", Map.of("a", "x".repeat(16 << 10)), "{}");

        assertThatThrownBy(() -> new NacosPayload(bytes)).isInstanceOf(NacosException.class);
    }
}
