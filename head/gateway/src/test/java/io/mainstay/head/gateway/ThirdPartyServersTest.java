package io.mainstay.head.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/// Checks that unusual but unambiguous requests (RFC 9110, RFC 9112) mean the same to the gateway
/// and to the servers behind it, and that ambiguous ones are not forwarded.
///
/// A server that disagreed about the end of a body would parse the rest as a request. Every later
/// response would then belong to the previous request.
class ThirdPartyServersTest {

    private static final Pattern SEEN = Pattern.compile("(?i)x-seen: (\\S+ \\S+)");

    /// Each request targets `/N`, where N is its index.
    private static final List<String> UNUSUAL =
            List.of(
                    "GET /%d HTTP/1.1\r\nHost: a\r\nContent-Length: 33\r\n\r\nGET /hidden HTTP/1.1\r\nHost: a\r\n\r\n",
                    "POST /%d HTTP/1.1\r\nHost: a\r\nContent-Length: 0033\r\n\r\nGET /hidden HTTP/1.1\r\nHost: a\r\n\r\n",
                    "POST /%d HTTP/1.1\r\nHost: a\r\ntRANSFER-eNCODING:cHUNKED\r\n\r\n21\r\nGET /hidden HTTP/1.1\r\nHost: a\r\n\r\n\r\n0\r\n\r\n",
                    "POST /%d HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n0021;a=b;c=\"d\"\r\nGET /hidden HTTP/1.1\r\nHost: a\r\n\r\n\r\n000\r\nX-Trailer: 1\r\n\r\n",
                    "DELETE /%d HTTP/1.1\r\nHost: a\r\nTransfer-Encoding: \t chunked \t\r\n\r\n3\r\nabc\r\n0\r\n\r\n",
                    "PUT /%d HTTP/1.1\r\nHost: a\r\nExpect: 100-continue\r\nContent-Length: 3\r\n\r\nabc",
                    "POST /%d HTTP/1.1\r\nHost: a\r\nConnection: keep-alive, X-Hop\r\nX-Hop: 1\r\nContent-Length: 0\r\n\r\n",
                    "OPTIONS /%d HTTP/1.1\r\nHost: a\r\nX-Empty:\r\nX-Odd: a:b: \u00e4\r\n\r\n",
                    "GET http://a/%d HTTP/1.1\r\nHost: a\r\n\r\n",
                    "GET /%d?a=/../b&c=%%2e%%2e HTTP/1.1\r\nHost: a\r\n\r\n",
                    "GET /%d HTTP/1.1\r\nHost: a\r\nUpgrade: h2c\r\nConnection: Upgrade, HTTP2-Settings\r\nHTTP2-Settings: AAMAAABkAARAAAAAAAIAAAAA\r\n\r\n");

    @TempDir Path directory;

    private static void send(Socket client, String request) throws Exception {
        client.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
    }

    /// Reads the final response, skipping a `100 Continue`.
    private static String readFinalResponse(Socket client) throws Exception {
        String response = GatewayFixture.read(client, 1);
        return response.startsWith("HTTP/1.1 100 ") ? GatewayFixture.read(client, 1) : response;
    }

    private static String seen(String response) {
        Matcher found = SEEN.matcher(response);
        return found.find() ? found.group(1) : response;
    }

    @ParameterizedTest
    @EnumSource(ThirdPartyServer.Kind.class)
    void gatewayAndServerParseRequestsAlike(ThirdPartyServer.Kind kind) throws Exception {
        try (ThirdPartyServer server = ThirdPartyServer.start(kind, directory);
                GatewayFixture gateway = new GatewayFixture(directory.resolve("gateway"))) {
            gateway.route("all", "http://127.0.0.1:" + server.port());
            List<String> understood = new ArrayList<>();
            List<String> meant = new ArrayList<>();
            for (int i = 0; i < UNUSUAL.size(); i++) {
                String request = UNUSUAL.get(i).formatted(i);
                try (Socket client = gateway.connect()) {
                    send(client, request);
                    understood.add(seen(readFinalResponse(client)).replaceAll("\\?.*", ""));
                    meant.add(request.substring(0, request.indexOf(' ')) + " /" + i);
                    // The next requests on the same connections must get their own responses.
                    for (int next = 0; next < 3; next++) {
                        send(client, "GET /next" + next + " HTTP/1.1\r\nHost: a\r\n\r\n");
                        assertThat(seen(readFinalResponse(client)))
                                .as(request)
                                .isEqualTo("GET /next" + next);
                    }
                }
            }
            assertThat(understood).isEqualTo(meant);
            for (String bad : AmbiguousRequestsTest.BAD) {
                assertThat(gateway.sendAndRead(bad, 2))
                        .as(bad)
                        .doesNotContainIgnoringCase("x-seen");
                assertThat(seen(gateway.sendAndRead("GET /good HTTP/1.1\r\nHost: a\r\n\r\n", 1)))
                        .as(bad)
                        .isEqualTo("GET /good");
            }
        }
    }
}
