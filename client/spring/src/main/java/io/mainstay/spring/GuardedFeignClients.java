package io.mainstay.spring;

import feign.Capability;
import feign.Client;
import feign.Request;
import feign.Response;

import io.mainstay.client.call.CallPolicy;
import io.mainstay.client.call.GuardedCalls;
import io.mainstay.client.call.ServedRequest;

import org.springframework.cloud.openfeign.loadbalancer.FeignBlockingLoadBalancerClient;
import org.springframework.cloud.openfeign.loadbalancer.RetryableFeignBlockingLoadBalancerClient;
import org.springframework.core.Ordered;

import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/// Feign clients that call by name follow the policy of the gateway's route to that service, its time-outs, too; those with an address stay as they are. Each attempt
/// chooses an instance anew.
///
/// Public, since Feign calls it by reflection.
public final class GuardedFeignClients implements Capability, Ordered {

    private final GuardedCalls calls;

    GuardedFeignClients(GuardedCalls calls) {
        this.calls = calls;
    }

    /// Next to the balancer: what measures or traces calls sees one, however many attempts it takes.
    @Override
    public int getOrder() {
        return HIGHEST_PRECEDENCE;
    }

    @Override
    public Client enrich(Client client) {
        return client instanceof FeignBlockingLoadBalancerClient
                        || client instanceof RetryableFeignBlockingLoadBalancerClient
                ? (request, options) -> call(client, request, options)
                : client;
    }

    private Response call(Client client, Request request, Request.Options options)
            throws IOException {
        String service = URI.create(request.url()).getHost();
        Request.Options bounded = withTimeouts(calls.policy(service), options);
        return calls.call(
                service,
                request.httpMethod().name(),
                () -> client.execute(withCallHeaders(request), bounded),
                Response::status,
                fallback ->
                        Response.builder()
                                .request(request)
                                .status(fallback.status())
                                .headers(Map.of("Content-Type", List.of(fallback.type())))
                                .body(fallback.body(), StandardCharsets.UTF_8)
                                .build());
    }

    private static Request withCallHeaders(Request request) {
        Map<String, Collection<String>> headers = new LinkedHashMap<>(request.headers());
        GuardedCalls.headers().forEach((name, value) -> headers.put(name, List.of(value)));
        return Request.create(
                request.httpMethod(),
                request.url(),
                headers,
                request.body(),
                request.charset(),
                request.requestTemplate());
    }

    private static Request.Options withTimeouts(CallPolicy policy, Request.Options options) {
        long leftMs = ServedRequest.current().leftMs();
        long maxMs =
                leftMs == Long.MAX_VALUE
                        ? policy.totalMs()
                        : minTimeout(policy.totalMs(), Math.max(1, leftMs));
        return new Request.Options(
                minTimeout(policy.connectMs(), options.connectTimeoutMillis()),
                TimeUnit.MILLISECONDS,
                minTimeout(minTimeout(policy.answerMs(), maxMs), options.readTimeoutMillis()),
                TimeUnit.MILLISECONDS,
                options.isFollowRedirects());
    }

    /// Of two bounds, 0 being none.
    private static long minTimeout(long one, long other) {
        return one == 0 || other == 0 ? Math.max(one, other) : Math.min(one, other);
    }
}
