package io.mainstay.head.rocketmq.auth;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.platform.sim.Fuzzer;

import org.junit.jupiter.api.Test;

class RequestSignatureFuzzTest {

    /// The second test case of RFC 2202.
    private static final String DATA = "what do ya want for nothing?";

    private static final String HMAC = "EFFCDF6AE5EB2FA2D27416D5F184DF9C259A7C79";

    @Test
    void grpcHeaderMatchesOnlyWithItsHmac() throws Exception {
        String header =
                "MQv2-HMAC-SHA1 Credential=key/region, SignedHeaders=x-mq-date-time, Signature="
                        + HMAC;
        assertThat(RequestSignature.ofGrpc(header, DATA).accessKey()).isEqualTo("key");
        assertThat(RequestSignature.ofGrpc(header, DATA).matches("Jefe")).isTrue();
        Fuzzer.ofText(header)
                .run(
                        2_000,
                        input -> {
                            String text = new String(input, UTF_8);
                            if (RequestSignature.ofGrpc(text, DATA)
                                            instanceof RequestSignature parsed
                                    && parsed.matches("Jefe")) {
                                assertThat(text).containsIgnoringCase(HMAC);
                            }
                        });
    }
}
