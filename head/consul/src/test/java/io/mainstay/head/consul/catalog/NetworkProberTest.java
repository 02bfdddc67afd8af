package io.mainstay.head.consul.catalog;

import static org.assertj.core.api.Assertions.assertThat;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.mainstay.common.outbound.OutboundPolicy;
import io.mainstay.head.consul.wire.RequestFields;
import io.mainstay.head.web.HttpEventLoops;
import io.mainstay.platform.sim.SimClock;
import io.mainstay.registry.api.ConsulCheck;
import io.mainstay.registry.api.ConsulHealth;
import io.vertx.core.Vertx;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

import java.lang.reflect.Proxy;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;

class NetworkProberTest {
    private final Vertx vertx = HttpEventLoops.start(1);

    /// The names of the methods that the prober has called on [#vertx].
    private final List<String> calls = new CopyOnWriteArrayList<>();

    @AfterEach
    void stop() {
        vertx.close().await();
    }

    @Test
    void timeoutOfTheFirstProbeExcludesTheCreationOfTheClient() throws Exception {
        int port =
                vertx.createHttpServer()
                        .requestHandler(request -> request.response().end())
                        .listen(0, "127.0.0.1")
                        .await()
                        .actualPort();
        String definition =
                "{\"HTTP\":\"http://127.0.0.1:%d\",\"Interval\":\"1s\",\"Timeout\":\"1m\"}"
                        .formatted(port);
        ConsulCheck check =
                new CheckDefinitions(0)
                        .managed(RequestFields.parse(definition.getBytes(UTF_8)), "web", "web");
        OutboundPolicy policy = OutboundPolicy.of(List.of(), true, _ -> false);
        var health = new CompletableFuture<ConsulHealth>();

        new NetworkProber(this::recordingVertx, new SimClock(0), policy)
                .probe(check, (status, _) -> health.complete(status));

        assertThat(health.get(1, TimeUnit.MINUTES)).isEqualTo(ConsulHealth.PASSING);
        assertThat(calls).containsSubsequence("createHttpClient", "setTimer");
    }

    private Vertx recordingVertx() {
        return (Vertx)
                Proxy.newProxyInstance(
                        getClass().getClassLoader(),
                        new Class<?>[] {Vertx.class},
                        (_, method, arguments) -> {
                            calls.add(method.getName());
                            return method.invoke(vertx, arguments);
                        });
    }
}
