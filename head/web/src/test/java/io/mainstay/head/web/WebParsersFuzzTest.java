package io.mainstay.head.web;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.platform.sim.Fuzzer;

import org.junit.jupiter.api.Test;

class WebParsersFuzzTest {

    @Test
    void paths() throws Exception {
        Fuzzer.ofText("/api/v1/queues/%2F/a+b%C3%A9")
                .run(1_000, input -> PathSegments.of(new String(input, UTF_8)));
    }

    @Test
    void publicUrls() throws Exception {
        Fuzzer.ofText("https://mainstay.example.org:8443")
                .rejectingWith(IllegalArgumentException.class)
                .run(1_000, input -> PublicUrl.parse(new String(input, UTF_8)));
    }

    @Test
    void gzipBodies() throws Exception {
        Fuzzer.of(Gzip.compress(new byte[4 << 20]), Gzip.compress("text".getBytes(UTF_8)))
                .run(300, input -> Gzip.decompress(input, 100_000));
    }
}
