package io.mainstay.head.web;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.platform.sim.Fuzzer;
import io.netty.buffer.Unpooled;

import org.junit.jupiter.api.Test;

import java.nio.ByteBuffer;
import java.util.Arrays;

import javax.net.ssl.SSLContext;

class Http2DetectorTest {
    private static byte[] clientHello(String... protocols) throws Exception {
        var engine = SSLContext.getDefault().createSSLEngine();
        engine.setUseClientMode(true);
        var parameters = engine.getSSLParameters();
        parameters.setApplicationProtocols(protocols);
        engine.setSSLParameters(parameters);
        ByteBuffer out = ByteBuffer.allocate(32 << 10);
        engine.wrap(ByteBuffer.allocate(0), out);
        return Arrays.copyOf(out.array(), out.position());
    }

    private static Boolean detect(byte[] input) {
        return Http2Detector.detect(Unpooled.wrappedBuffer(input));
    }

    @Test
    void onlyClientsWithoutHttp1AreDetected() throws Exception {
        assertThat(detect("PRI * HTTP/2.0".getBytes(UTF_8))).isTrue();
        assertThat(detect("POST /".getBytes(UTF_8))).isFalse();
        assertThat(detect(clientHello("grpc-exp", "h2"))).isTrue();
        assertThat(detect(clientHello("h2", "http/1.1"))).isFalse();
        assertThat(detect(clientHello())).isFalse();
        assertThat(detect(Arrays.copyOf(clientHello("h2"), 50))).isNull();
    }

    @Test
    void malformedHelloThrowsNothing() throws Exception {
        Fuzzer.of(clientHello("h2")).run(2_000, Http2DetectorTest::detect);
    }
}
