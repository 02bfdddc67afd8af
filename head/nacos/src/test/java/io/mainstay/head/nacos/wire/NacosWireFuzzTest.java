package io.mainstay.head.nacos.wire;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.ByteString;

import io.mainstay.platform.sim.Fuzzer;

import org.junit.jupiter.api.Test;

class NacosWireFuzzTest {
    private static final String JSON =
            """
            {"n":1,"on":true,"weight":0.5,"list":[{"a":null},{"a":"\\u8ba2"}],"map":{"k":"v,w"}}""";

    @Test
    void payloadsAndFields() throws InterruptedException {
        // Metadata with the header t=v, before the fields of an encoded payload.
        byte[] plain = NacosPayload.encode("ConfigQueryRequest", JSON.getBytes(UTF_8));
        byte[] withHeader =
                ByteString.fromHex("12083a060a0174120176")
                        .concat(ByteString.copyFrom(plain))
                        .toByteArray();
        assertThat(new NacosPayload(withHeader).header("T")).isEqualTo("v");
        Fuzzer.of(plain, withHeader)
                .rejectingWith(NacosException.class)
                .run(
                        5_000,
                        input -> {
                            NacosPayload payload = new NacosPayload(input);
                            payload.type();
                            payload.header("t");
                            payload.clientIp();
                            payload.body();
                        });
        Fuzzer.ofText(JSON)
                .rejectingWith(NacosException.class)
                .run(
                        5_000,
                        input -> {
                            NacosFields fields = NacosFields.parse(input);
                            fields.integer("n", 0);
                            fields.bool("on", false);
                            fields.decimal("weight", 1);
                            fields.objects("list").forEach(NacosFields::asStringMap);
                            fields.object("map").commaSeparated("k");
                        });
    }

    @Test
    void forms() throws InterruptedException {
        Fuzzer.ofText("dataId=a+b&content=%E8%AE%A2&&empty&encoding=GBK")
                .rejectingWith(NacosException.class)
                .run(5_000, input -> new FormDecoder("", false).decode(input));
        String part = "--b\r\nContent-Disposition: form-data; name=\"%s\"\r\n\r\nvalue\r\n";
        Fuzzer.ofText(part.formatted("policy") + part.formatted("file") + "--b--\r\n")
                .rejectingWith(NacosException.class)
                .run(
                        5_000,
                        input ->
                                new FormDecoder("multipart/form-data; boundary=b", false)
                                        .decodeMultipart(input));
    }
}
