package io.mainstay.it;

import static io.mainstay.cli.CliJson.list;
import static io.mainstay.cli.CliJson.member;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.cli.CliJson;
import io.mainstay.testkit.TestHttp;

import org.jspecify.annotations.Nullable;

import java.io.IOException;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;

/// A response of `/api/v1/traffic/map`, with edges named as in `route:orders REQUEST service:ORDER`.
record ServiceMapView(@Nullable Object json) {

    static ServiceMapView read(String httpUrl, String query)
            throws IOException, InterruptedException {
        TestHttp.Response response = TestHttp.get(httpUrl + "/api/v1/traffic/map" + query);
        assertThat(response.status()).as(response.body()).isEqualTo(200);
        return new ServiceMapView(CliJson.parse(response.body()));
    }

    Map<String, Object> edges() {
        Map<String, Object> edges = new TreeMap<>();
        for (Object edge : list(json, "edges")) {
            String name =
                    member(edge, "from") + " " + member(edge, "kind") + " " + member(edge, "to");
            edges.put(URLDecoder.decode(name, StandardCharsets.UTF_8), edge);
        }
        return edges;
    }

    /// Returns -1 if the edge or its field is absent.
    long number(String edge, String field) {
        return member(edges().get(edge), field) instanceof Number value ? value.longValue() : -1;
    }
}
