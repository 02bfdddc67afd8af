package io.mainstay.head.gateway;

import io.mainstay.gateway.filter.DirectResponse;
import io.mainstay.gateway.http.HeaderFields;
import io.mainstay.server.golden.GoldenFormat;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/// The values that the gateway stores in znodes, for the golden-byte tests.
public final class GatewayFormats {

    record Header(String name, String value) {}

    /// [ZnodeIdempotencyStore.Entry] as plain values, since [HeaderFields] is not a record.
    ///
    /// @param status 0 while the first request has no response
    record IdempotencyEntry(String fingerprint, int status, List<Header> headers, byte[] body) {}

    public static final List<GoldenFormat<?>> ALL =
            List.of(
                    GoldenFormat.of(
                                    "stored/gateway-idempotency",
                                    IdempotencyEntry.class,
                                    GatewayFormats::encode,
                                    GatewayFormats::decode)
                            .withExamples(
                                    List.of(
                                            new IdempotencyEntry("f1", 0, List.of(), new byte[0]),
                                            new IdempotencyEntry(
                                                    "f2",
                                                    201,
                                                    List.of(
                                                            new Header("Location", "/orders/7"),
                                                            new Header("X-Name", "caf\u00e9")),
                                                    new byte[] {'o', 'k', -1}))));

    private GatewayFormats() {}

    private static ByteBuffer encode(IdempotencyEntry entry) {
        HeaderFields fields = new HeaderFields();
        entry.headers.forEach(header -> fields.add(header.name, header.value));
        DirectResponse response =
                entry.status == 0 ? null : new DirectResponse(entry.status, fields, entry.body);
        return ByteBuffer.wrap(
                new ZnodeIdempotencyStore.Entry(entry.fingerprint, response).bytes());
    }

    private static IdempotencyEntry decode(ByteBuffer bytes) {
        ZnodeIdempotencyStore.Entry entry = ZnodeIdempotencyStore.Entry.of(bytes.array());
        DirectResponse response =
                entry.response() == null ? DirectResponse.of(0) : entry.response();
        List<Header> headers = new ArrayList<>();
        response.fields().forEach((name, value) -> headers.add(new Header(name, value)));
        return new IdempotencyEntry(
                entry.fingerprint(), response.status(), headers, response.body());
    }
}
