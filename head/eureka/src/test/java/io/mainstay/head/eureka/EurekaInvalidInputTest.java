package io.mainstay.head.eureka;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.head.base.Authenticator;
import io.mainstay.head.web.Gzip;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;

/// Sends invalid input as an untrusted client might. Each request gets the protocol's error,
/// nothing is stored, and the next valid request succeeds.
class EurekaInvalidInputTest {

    private static final String VALID = EurekaHeadTest.ORDERS;

    private @TempDir Path directory;
    private EurekaHeadFixture head;

    @BeforeEach
    void start() throws Exception {
        head = new EurekaHeadFixture(directory, Authenticator.allowAll());
    }

    @AfterEach
    void assertNothingStoredAndStillServing() throws Exception {
        assertThat(head.registry.size()).isZero();
        assertThat(head.register("ORDERS", VALID).statusCode()).isEqualTo(204);
        head.close();
    }

    private void assertRejected(int status, HttpResponse<String> response) {
        assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
        assertThat(response.body()).doesNotContain("<html", "Exception");
    }

    private HttpResponse<String> postXml(String body) throws Exception {
        return head.send(
                "POST",
                "/eureka/apps/ORDERS",
                body.getBytes(StandardCharsets.UTF_8),
                "Content-Type",
                "application/xml");
    }

    @Test
    void missingFieldsGetNetflixMessages() throws Exception {
        List<String[]> cases =
                List.of(
                        new String[] {"\"ipAddr\":\"10.0.0.1\",", "", "Missing ip address"},
                        new String[] {
                            "\"hostName\":\"h1\"", "\"hostName\":\" \"", "Missing hostname"
                        },
                        new String[] {"\"app\":\"orders\"", "\"app\":\"\"", "Missing appName"},
                        new String[] {
                            "\"app\":\"orders\"",
                            "\"app\":\"other\"",
                            "Mismatched appName, expecting ORDERS but was OTHER"
                        },
                        new String[] {"\"dataCenterInfo\"", "\"noInfo\"", "Missing dataCenterInfo"},
                        new String[] {
                            "\"name\":\"MyOwn\"", "\"name\":\"\"", "Missing dataCenterInfo Name"
                        });
        for (String[] wrong : cases) {
            var response = head.register("ORDERS", VALID.replace(wrong[0], wrong[1]));
            assertRejected(400, response);
            assertThat(response.body()).isEqualTo(wrong[2]);
            assertThat(response.headers().firstValue("content-type").orElse(""))
                    .startsWith("text/plain");
        }
    }

    @Test
    void jsonTruncatedAtAnyLengthIsRejected() throws Exception {
        for (int length = 0; length < VALID.length(); length += 7) {
            assertRejected(400, head.register("ORDERS", VALID.substring(0, length)));
        }
    }

    @Test
    void wrongTypesAreRejected() throws Exception {
        for (String[] wrong :
                new String[][] {
                    {"\"hostName\":\"h1\"", "\"hostName\":{\"a\":1}"},
                    {"\"hostName\":\"h1\"", "\"hostName\":[1]"},
                    {"\"port\":{", "\"x\":[],\"port\":[{"},
                    {"\"$\":8080", "\"$\":\"eighty\""},
                    {"\"$\":8080", "\"$\":65536"},
                    {"\"$\":8080", "\"$\":-1"},
                    {"\"$\":8080", "\"$\":1e400"},
                    {"\"k\":\"<&>\"", "\"k\":{\"deep\":1}"},
                    {"\"metadata\":{", "\"metadata\":[{"},
                    {"\"durationInSecs\":3", "\"durationInSecs\":{}"},
                    {"orders:1", "orders\\u0000"},
                    {"\"orders:1\"", "\"" + "x".repeat(5_000) + "\""}
                }) {
            assertRejected(400, head.register("ORDERS", VALID.replace(wrong[0], wrong[1])));
        }
        assertRejected(400, head.register("ORDERS", "[]"));
        assertRejected(400, head.register("ORDERS", "[".repeat(100_000)));
        assertRejected(400, head.register("ORDERS", "{\"a\":".repeat(100_000)));
        assertRejected(400, head.register("ORDERS", VALID + "{}"));
    }

    @Test
    void oversizedRequestsAreRejected() throws Exception {
        StringBuilder keys = new StringBuilder("\"metadata\":{");
        for (int i = 0; i < 10_000; i++) {
            keys.append("\"key").append(i).append("\":\"v\",");
        }
        assertRejected(400, head.register("ORDERS", VALID.replace("\"metadata\":{", keys)));
        assertRejected(413, head.register("ORDERS", VALID.replace("h1", "h".repeat(2_000_000))));
        byte[] bomb = Gzip.compress(new byte[50_000_000]);
        assertRejected(
                413, head.send("POST", "/eureka/apps/ORDERS", bomb, "Content-Encoding", "gzip"));
        assertRejected(
                400,
                head.send("POST", "/eureka/apps/ORDERS", new byte[9], "Content-Encoding", "gzip"));
        String item = "{\"appName\":\"A\",\"id\":\"i\",\"action\":\"Heartbeat\"},";
        String batch = "{\"replicationList\":[" + item.repeat(2_000) + "{}]}";
        assertRejected(
                400,
                head.send(
                        "POST",
                        "/eureka/peerreplication/batch/",
                        batch.getBytes(StandardCharsets.UTF_8)));
    }

    @Test
    void xmlEntitiesAreNeverExpanded() throws Exception {
        String entities =
                "<!DOCTYPE instance [<!ENTITY a \"aaaaaaaaaa\"><!ENTITY b \"&a;&a;&a;&a;&a;\">]>";
        assertRejected(400, postXml(entities + "<instance><hostName>&b;</hostName></instance>"));
        assertRejected(
                400,
                postXml(
                        "<!DOCTYPE i [<!ENTITY x SYSTEM \"file:///etc/hostname\">]>"
                                + "<instance><hostName>&x;</hostName></instance>"));
        assertRejected(400, postXml("<instance><hostName>&x;</hostName></instance>"));
        assertRejected(400, postXml("<instance><hostName>h</instance>"));
        assertRejected(400, postXml("<other/>"));
        assertRejected(400, postXml(""));
        assertRejected(400, postXml("<instance>" + "<a>".repeat(50_000)));
        assertRejected(400, postXml("<instance><hostName><a/></hostName></instance>"));
    }

    @Test
    void malformedPathsAreRejectedOrNotFound() throws Exception {
        assertRejected(400, head.send("GET", "/eureka/apps/A%00B"));
        assertRejected(400, head.send("GET", "/eureka/apps/A/%0d%0aX"));
        assertRejected(400, head.send("GET", "/eureka/apps/A/%FF%FE"));
        assertRejected(400, head.send("GET", "/eureka/" + "a/".repeat(100)));
        assertRejected(404, head.send("GET", "/eureka/apps/A/b%2Fc"));
        assertRejected(404, head.send("GET", "/eureka/apps/A/b/c"));
        assertRejected(404, head.send("GET", "/eureka/apps/.."));
        assertRejected(404, head.send("GET", "/eureka/nothing"));
        assertRejected(405, head.send("PATCH", "/eureka/apps/A/b"));
        assertRejected(404, head.send("PUT", "/eureka/apps/A/b?lastDirtyTimestamp=null"));
        assertRejected(404, head.send("PUT", "/eureka/apps/A/test%231.%5B3.%3F%5D!"));
    }
}
