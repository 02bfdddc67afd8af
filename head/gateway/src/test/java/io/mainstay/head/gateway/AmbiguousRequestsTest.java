package io.mainstay.head.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.nio.file.Path;
import java.util.List;

/// Checks that requests that two servers could interpret differently (RFC 9112) never reach a
/// service.
class AmbiguousRequestsTest {

    static final List<String> BAD =
            List.of(
                    // Ambiguous body length.
                    "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 5\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n",
                    "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 5\r\nContent-Length: 5\r\n\r\nhello",
                    "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 5, 5\r\n\r\nhello",
                    "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: +5\r\n\r\nhello",
                    "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 0x5\r\n\r\nhello",
                    "POST / HTTP/1.1\r\nHost: a\r\nContent-Length: 99999999999999999999\r\n\r\n",
                    "POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked, identity\r\n\r\n0\r\n\r\n",
                    "POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: xchunked\r\n\r\n0\r\n\r\n",
                    "POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n",
                    "POST / HTTP/1.0\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n",
                    // Malformed header names.
                    "POST / HTTP/1.1\r\nHost: a\r\nContent-Length : 5\r\n\r\nhello",
                    "POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding\t: chunked\r\n\r\n0\r\n\r\n",
                    "GET / HTTP/1.1\r\nHost: a\r\n: x\r\n\r\n",
                    "GET / HTTP/1.1\r\nHost: a\r\nno colon\r\n\r\n",
                    // Line folding.
                    "GET / HTTP/1.1\r\nHost: a\r\nX: a\r\n b\r\n\r\n",
                    "GET / HTTP/1.1\r\n Host: a\r\n\r\n",
                    // Line endings other than CRLF.
                    "GET / HTTP/1.1\nHost: a\n\n",
                    "GET / HTTP/1.1\r\nHost: a\nX: b\r\n\r\n",
                    "GET / HTTP/1.1\r\nHost: a\r\nX: b\rY: c\r\n\r\n",
                    "GET / HTTP/1.1\r\nHost: a\r\nX: b\0\r\n\r\n",
                    // Missing or ambiguous host.
                    "GET / HTTP/1.1\r\n\r\n",
                    "GET / HTTP/1.1\r\nHost: a\r\nHost: b\r\n\r\n",
                    "GET / HTTP/1.1\r\nHost: a/b\r\n\r\n",
                    "GET http://b/ HTTP/1.1\r\nHost: a\r\n\r\n",
                    // Malformed request target.
                    "GET  / HTTP/1.1\r\nHost: a\r\n\r\n",
                    "GET /a b HTTP/1.1\r\nHost: a\r\n\r\n",
                    "GET a HTTP/1.1\r\nHost: a\r\n\r\n",
                    "GET /a/../b HTTP/1.1\r\nHost: a\r\n\r\n",
                    "GET /a/%2e%2E/b HTTP/1.1\r\nHost: a\r\n\r\n",
                    "GET /a/..;x/b HTTP/1.1\r\nHost: a\r\n\r\n",
                    "GET /a\\b HTTP/1.1\r\nHost: a\r\n\r\n",
                    "GET /a%00 HTTP/1.1\r\nHost: a\r\n\r\n",
                    "GET /a% HTTP/1.1\r\nHost: a\r\n\r\n",
                    "GET /a#b HTTP/1.1\r\nHost: a\r\n\r\n",
                    // `Connection` must not list end-to-end headers.
                    "GET / HTTP/1.1\r\nHost: a\r\nConnection: close, Authorization\r\n\r\n",
                    "GET / HTTP/1.1\r\nHost: a\r\nConnection: Content-Length\r\nContent-Length: 3\r\n\r\nabc",
                    // Other protocols.
                    "GET / HTTP/2.0\r\nHost: a\r\n\r\n",
                    "GET / HTTP/1.1 \r\nHost: a\r\n\r\n",
                    "CONNECT a:443 HTTP/1.1\r\nHost: a\r\n\r\n",
                    "\u0016\u0003\u0001\u0002\0\u0001\0\u0001\u00fc\u0003\u0003\r\n\r\n");

    /// Requests with a valid head and malformed chunks.
    private static final List<String> BAD_CHUNKS =
            List.of(
                    "5\nhello\r\n0\r\n\r\n",
                    "5\r\nhello0\r\n\r\n",
                    "5\r\nhelloX\r\n0\r\n\r\n",
                    "-5\r\nhello\r\n0\r\n\r\n",
                    "0x5\r\nhello\r\n0\r\n\r\n",
                    "5 \r\nhello\r\n0\r\n\r\n",
                    "fffffffffffffffff\r\nhello",
                    "5;a=\nb\r\nhello\r\n0\r\n\r\n",
                    "0\r\nContent-Length: 5\r\n\r\n",
                    "0\r\nHost: b\r\n\r\n",
                    "0\r\nX: a\n\r\n");

    @TempDir Path directory;

    @Test
    void noneIsForwarded() throws Exception {
        try (ScriptedService service = ScriptedService.echo();
                GatewayFixture gateway = new GatewayFixture(directory)) {
            gateway.route("all", service.url());
            for (String bytes : BAD) {
                String response = gateway.sendAndRead(bytes, 2);
                assertThat(response)
                        .as(bytes)
                        .matches(
                                "(?s)HTTP/1.1 (4\\d\\d|50[15]) .*Connection: close.*\"message\".*");
                assertThat(response.split("HTTP/1.1 \\d\\d\\d ")).as(bytes).hasSize(2);
            }
            assertThat(service.heads()).isEmpty();
        }
    }

    @Test
    void malformedBodyIsNeverCompletedUpstream() throws Exception {
        try (ScriptedService service = ScriptedService.echo();
                GatewayFixture gateway = new GatewayFixture(directory)) {
            gateway.route("all", service.url());
            for (String body : BAD_CHUNKS) {
                String response =
                        gateway.sendAndRead(
                                "POST / HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n"
                                        + body,
                                2);
                assertThat(response).as(body).startsWith("HTTP/1.1 400 ");
                assertThat(response.split("HTTP/1.1 \\d\\d\\d ")).as(body).hasSize(2);
            }
        }
    }

    @Test
    void bytesAfterABodyAreParsedAsTheNextRequest() throws Exception {
        try (ScriptedService service = ScriptedService.echo();
                GatewayFixture gateway = new GatewayFixture(directory)) {
            gateway.route("all", service.url());
            String responses =
                    gateway.sendAndRead(
                            "POST /a HTTP/1.1\r\nHost: a\r\nContent-Length: 5\r\n\r\nhello"
                                    + "GET /b HTTP/1.1\r\nHost: a\r\n\r\n"
                                    + "GET /c HTTP/1.0\r\n\r\n",
                            3);
            assertThat(responses)
                    .contains("POST /a HTTP/1.1\nhello", "GET /b HTTP/1.1", "GET /c HTTP/1.1");
            assertThat(service.heads()).hasSize(3);
        }
    }
}
