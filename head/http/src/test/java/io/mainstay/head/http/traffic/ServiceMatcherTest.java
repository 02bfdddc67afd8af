package io.mainstay.head.http.traffic;

import static org.assertj.core.api.Assertions.assertThat;

import io.mainstay.registry.api.InstanceKey;
import io.mainstay.registry.api.LeaseTerms;
import io.mainstay.registry.api.RegisteredInstance;
import io.mainstay.registry.api.ServiceInstanceStatus;
import io.mainstay.registry.api.ServiceInstancesView;

import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;

class ServiceMatcherTest {

    private final ServiceMatcher matcher = new ServiceMatcher();

    @BeforeEach
    void registerServices() {
        register("ORDER", "10.0.0.1", 80);
        register("ORDER-2", "10.0.0.2", 8080);
        register("STOCK", "10.0.0.2", 8081);
        register("LOCAL", "127.0.0.1", 8080);
    }

    private void register(String service, String ip, int port) {
        SortedMap<String, String> none = new TreeMap<>();
        RegisteredInstance instance =
                new RegisteredInstance(
                        new InstanceKey("default", service, "1"),
                        "",
                        ip,
                        ip,
                        new RegisteredInstance.Endpoint(port, true),
                        new RegisteredInstance.Endpoint(443, false),
                        "",
                        "",
                        "",
                        1,
                        none,
                        none,
                        none,
                        ServiceInstanceStatus.UP,
                        null,
                        new LeaseTerms(1_000, 3_000),
                        0,
                        0,
                        0,
                        0,
                        0,
                        0);
        matcher.add(new ServiceInstancesView("default", service, 1, List.of(instance), Map.of()));
    }

    private static String describe(ServiceGraph.End end) {
        return end.vertex().kind()
                + " "
                + end.vertex().name()
                + (end.match() == null ? "" : " by " + end.match());
    }

    private String client(String name, String user, String host) {
        return describe(matcher.client(name, user, host));
    }

    @Test
    void namePrecedesUserWhichPrecedesAddress() {
        assertThat(client("order-2", "stock", "10.0.0.1")).isEqualTo("SERVICE ORDER-2 by NAME");
        assertThat(client("producer-1", "stock", "10.0.0.1")).isEqualTo("SERVICE STOCK by USER");
        assertThat(client("producer-1", "app", "10.0.0.1")).isEqualTo("SERVICE ORDER by ADDRESS");
    }

    @Test
    void sharedAddressLoopbackAndSimilarNameMatchNothing() {
        assertThat(client("producer-1", "", "10.0.0.2")).isEqualTo("CLIENT producer");
        assertThat(client("curl/8.5", "", "127.0.0.1")).isEqualTo("CLIENT curl");
        assertThat(client("order-history", "", "10.0.0.9")).isEqualTo("CLIENT order-history");
    }

    @Test
    void defaultClientIdNamesNoService() {
        register("PRODUCER", "10.0.0.3", 80);
        assertThat(client("producer-1", "", "10.0.0.1")).isEqualTo("SERVICE ORDER by ADDRESS");
        assertThat(client("producer-producer-1", "", "")).isEqualTo("SERVICE PRODUCER by NAME");
    }

    @Test
    void streamThreadsMatchTheirApplication() {
        assertThat(
                        List.of(
                                "stock-3f2b8c1e-9a4d-4e6f-8b7a-0c1d2e3f4a5b-StreamThread-2-consumer",
                                "stock-StreamThread-1-producer"))
                .map(name -> client(name, "", ""))
                .containsOnly("SERVICE STOCK by NAME");
    }

    @Test
    void calledAddressMustMatchWithItsPort() {
        assertThat(describe(matcher.target("http", "10.0.0.1")))
                .isEqualTo("SERVICE ORDER by ADDRESS");
        assertThat(describe(matcher.target("grpc", "10.0.0.2:8081")))
                .isEqualTo("SERVICE STOCK by ADDRESS");
        assertThat(describe(matcher.target("https", "10.0.0.1"))).isEqualTo("EXTERNAL 10.0.0.1");
    }
}
